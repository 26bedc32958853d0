import { addToGroup } from "../../kit/group-by.ts";
import type { RolloutEvent } from "../../model/observed/rollout-event.ts";
import type { ObservedState } from "../../observed/observed-state.ts";

/** A merged version that was verified on a node. */
export interface PastVersion {
  readonly commit: string;
  readonly unitDigest: string;
  readonly digest: string;
  readonly at: string;
}

/** Returns the versions of a unit that each node has verified, by the name that it had at the time. */
export function versionHistory(
  rollouts: ObservedState["rollouts"],
  unit: string,
): ReadonlyMap<string, readonly PastVersion[]> {
  const history = new Map<string, PastVersion[]>();
  for (const [id, events] of rollouts) {
    if (!id.startsWith(`${unit}@`)) continue;
    for (const { node, ...version } of successesIn(events)) addToGroup(history, node, version);
  }
  return history;
}

function successesIn(events: readonly RolloutEvent[]): readonly (PastVersion & { readonly node: string })[] {
  const planned = new Map<string, Omit<PastVersion, "at"> | null>();
  const found = new Map<string, PastVersion & { readonly node: string }>();
  for (const event of events) {
    if (event.event === "created") {
      const { commit, digest: unitDigest } = event;
      for (const { node, action, digest } of event.targets)
        planned.set(node, commit === null || action === "release" ? null : { commit, unitDigest, digest });
    }
    if (event.event !== "node-succeeded" && event.event !== "node-failed") continue;
    const version = planned.get(event.node);
    const visit = `${event.node} ${event.run_id}`;
    // A version can still fail on a node after its wave, and is then none to return to.
    if (event.event === "node-failed") found.delete(visit);
    else if (version) found.set(visit, { ...version, node: event.node, at: event.at });
  }
  return [...found.values()];
}

export function newestFirst(versions: readonly PastVersion[]): readonly PastVersion[] {
  return versions.toReversed().sort((a, b) => Date.parse(b.at) - Date.parse(a.at));
}
