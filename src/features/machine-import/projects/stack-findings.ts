import { isSystemPath } from "../../../resources/compose/data/moved-data.ts";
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
  readonly reloads: ReadonlyMap<string, ProposedReload>;
  readonly unchecked: readonly UncheckedService[];
}

export const NO_FINDINGS: StackFindings = {
  ...NO_NEEDS,
  databases: [],
  possibleWriters: [],
  reloads: new Map(),
  unchecked: [],
};

/** `processes` are by service, and `shipped` has the texts of the stack's files by their paths on the node. */
export function toStackFindings(
  services: readonly ServiceModel[],
  needs: StackNeeds,
  processes: ReadonlyMap<string, MainProcess>,
  shipped: ReadonlyMap<string, string>,
): StackFindings {
  const reloads = new Map<string, ProposedReload>();
  for (const service of services.filter(({ isJob }) => !isJob)) {
    const process = processes.get(service.name);
    const reload = process && proposeReload(service, process, shipped);
    if (reload) reloads.set(service.name, reload);
  }

  const databases = services.filter(({ holdsData }) => holdsData).map(({ name }) => name);
  const canWrite = ({ mounts }: ServiceModel): boolean =>
    mounts.some(({ kind, source, isWritable }) => isWritable && kind !== "shipped" && !isSystemPath(source));
  const applications = services.filter(({ name }) => typeof reloads.get(name) !== "object");
  // A proxy only passes requests on to the application that migrates the database.
  const mayMigrate = (service: ServiceModel): boolean => databases.length > 0 && applications.includes(service);
  const possibleWriters = services
    .filter((service) => !service.holdsData && !service.isJob && (canWrite(service) || mayMigrate(service)))
    .map(({ name }) => name);

  return { ...needs, databases, possibleWriters, reloads, unchecked: findUncheckedServices(applications, processes) };
}
