import { nextTimes } from "../../kit/schedule.ts";
import { rolloutId } from "../../model/unit.ts";
import type { LogDamage } from "../../observed/damage.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { UnitPlan } from "../fleet/fleet-plan.ts";

interface RoundContext {
  readonly observedState: Pick<ObservedState, "rollouts">;
  readonly damaged: ReadonlyMap<string, LogDamage>;
  readonly now: Date;
}

/** Adds the next round to the plan of a recurring parcel. Other plans are returned as they are. */
export function withNextRound(plan: UnitPlan, { observedState, damaged, now }: RoundContext): UnitPlan {
  const { unit, next, held } = plan;
  if (unit.recurrence === undefined) return plan;
  const { schedule, round } = unit.recurrence;
  const log = observedState.rollouts.get(rolloutId(unit.id, unit.digest)) ?? [];
  const request = log.findLast(({ event }) => event === "round-requested");
  // Counting from the start of the last round makes any number of missed times one round.
  const [scheduled] = round === null ? [] : nextTimes(schedule, new Date(round.startedAt), 1);
  const isDue = request !== undefined || (scheduled !== undefined && scheduled <= now);
  const isAfterFinishedRound = held === null && (next.kind === "nothing" || next.kind === "no-node");
  const cancellation = log.findLast((event) => event.event === "signal" && event.signal === "cancel");
  const isAbandoned = held?.hold.signal === "cancel" && request !== undefined && request.seq > (cancellation?.seq ?? 0);
  // The unreadable line of a damaged log may be the start of a round.
  const obstacle = damaged.get(unit.id) ?? unit.refusal ?? unit.recurrence.obstacle;
  const starts = isDue && obstacle === null && (isAfterFinishedRound || isAbandoned);
  const at = request?.at ?? scheduled?.toISOString() ?? null;
  return { ...plan, nextRound: { at, isDue, isAfterFinishedRound, obstacle, starts } };
}
