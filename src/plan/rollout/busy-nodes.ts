import type { LockHolder } from "../../model/observed/lock-record.ts";
import type { ObservedState } from "../../observed/observed-state.ts";

/** A node that a run is changing at this moment. */
export interface BusyNode {
  readonly node: string;
  readonly unit: string;
  readonly run_id: string;
}

/**
 * Returns the nodes with a visit started by the run that holds the fleet lock. This is derived rather than stored, so a
 * dead run leaves no node marked as busy.
 */
export function findBusyNodes({ states }: ObservedState, holder: LockHolder | null, now: Date): readonly BusyNode[] {
  if (holder === null || !(Date.parse(holder.until) > now.getTime())) return [];
  return [...states].flatMap(([node, { markers }]) => {
    const begun = markers.find(({ result, run_id }) => result === "begun" && run_id === holder.runId);
    return begun === undefined ? [] : [{ node, unit: begun.unit, run_id: begun.run_id }];
  });
}
