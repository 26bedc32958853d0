import type { Loops, RoleRendering } from "../desired-state.ts";
import type { DraftEntry } from "../draft.ts";
import type { IndexedResource } from "../roles/read-resource.ts";
import type { ManifestSettings } from "../roles/read-role.ts";
import type { RoleKeys } from "../schema/role.ts";

/** A role whose loops, conditions and templates have been expanded. */
export interface ExpandedRole extends ManifestSettings {
  readonly resources: readonly IndexedResource[];
  readonly health: RoleKeys["health"];
  readonly loops?: Loops | undefined;
  /** False if a resource was left out, in which case a reference to a missing resource may still be correct. */
  readonly complete: boolean;
  /** Set if a converter has checked lists such as `restart_on`, which may then name what only other nodes get. */
  readonly hasCheckedIds?: boolean;
}

/** A role as a set of nodes gets it. */
export interface RoleVariant {
  readonly role: DraftEntry<ExpandedRole>;
  readonly rendering: RoleRendering;
}

export interface RenderedRoleFile {
  /** The entries that read nothing of a node. */
  readonly common: DraftEntry<ExpandedRole>;
  /** Absent if `common` is the whole role. A node is omitted if the role fails to render for it. */
  readonly byNode?: ReadonlyMap<string, RoleVariant>;
  /** The paths of the files that were read as templates. */
  readonly usedFiles: readonly string[];
}

/** Returns a role as one of its nodes gets it, or undefined if it cannot be rendered for that node. */
export function expandedOn(rendered: RenderedRoleFile | undefined, node: string): DraftEntry<ExpandedRole> | undefined {
  return rendered?.byNode === undefined ? rendered?.common : rendered.byNode.get(node)?.role;
}

/** Returns each distinct form that the nodes of a role get. */
export function expandedForms({ common, byNode }: RenderedRoleFile): readonly DraftEntry<ExpandedRole>[] {
  return byNode === undefined ? [common] : [...new Set(byNode.values())].map(({ role }) => role);
}
