import type { DesiredState } from "../../desired/desired-state.ts";
import { loadDesired } from "../../desired/load-desired.ts";
import { cached } from "../../kit/cached.ts";
import type { DriftItem } from "../../model/node/drift-item.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { unitOfItem } from "../../observed/recorded-items.ts";
import { declarationKey, findResource } from "../../plan/keep/kept-writes.ts";
import type { Repository } from "../../ports/repository.ts";
import { assignmentsOf } from "../../units/index.ts";

/**
 * Returns why an item has a change that has not reached all its nodes, or null if it has none. Keeping it then would
 * undo that change, or release it together with the edit. A change to the role's other resources does not count.
 */
export async function findWaitingChange(
  repository: Pick<Repository, "at">,
  state: DesiredState,
  { states }: ObservedState,
  item: DriftItem,
): Promise<string | null> {
  const unit = unitOfItem(item);
  const markerOf = (node: string) => states.get(node)?.markers.find((marker) => marker.unit === unit);
  const own = markerOf(item.host);
  if (!own?.proved) return `${unit} has never been applied to ${item.host}`;
  if (own.result === "begun" || own.result === "released")
    return `the last change of ${unit} on ${item.host} did not finish`;
  const loaded = new Map<string, Promise<DesiredState | null>>();
  for (const node of state.nodes) {
    const proof = markerOf(node.name)?.proved;
    const digest = assignmentsOf(node, state).find((one) => one.unit === unit)?.digest;
    const declared = findResource(state, node.name, item);
    const isAway = node.name !== item.host && (node.down !== null || node.inactive !== undefined);
    if (!proof || declared === undefined || proof.digest === digest || isAway) continue;
    const { commit } = proof;
    const applied = commit === null ? null : await cached(loaded, commit, () => stateAt(repository, commit));
    const before = applied === null ? undefined : findResource(applied, node.name, item);
    if (before === undefined || declarationKey(before) !== declarationKey(declared))
      return `a change of it has not been applied to ${node.name} yet`;
  }
  return null;
}

async function stateAt(repository: Pick<Repository, "at">, commit: string): Promise<DesiredState | null> {
  const files = await repository.at(commit);
  return files === undefined ? null : loadDesired(files).state;
}
