import type { LockHolder } from "../../../model/observed/lock-record.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";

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
  const active = activeRun(holder, now);
  if (active === null) return [];
  return [...states].flatMap(([node, { markers }]) => {
    const begun = markers.find(({ result, run_id }) => result === "begun" && run_id === active);
    return begun === undefined ? [] : [{ node, unit: begun.unit, run_id: begun.run_id }];
  });
}

/** Returns the id of the run that holds the fleet lock, or null if the lock is free or has expired. */
export function activeRun(holder: LockHolder | null, now: Date): string | null {
  return holder !== null && Date.parse(holder.until) > now.getTime() ? holder.runId : null;
}
