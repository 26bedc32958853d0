import type { DesiredState, Node } from "../../desired/desired-state.ts";
import { loadDesired } from "../../desired/load-desired.ts";
import { cached } from "../../kit/cached.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { type RecordedItem, unitOfItem } from "../../observed/recorded-items.ts";
import { declarationKey, findResource } from "../../plan/keep/kept-writes.ts";
import type { Repository } from "../../ports/repository.ts";
import { comparedAssignmentsOf } from "../../units/index.ts";

/** Returns why an item of a node has a change that has not reached all its nodes, or null if it has none. */
type WaitingChangeFinder = (node: string, item: Item) => Promise<string | null>;

type Item = Pick<RecordedItem, "role" | "resource">;

/**
 * Keeping an item with a waiting change would undo that change, or release it together with the edit. A change to the
 * role's other resources does not count. The finder caches, because an audit asks about the same item for many nodes.
 */
export function waitingChangeFinder(
  repository: Pick<Repository, "at">,
  state: DesiredState,
  { states }: ObservedState,
): WaitingChangeFinder {
  const loaded = new Map<string, Promise<DesiredState | null>>();
  const waiting = new Map<string, Promise<readonly Node[]>>();
  const markerOf = (node: string, item: Item) =>
    states.get(node)?.markers.find(({ unit }) => unit === unitOfItem(item));

  async function findWaitingNodes(item: Item): Promise<readonly Node[]> {
    const nodes: Node[] = [];
    for (const node of state.nodes) {
      const proof = markerOf(node.name, item)?.proved;
      const digest = comparedAssignmentsOf(node, state).find(({ unit }) => unit === unitOfItem(item))?.digest;
      const declared = findResource(state, node.name, item);
      if (!proof || declared === undefined || proof.digest === digest) continue;
      const { commit } = proof;
      const applied = commit === null ? null : await cached(loaded, commit, () => stateAt(repository, commit));
      const before = applied === null ? undefined : findResource(applied, node.name, item);
      if (before === undefined || declarationKey(before) !== declarationKey(declared)) nodes.push(node);
    }
    return nodes;
  }

  return async (host, item) => {
    const unit = unitOfItem(item);
    const own = markerOf(host, item);
    if (!own?.proved) return `${unit} has never been applied to ${host}`;
    if (own.result === "begun" || own.result === "released")
      return `the last change of ${unit} on ${host} did not finish`;
    const nodes = await cached(waiting, `${unit} ${item.resource.id}`, () => findWaitingNodes(item));
    const first = nodes.find(({ name, down, inactive }) => name === host || (down === null && inactive === undefined));
    return first === undefined ? null : `a change of it has not been applied to ${first.name} yet`;
  };
}

async function stateAt(repository: Pick<Repository, "at">, commit: string): Promise<DesiredState | null> {
  const files = await repository.at(commit);
  return files === undefined ? null : loadDesired(files).state;
}
