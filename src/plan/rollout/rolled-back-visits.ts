import type { Marker } from "../../model/observed/marker.ts";
import type { RolloutEvent } from "../../model/observed/rollout-event.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { hasConvertedData } from "../data/converted-data.ts";
import { keptDigest } from "../drift/kept-changes.ts";

/** Returns whether the failed visit of this marker was rolled back completely. */
export function wasRolledBack(
  node: string,
  { unit, result, run_id }: Marker,
  { rollouts }: Pick<ObservedState, "rollouts">,
): boolean {
  if (result !== "differs") return false;
  for (const [id, events] of rollouts)
    if (id.startsWith(`${unit}@`) && rolledBackVisits(events).has(`${node} ${run_id}`)) return true;
  return false;
}

/** A rollback returns only to what ran before its visit, which need not be the verified version. */
export function isBackAtProof(node: string, marker: Marker, observedState: Pick<ObservedState, "rollouts">): boolean {
  return wasRolledBack(node, marker, observedState) && !hasConvertedData(marker) && keptDigest(marker) === undefined;
}

/** Logs only grow, so their length tells whether a cached result still holds. */
const cache = new WeakMap<readonly RolloutEvent[], { readonly length: number; readonly visits: ReadonlySet<string> }>();

function rolledBackVisits(events: readonly RolloutEvent[]): ReadonlySet<string> {
  const known = cache.get(events);
  if (known?.length === events.length) return known.visits;
  const visits = new Set(
    events.flatMap((event) =>
      event.event === "node-failed" && event.outcome === "rolled-back" ? `${event.node} ${event.run_id}` : [],
    ),
  );
  cache.set(events, { length: events.length, visits });
  return visits;
}
