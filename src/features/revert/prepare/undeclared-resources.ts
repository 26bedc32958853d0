import type { DesiredState } from "../../../desired/desired-state.ts";
import type { OnRelease, ResourceOnNode } from "../../../model/node/owned-resource.ts";
import { ownerOf, parseUnit } from "../../../model/unit.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import { classifyOwnedResources, type OwnedEntry } from "../../../plan/drift/released.ts";
import { comparedAssignmentsOf } from "../../../units/index.ts";

/** A resource that was last verified on a node, and that a desired state no longer declares there. */
export interface UndeclaredResource extends OwnedEntry {
  readonly node: string;
  readonly unit: string;
  /** What its role does with it by itself, or null if it existed before rollcall managed it. */
  readonly fate: OnRelease | null;
}

/** Lists what `state` stops declaring of the roles that the nodes have, in the order in which it was applied. */
export function findUndeclaredResources(
  state: DesiredState,
  { states }: ObservedState,
  units: readonly string[],
): readonly UndeclaredResource[] {
  const roles = new Set(units.filter((unit) => parseUnit(unit)?.kind === "role"));
  return state.nodes.flatMap((node) =>
    (states.get(node.name)?.markers ?? []).flatMap(({ unit, result, proved }) => {
      if (!roles.has(unit) || result === "released" || proved === null) return [];

      const fates = new Map(proved.resources.map(({ id, on_release }) => [id, on_release]));
      // What rollcall has neither created nor can remove, such as a health check, leaves nothing behind.
      const owned = proved.resources
        .filter(({ removal, on_release }) => removal !== null || on_release !== null)
        .map((resource) => ({ ...resource, role: ownerOf(unit), on_release: resource.on_release ?? "keep" }));

      const { released } = classifyOwnedResources(owned, comparedAssignmentsOf(node, state));
      return released.map((entry) => ({ ...entry, node: node.name, unit, fate: fates.get(entry.owned.id) ?? null }));
    }),
  );
}

export function staysOnNode({ fate, gone, isPurged }: UndeclaredResource): boolean {
  return !isPurged && (fate !== "remove" || gone === null);
}

export function nameOnNode({ node, owned: { type, id, removal } }: UndeclaredResource): ResourceOnNode {
  const name = removal?.path ?? removal?.name ?? id;
  return { node, resource: name.startsWith(`${type}:`) ? name : `${type}:${name}` };
}
