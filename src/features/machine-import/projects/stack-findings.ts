import { type ComposeSpec, modelOf } from "../../../resources/compose/compose-spec.ts";
import { listDataTargets } from "../../../resources/compose/data/data-policy.ts";
import type { ServiceModel } from "../../../resources/compose/project/stack-model.ts";
import type { MainProcess } from "../../../shell/queries/main-processes.ts";
import { findUncheckedServices, type UncheckedService } from "./health-proposals.ts";
import { type ProposedReload, proposeReload } from "./proxy-reloads.ts";
import { NO_NEEDS, type StackNeeds } from "./stack-needs.ts";

/** What is only known once the role has been loaded and compared with the node. */
export interface StackFindings extends StackNeeds {
  /** The services with a well-known database image. */
  readonly databases: readonly string[];
  /** The other services that could migrate data: in a mount of their own, or in one of the databases. */
  readonly possibleWriters: readonly string[];
  /** Whether the stack needs `holds_data`, even if that lists nothing. */
  readonly needsPolicy: boolean;
  readonly reloads: ReadonlyMap<string, ProposedReload>;
  readonly unchecked: readonly UncheckedService[];
}

export const NO_FINDINGS: StackFindings = {
  ...NO_NEEDS,
  databases: [],
  possibleWriters: [],
  needsPolicy: false,
  reloads: new Map(),
  unchecked: [],
};

/** `processes` are by service, and `shipped` has the texts of the stack's files by their paths on the node. */
export function toStackFindings(
  stack: ComposeSpec,
  needs: StackNeeds,
  processes: ReadonlyMap<string, MainProcess>,
  shipped: ReadonlyMap<string, string>,
): StackFindings {
  const { services } = modelOf(stack);
  const reloads = new Map<string, ProposedReload>();
  for (const service of services.filter(({ isJob }) => !isJob)) {
    const process = processes.get(service.name);
    const reload = process && proposeReload(service, process, shipped);
    if (reload) reloads.set(service.name, reload);
  }

  const databases = services.filter(({ holdsData }) => holdsData).map(({ name }) => name);
  const found = Array.from(processes, ([service, { volumes }]) => ({ stack: stack.name, service, volumes }));
  const canWrite = (service: ServiceModel): boolean => listDataTargets(stack, service, found).length > 0;
  const applications = services.filter(({ name }) => typeof reloads.get(name) !== "object");
  const mayWrite = (service: ServiceModel): boolean =>
    !service.holdsData && !service.isJob && (canWrite(service) || databases.length > 0);
  // A well-known proxy keeps only certificates and caches, and its failed image would take every site down.
  const possibleWriters = applications.filter(mayWrite).map(({ name }) => name);
  const needsPolicy = databases.length > 0 || services.some(mayWrite);

  return {
    ...needs,
    databases,
    possibleWriters,
    needsPolicy,
    reloads,
    unchecked: findUncheckedServices(applications, processes),
  };
}
