import type { DesiredFiles } from "../../../ports/desired-files.ts";
import { asCommand } from "../../../resources/command/command-spec.ts";
import type { ComposeSpec } from "../../../resources/compose/compose-spec.ts";
import type { ServiceClaims, ServiceModel } from "../../../resources/compose/project/stack-model.ts";
import { asCron } from "../../../resources/cron/cron-spec.ts";
import type { DraftEntry } from "../../draft.ts";
import type { ExpandedRole } from "../../expansion/expanded-role.ts";
import type { IndexedResource } from "../../roles/read-resource.ts";

export interface PlacedResource extends IndexedResource {
  readonly role: DraftEntry<ExpandedRole>;
}

/** A service of a stack, with the place that declares the stack. */
export interface PlacedService {
  readonly at: PlacedResource;
  readonly stack: ComposeSpec;
  readonly model: ServiceModel;
  readonly claims: ServiceClaims;
  /** Such as `shop/app`. */
  readonly label: string;
}

/** All that one node gets. */
export interface NodeDeclarations {
  readonly resources: readonly PlacedResource[];
  readonly services: readonly PlacedService[];
  readonly roles: readonly DraftEntry<ExpandedRole>[];
  readonly files: DesiredFiles;
}

export interface StackProblem {
  readonly at: PlacedResource;
  readonly code: string;
  readonly message: string;
  readonly hint: string;
  /** Set if the engine would refuse a container, or rollcall a release. Other problems are always warnings. */
  readonly isErrorIfNew?: true;
}

/** Returns an entry as its manifest has it, with the keys that its expansion has used up. */
export function writtenKeysOf({ role, index }: PlacedResource): Readonly<Record<string, unknown>> {
  const { resources } = role.source.value;
  return Object(Array.isArray(resources) ? resources[index] : undefined);
}

/** Returns the commands that seem to create a network or a volume. */
export function findCreatingCommands(
  kind: "network" | "volume",
  name: string,
  resources: readonly PlacedResource[],
): readonly PlacedResource[] {
  return resources.filter(({ declared: { spec } }) => {
    const run = (asCommand(spec) ?? asCron(spec))?.run ?? "";
    return run.includes(`${kind} create`) && run.split(/[^\w.-]+/).includes(name);
  });
}
