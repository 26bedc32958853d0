import type { DesiredState } from "../../../desired/desired-state.ts";
import type { EarlierCommits } from "../../../engine/deployed/earlier-commits.ts";
import { withHistory } from "../../../engine/releases/with-history.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import type { PlanOptions } from "../../../plan/fleet/fleet-plan.ts";
import { planFleet } from "../../../plan/fleet/planner.ts";
import { type Timings, timingsOf, unapprovedNodes } from "./timings.ts";

/** When nodes would get their units without the merge. They have the names of main's tip. */
export interface TipTimings {
  readonly timings: Timings;
  /** The nodes on which an earlier version of a unit would be restored, keyed by the unit that waits. */
  readonly repairs: ReadonlyMap<string, ReadonlySet<string>>;
  /** The nodes whose stage lacks a promotion, keyed by unit. */
  readonly unapproved: ReadonlyMap<string, ReadonlySet<string>>;
  /** The timings without and with the merge if the unreachable nodes stay so, or null if all nodes answer. */
  readonly whileUnreachable: { readonly tip: Timings; readonly result: Timings } | null;
}

interface TipSource {
  readonly tip: DesiredState;
  readonly result: DesiredState;
  readonly observedState: ObservedState;
  readonly commits: EarlierCommits;
  readonly now: Date;
}

/** These holds end whether or not the change is merged. One for a missing review may end through the merge. */
export const PASSING_HOLDS = ["freeze", "window", "out-of-service"] as const;

export async function readTipTimings(source: TipSource): Promise<TipTimings> {
  const { result, observedState, commits, now } = source;
  const tip = await withHistory(source.tip, observedState, commits);

  const plan = (state: DesiredState, options: Partial<PlanOptions> = {}) => {
    const usual = { heal: state.fleet.drift.heal, ignoredHolds: PASSING_HOLDS, trustsUnreadRoles: true } as const;
    const fleetPlan = planFleet(state, observedState, now, { ...usual, ...options });
    return { fleetPlan, timings: timingsOf(fleetPlan, state, observedState, now) };
  };
  const { fleetPlan, timings } = plan(tip);

  const isAnyUnreachable = [...observedState.heartbeats.values()].some(({ failing_since }) => failing_since !== null);
  const stillUnreachable = { assumesStillUnreachable: true };
  return {
    timings,
    unapproved: unapprovedNodes(fleetPlan),
    repairs: new Map(fleetPlan.units.map(({ unit, repairs }) => [unit.id, new Set(repairs.map(({ node }) => node))])),
    whileUnreachable: isAnyUnreachable
      ? { tip: plan(tip, stillUnreachable).timings, result: plan(result, stillUnreachable).timings }
      : null,
  };
}
