import type { DesiredState } from "../../desired/desired-state.ts";
import type { Parcel } from "../../desired/parcels/parcel.ts";
import type { RolloutEvent, RolloutEventBody } from "../../model/observed/rollout-event.ts";
import { parseUnit, rolloutId } from "../../model/unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { isRecurring, roundOf } from "../../units/unit-predicates.ts";
import type { UnitPlan } from "../fleet/fleet-plan.ts";
import { currentPlan } from "../fleet/unit-status.ts";
import { recordedRounds, roundDigest } from "./recorded-rounds.ts";

/** The number of rounds whose logs stay on the observed branch. Its history has the others. */
export const KEPT_ROUNDS = 5;

/** What a run records to begin a round, or to let a new schedule take effect. */
export interface RoundStart {
  readonly unit: string;
  /** The events to append, each with the digest of its rollout. */
  readonly events: readonly { readonly digest: string; readonly body: RolloutEventBody }[];
  /** The digests of the earlier rounds whose logs are deleted. */
  readonly expired: readonly string[];
}

/** Returns the rounds that a run which starts now begins. */
export function dueRounds(state: DesiredState, observedState: ObservedState, now: Date): readonly RoundStart[] {
  if (![...state.parcels.values()].some(({ recurrence }) => recurrence !== undefined)) return [];
  return currentPlan(state, observedState, now).units.flatMap((plan) => {
    const parcel = state.parcels.get(parseUnit(plan.unit.id)?.name ?? "");
    if (parcel === undefined || plan.nextRound === undefined) return [];
    if (plan.nextRound.starts) return [roundStart(parcel, plan, plan.nextRound.at ?? "", observedState)];
    if (!isRecurring(plan.unit) || plan.unit.recurrence.round !== null) return [];
    const body = { event: "round-started", number: 0, due_at: now.toISOString(), nodes: [] as string[] } as const;
    return [{ unit: plan.unit.id, events: [{ digest: parcel.digest, body }], expired: [] }];
  });
}

function roundStart(parcel: Parcel, { unit, held }: UnitPlan, dueAt: string, { rollouts }: ObservedState): RoundStart {
  const number = (roundOf(unit)?.number ?? 0) + 1;
  const nodes = isRecurring(unit) ? [...unit.recurrence.targets] : [];
  const start = {
    digest: roundDigest(parcel, number, dueAt),
    body: { event: "round-started", number, due_at: dueAt, nodes },
  } as const;

  // A cancellation blocks every round of the parcel until its own log lifts it.
  const release =
    held === null ? [] : [{ digest: held.digest, body: { event: "start-requested", reason: null } } as const];
  const expired = recordedRounds(parcel, rollouts).filter((round) => round.number <= number - KEPT_ROUNDS);
  return { unit: unit.id, events: [...release, start], expired: expired.map(({ digest }) => digest) };
}

/** Returns observed state as it will be once a run has begun the due rounds, so that a plan shows them. */
export function withDueRounds(state: DesiredState, observedState: ObservedState, now: Date): ObservedState {
  const starts = dueRounds(state, observedState, now);
  if (starts.length === 0) return observedState;

  const rollouts = new Map(observedState.rollouts);
  for (const { unit, events } of starts) {
    for (const { digest, body } of events) {
      const log = rollouts.get(rolloutId(unit, digest)) ?? [];
      const seq = (log.at(-1)?.seq ?? 0) + 1;
      const event: RolloutEvent = { ...body, seq, at: now.toISOString(), run_id: "plan", actor: "plan" };
      rollouts.set(rolloutId(unit, digest), [...log, event]);
    }
  }
  return { ...observedState, rollouts };
}
