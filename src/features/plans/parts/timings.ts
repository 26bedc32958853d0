import type { DesiredState } from "../../../desired/desired-state.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import { attemptedWaves, nodesBehindGroup, reviewedNodes } from "../../../plan/fleet/attempts.ts";
import type { FleetPlan, UnitPlan, UnitStage } from "../../../plan/fleet/fleet-plan.ts";
import { skipReasonOf } from "../../../plan/status/cell.ts";
import { isMarkedDown } from "../../../plan/status/down-verdict.ts";

/** When a node gets a unit that is pending there, soonest first. A `skipped` node does not get it from any run. */
const TIMINGS = ["now", "soak", "approval", "held", "down", "skipped"] as const;
export type Timing = (typeof TIMINGS)[number];

/** The timings of a fleet, keyed by unit and then by node. A target that needs nothing has no entry. */
export type Timings = ReadonlyMap<string, ReadonlyMap<string, Timing>>;

export function timingsOf(plan: FleetPlan, state: DesiredState, observedState: ObservedState, now: Date): Timings {
  const down = new Set(state.nodes.filter((node) => isMarkedDown(node, observedState, now)).map(({ name }) => name));
  const enforced = plan.units.filter(({ unit }) => unit.enforced);
  return new Map(enforced.map((unitPlan) => [unitPlan.unit.id, unitTimings(unitPlan, down)]));
}

function unitTimings(plan: UnitPlan, down: ReadonlySet<string>): ReadonlyMap<string, Timing> {
  const timings = new Map<string, Timing>();
  for (const cell of plan.cells) {
    if (cell.state === "applied") continue;

    // A restore brings the missing data, and the change follows it without another review.
    const isSkipped = ![null, "data-missing"].includes(skipReasonOf(cell));
    timings.set(cell.node, isSkipped ? "skipped" : down.has(cell.node) ? "down" : "held");
  }

  for (const node of new Set(nodesBehindGroup(plan)).difference(down)) timings.set(node, "soak");

  const staged = new Set(plan.heldBy === undefined ? reviewedNodes(plan) : []);
  for (const stage of plan.stages) {
    const timing = needsApproval(stage) ? "approval" : "soak";
    for (const node of stage.nodes) if (staged.has(node) && !down.has(node)) timings.set(node, timing);
  }

  for (const node of attemptedWaves(plan).flat()) timings.set(node, "now");
  return timings;
}

/** Returns whether the node gets the unit without anyone ending a hold or a down mark. */
export function isRunning(timing: Timing): boolean {
  return isSooner(timing, "held");
}

export function isSooner(timing: Timing, than: Timing): boolean {
  return TIMINGS.indexOf(timing) < TIMINGS.indexOf(than);
}

/** Returns the nodes whose stage still needs a promotion, keyed by unit. That includes nodes that are marked down. */
export function unapprovedNodes({ units }: FleetPlan): ReadonlyMap<string, ReadonlySet<string>> {
  const nodesOf = ({ stages }: UnitPlan): readonly string[] =>
    stages.flatMap((stage) => (needsApproval(stage) ? stage.nodes : []));
  return new Map(units.map((plan) => [plan.unit.id, new Set(nodesOf(plan))]));
}

function needsApproval({ awaitsApproval, state }: UnitStage): boolean {
  return awaitsApproval === true || state === "approval";
}
