import type { DesiredState } from "../../desired/desired-state.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { Unit } from "../../units/contract.ts";
import { isParcel } from "../../units/unit-predicates.ts";
import { inReverseOrder } from "../rollback/rollback-status.ts";
import { withNextRound } from "../rounds/next-round.ts";
import { visitKey } from "../waves/purpose.ts";
import { attemptedWaves } from "./attempts.ts";
import { BlockedUnits, delayRemovals } from "./blocked-units.ts";
import type { FleetPlan, PlanOptions, UnitPlan } from "./fleet-plan.ts";
import { findHeldRotations, type HeldRotations } from "./held-rotations.ts";
import { undeclaredRollouts } from "./outdated-rollouts.ts";
import type { PlanContext } from "./plan-context.ts";
import { planContext } from "./plan-context.ts";
import { planUnit } from "./plan-unit.ts";
import { RoleOrder } from "./role-order.ts";
import type { UnitPlanContext } from "./unit-order.ts";

/**
 * Computes what a run would do. It is pure, independent of input order, and linear in the number of nodes, units and
 * events.
 */
export function planFleet(
  desired: DesiredState,
  known: ObservedState,
  now: Date,
  options: PlanOptions = { heal: desired.fleet.drift.heal },
): FleetPlan {
  const context = planContext(desired, known, now, options);
  const units = [...context.units.values()];

  // Only the plans of all units show which rotations of secrets must wait, so those need a second pass.
  const firstPass = planUnits(units, context);
  const { blockers, unread } = findHeldRotations(firstPass, context);
  const secondPass = blockers.size === 0 ? firstPass : planUnits(units, { ...context, heldRotations: blockers });

  const completed = secondPass
    .map((plan, index) => combinePasses(firstPass[index] ?? plan, plan))
    .map((plan) => ({ ...plan, unread: [...plan.unread, ...(unread.get(plan.unit.id) ?? [])] }))
    .map((plan) => (holdsRotation(plan, blockers) ? { ...plan, holdsRotation: true as const } : plan))
    .map((plan) => narrowToSelectedNodes(withNextRound(plan, context)));
  const plans = inReverseOrder(completed, context);

  const wanted = options.units;
  return {
    generation: desired.fleet.generation,
    ownerless: wanted === undefined ? undeclaredRollouts(units, context.holds.rollouts) : [],
    units: wanted === undefined ? plans : plans.flatMap((plan) => selectedPart(plan, wanted)),
  };
}

function combinePasses(first: UnitPlan, second: UnitPlan): UnitPlan {
  // A stopped role may follow the one that now waits for it, and must still say what stopped it.
  if (first === second || hasOwnObstacle(first)) return first;

  const attempted = new Set(attemptedWaves(second).flat());
  const behindRotation = attemptedWaves(first)
    .flat()
    .filter((node) => !attempted.has(node));
  return behindRotation.length === 0 ? second : { ...second, behindRotation };
}

function holdsRotation({ unit }: UnitPlan, blockers: HeldRotations["blockers"]): boolean {
  return [...(blockers.get(unit.id)?.values() ?? [])].flat().some(({ kind }) => kind === "rotation");
}

function hasOwnObstacle({ next }: UnitPlan): boolean {
  return next.kind === "stopped" || (next.kind === "waiting" && next.on.some(({ kind }) => kind === "node"));
}

/** Plans the units in run order. Each tells the later ones where it is missing. */
function planUnits(units: readonly Unit[], fleet: PlanContext): readonly UnitPlan[] {
  const order = new RoleOrder(fleet.staging.stageOf);
  const context: UnitPlanContext = {
    ...fleet,
    order,
    blocked: new BlockedUnits(),
    unfinished: new Map(),
    comingSteps: new Set(),
  };
  const planned = units.map((unit) => planUnit(unit, context));
  return delayRemovals(planned, fleet, (unit, on) => planUnit(unit, context, on));
}

/** Selecting an earlier upgrade selects its repairs, but not the newer upgrade that waits. */
function selectedPart(plan: UnitPlan, wanted: ReadonlySet<string>): readonly UnitPlan[] {
  if (wanted.has(plan.unit.id)) return [plan];
  if (!plan.deployed.some(({ unit }) => wanted.has(unit))) return [];
  const repairs = plan.repairs.filter(({ unit }) => wanted.has(unit));
  return [{ ...plan, repairs, drained: [], cells: [], unread: [], asked: null, next: { kind: "nothing" } }];
}

/** Returns the finished parcel targets, for use as `PlanOptions.finished`. */
export function finishedParcels({ units }: FleetPlan): ReadonlySet<string> {
  const cells = units.filter(({ unit }) => isParcel(unit)).flatMap((plan) => plan.cells);
  const finished = cells.filter((cell) => cell.state !== "pending" || cell.reason === "proof-lost");
  return new Set(finished.map(({ unit, node }) => visitKey(unit, node)));
}

/** Turns a unit's plan into "nothing to do" if none of the selected nodes may be visited. */
function narrowToSelectedNodes(plan: UnitPlan): UnitPlan {
  const { asked, next } = plan;
  const hasNoNodeToVisit = asked !== null && asked.attempt.length === 0;
  return hasNoNodeToVisit && next.kind === "start" ? { ...plan, next: { kind: "nothing" } } : plan;
}
