import { predecessorsOf } from "./companions.ts";
import { isExpectedToGo } from "../leftovers/open-leftovers.ts";
import { nodeIn } from "../../units/assignment-in.ts";
import type { Unit } from "../../units/contract.ts";
import type { UnitPlan } from "./fleet-plan.ts";
import { comparedAssignmentsOf } from "../../units/index.ts";
import { declaredServices } from "../../resources/declared-services.ts";
import { isServiceType } from "../../resources/declared-services.ts";
import type { DesiredState } from "../../desired/desired-state.ts";
import type { UnitTarget } from "../../units/contract.ts";
import { startedServices } from "../../resources/declared-services.ts";
import type { ObservedState } from "../../observed/observed-state.ts";

/** A unit that is due on a node. */
export interface PendingUnit {
  readonly unit: Unit;
  readonly target: UnitTarget;
}

interface Fleet {
  readonly state: DesiredState;
  readonly observedState: ObservedState;
}

/**
 * Returns the due units that start a new service on a node, if `unit` stops one there and starts none. One may replace the
 * other, although they are in different roles.
 */
export function findReplacements(unit: Unit, name: string, due: readonly PendingUnit[], { state, observedState }: Fleet): readonly string[] {
  const node = nodeIn(state, name);
  if (node === undefined || unit.kind !== "role" || due.length < 2) return [];

  const markers = observedState.states.get(name)?.markers.filter(({ result }) => result !== "released") ?? [];
  const own = markers.find((marker) => marker.unit === unit.id)?.proved?.resources ?? [];
  const stoppable = own.filter((resource) => isServiceType(resource.type) && isExpectedToGo(resource, unit.id, node, state));
  if (stoppable.length === 0) return [];

  const assignments = comparedAssignmentsOf(node, state);
  const declared = new Set(assignments.flatMap(declaredServices).map(({ id }) => id));
  if (stoppable.every(({ id }) => declared.has(id))) return [];

  const running = new Set(markers.flatMap(({ proved }) => proved?.resources.map(({ id }) => id) ?? []));
  const starting: readonly string[] = assignments
    .filter((assignment) => startedServices(assignment).some(({ id }) => !running.has(id)))
    .map((assignment) => assignment.unit);
  if (starting.includes(unit.id)) return [];

  return due.map((other) => other.unit).filter((other) => starting.includes(other.id) && !comesAfter(other, unit.id)).map(({ id }) => id);
}

/** Moves each unit behind its replacements, unless a unit in between has to come after it. */
export function withReplacementsFirst(plans: readonly UnitPlan[], replacementsOf: (plan: UnitPlan) => readonly string[]): readonly UnitPlan[] {
  const ordered = [...plans];
  for (const plan of plans) {
    const replacements = replacementsOf(plan);
    const from = ordered.indexOf(plan);
    const to = ordered.findLastIndex(({ unit }) => replacements.includes(unit.id));
    const isAwaited = ordered.slice(from + 1, to + 1).some(({ unit }) => comesAfter(unit, plan.unit.id));
    if (to > from && !isAwaited) ordered.splice(to, 0, ...ordered.splice(from, 1));
  }
  return ordered;
}

function comesAfter(unit: Unit, earlier: string): boolean {
  return predecessorsOf(unit).includes(earlier);
}
