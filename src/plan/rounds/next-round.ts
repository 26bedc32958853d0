import { nextTimes } from "../../kit/schedule.ts";
import { rolloutId } from "../../model/unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { Unit } from "../../units/contract.ts";
import { isRecurring } from "../../units/unit-predicates.ts";
import type { UnitPlan } from "../fleet/fleet-plan.ts";
import type { Holds } from "../waves/holds.ts";

interface RoundContext {
  readonly observedState: Pick<ObservedState, "rollouts">;
  readonly holds: Holds;
  readonly now: Date;
}

/** Returns whether a run has ended the unit's round, because it had nothing left to do on the nodes that it could reach. */
export function isRoundOver({ id, digest }: Unit, { rollouts }: Pick<ObservedState, "rollouts">): boolean {
  return rollouts.get(rolloutId(id, digest))?.some(({ event }) => event === "completed") === true;
}

/** Adds the next round to the plan of a recurring parcel. Other plans are returned as they are. */
export function withNextRound(plan: UnitPlan, { observedState, holds, now }: RoundContext): UnitPlan {
  const { unit, next, held } = plan;
  if (!isRecurring(unit)) return plan;

  const { schedule, round } = unit.recurrence;
  const log = observedState.rollouts.get(rolloutId(unit.id, unit.digest)) ?? [];
  const request = log.findLast(({ event }) => event === "round-requested");

  // Counting from the start of the last round makes any number of missed times one round.
  const [scheduled] = round === null ? [] : nextTimes(schedule, new Date(round.startedAt), 1);
  const isDue = request !== undefined || (scheduled !== undefined && scheduled <= now);
  const isAfterFinishedRound = held === null && (next.kind === "nothing" || next.kind === "no-node");
  const cancellation = log.findLast((event) => event.event === "signal" && event.signal === "cancel");
  const isAbandoned = held?.hold.signal === "cancel" && request !== undefined && request.seq > (cancellation?.seq ?? 0);

  // A round begins at any hour, and a pause belongs to the current round, which it keeps from finishing.
  const hold = holds.find({ purpose: "round", trigger: "reconcile", unit }, "pause", "window");
  const obstacle = hold ?? unit.refusal ?? unit.recurrence.obstacle;
  const starts = isDue && obstacle === null && (isAfterFinishedRound || isAbandoned);
  const at = request?.at ?? scheduled?.toISOString() ?? null;
  return { ...plan, nextRound: { at, isDue, isAfterFinishedRound, obstacle, starts } };
}
