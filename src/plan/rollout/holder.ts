import type { ObservedState } from "../../observed/observed-state.ts";
import { foldRollout } from "./fold-rollout.ts";
import type { Rollout } from "./rollout.ts";

/**
 * The rollout whose log has an operator's `pause` or `cancel` in force: it holds the whole unit, whichever version main has
 * (DESIGN §3.4). Only that log can take it back, so no clock has to order the logs. null: nobody holds the unit.
 */
export function holdingRollout(own: readonly Rollout[]): Holder | null {
  return own.find(isHolder) ?? null;
}

export type Holder = Rollout & { readonly hold: NonNullable<Rollout["hold"]> };

function isHolder(rollout: Rollout): rollout is Holder {
  return rollout.hold !== null;
}

type Logs = Pick<ObservedState, "rollouts">;

/** How many words of operators the record has, to whichever unit; this run's own do not count. */
export function countSignals({ rollouts }: Logs, runId: string): number {
  let words = 0;
  for (const events of rollouts.values())
    for (const { event, run_id: by } of events)
      if ((event === "signal" || event === "start-requested") && by !== runId) words += 1;
  return words;
}

/** Signals that came before this rollout began are in the log of an earlier one. */
export function isOnHold(unit: string, { rollouts }: Logs): boolean {
  const own = [...rollouts].filter(([rollout]) => rollout.startsWith(`${unit}@`));
  return holdingRollout(own.flatMap(([, events]) => foldRollout(events) ?? [])) !== null;
}
