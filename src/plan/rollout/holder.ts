import type { ObservedState } from "../../observed/observed-state.ts";
import { foldRollout } from "./fold-rollout.ts";
import type { Rollout } from "./rollout.ts";

/**
 * Returns the rollout with an active `pause` or `cancel`, or null. It blocks every version of the unit. Only that
 * rollout's log can lift the hold, so logs need no ordering by time.
 */
export function findPausedOrCancelledRollout(own: readonly Rollout[]): HeldRollout | null {
  return own.find(isHolder) ?? null;
}

export type HeldRollout = Rollout & { readonly hold: NonNullable<Rollout["hold"]> };

function isHolder(rollout: Rollout): rollout is HeldRollout {
  return rollout.hold !== null;
}

type Logs = Pick<ObservedState, "rollouts" | "freezes">;

const OPERATOR_EVENTS: ReadonlySet<string> = new Set([
  "signal",
  "start-requested",
  "rollback-requested",
  "rollback-ended",
]);

/** Counts the freezes and the signals in all rollout logs, excluding those written by this run. */
export function countSignals({ rollouts, freezes = [] }: Logs, runId: string): number {
  let signals = freezes.length;
  for (const events of rollouts.values())
    for (const { event, run_id: by } of events) if (OPERATOR_EVENTS.has(event) && by !== runId) signals += 1;
  return signals;
}

/** Groups all rollouts by unit, sorted by id. A log stored under the wrong rollout id is ignored. */
export function rolloutsByUnit(
  observedState: Pick<ObservedState, "rollouts">,
): ReadonlyMap<string, readonly Rollout[]> {
  const folded = [...observedState.rollouts].flatMap(([id, events]) => {
    const rollout = foldRollout(events);
    return rollout?.id === id ? [rollout] : [];
  });
  folded.sort((a, b) => (a.id < b.id ? -1 : 1));
  return Map.groupBy(folded, ({ unit }) => unit);
}
