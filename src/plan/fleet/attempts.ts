import { stableJson } from "../../kit/stable-json.ts";
import type { Marker } from "../../model/observed/marker.ts";
import { followedBackupsOf, isParcel } from "../../units/unit-predicates.ts";
import { withBackupsFirst } from "../data/backups-first.ts";
import type { NextUnitAction, UnitPlan } from "./fleet-plan.ts";

/** The plan of a unit whose next wave is ready to run. */
export type ReadyUnitPlan = UnitPlan & { readonly next: Extract<NextUnitAction, { kind: "start" }> };

/** Returns the nodes that the next run attempts for a unit, grouped by wave. */
export function attemptedWaves({ next }: UnitPlan): readonly (readonly string[])[] {
  return next.kind === "start" ? next.waves : [];
}

/**
 * Returns the nodes whose changes a plan shows: those of the next run, and those of stages that open later without
 * another review. The hold of a rollback can end without one too.
 */
export function reviewedNodes(plan: UnitPlan): readonly string[] {
  if (plan.heldBy !== undefined) return plan.cells.filter(({ state }) => state === "pending").map(({ node }) => node);
  const later =
    plan.next.kind === "stopped" ? [] : plan.stages.flatMap(({ state, nodes }) => (state === "open" ? [] : nodes));
  return [
    ...new Set([...attemptedWaves(plan).flat(), ...later, ...nodesBehindGroup(plan), ...(plan.behindRotation ?? [])]),
  ];
}

/** Returns the nodes that get a component of a group, or its rollback, as soon as another one has finished. */
export function nodesBehindGroup({ unit, next }: UnitPlan): readonly string[] {
  if (unit.kind !== "upgrade" || next.kind !== "waiting") return [];
  const isComponent = (name: string): boolean => unit.group?.components.some((other) => other.unit === name) === true;
  return next.on.length > 0 && next.on.every(({ name }) => isComponent(name)) ? next.nodes : [];
}

/**
 * Returns the units that are ready to start, in run order. Removals come last and in reverse, so that requirements
 * outlast their dependents.
 */
export function readyUnitPlans(plans: readonly UnitPlan[]): readonly ReadyUnitPlan[] {
  const due = withBackupsFirst(plans).filter((plan): plan is ReadyUnitPlan => plan.next.kind === "start");
  // Every unit finishes a stage before any goes on to the next.
  const stageOfWave = ({ stages, turn = -1 }: ReadyUnitPlan): number => (stages.length === 0 ? -1 : turn);
  return [
    ...due.filter((plan) => !isLeaving(plan)).sort((a, b) => stageOfWave(a) - stageOfWave(b)),
    ...requiringFirst(due.filter(isLeaving).reverse()),
  ];
}

/** Orders removals so that dependents go first, using the requirements recorded when they were applied. */
function requiringFirst(leaving: readonly ReadyUnitPlan[]): readonly ReadyUnitPlan[] {
  if (leaving.every(({ after }) => after.size === 0)) return leaving;

  const left = new Map(leaving.map((plan) => [plan.unit.id, plan]));
  const inOrder: ReadyUnitPlan[] = [];
  while (left.size > 0) {
    const [any] = left.values();
    const next = [...left.values()].find(({ after }) => ![...after].some((id) => left.has(id))) ?? any;
    if (next === undefined) break;
    inOrder.push(next);
    left.delete(next.unit.id);
  }
  return inOrder;
}

function isLeaving({ next }: ReadyUnitPlan): boolean {
  return next.targets.every(({ action }) => action === "release");
}

/**
 * Returns a grouping key, or null if the unit must run alone. Units with the same key are applied in one visit to each
 * node of their first wave. They must have the same kind and first wave, be new on those nodes, and not depend on a
 * unit that is still due.
 */
export function sharedVisitKey(
  { unit, next, asked, replaced = [] }: ReadyUnitPlan,
  due: ReadonlySet<string>,
  markerOn: (node: string, unit: string) => Marker | undefined,
): string | null {
  const [wave = []] = next.waves;
  const joins =
    !isParcel(unit) &&
    next.together !== true &&
    unit.reboot === "never" &&
    !followsAny(unit, due) &&
    wave.every((node) => markerOn(node, unit.id) === undefined || replaced.includes(node));
  return joins ? stableJson([unit.kind, wave, asked?.attempt ?? null]) : null;
}

/** Returns whether a unit has to come after one of these. */
export function followsAny(unit: UnitPlan["unit"], ids: ReadonlySet<string>): boolean {
  return [...unit.requires, ...(unit.policy.after ?? []), ...followedBackupsOf(unit)].some((id) => ids.has(id));
}
