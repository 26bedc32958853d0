import type { DesiredState } from "../../desired/desired-state.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { declaredServices, isServiceType, startedServices } from "../../resources/declared-services.ts";
import { isDeclaredPresent } from "../../resources/paths/declared-path.ts";
import { nodeIn } from "../../units/assignment-in.ts";
import type { Unit, UnitTarget } from "../../units/contract.ts";
import { comparedAssignmentsOf } from "../../units/index.ts";
import { isExpectedToGo } from "../leftovers/open-leftovers.ts";
import { predecessorsOf } from "./companions.ts";
import type { UnitPlan } from "./fleet-plan.ts";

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
 * Returns the due units that start a new service on a node, if `unit` gives one up there. One may replace the
 * other, although they are in different roles.
 */
export function findReplacements(
  unit: Unit,
  name: string,
  due: readonly PendingUnit[],
  { state, observedState }: Fleet,
): readonly string[] {
  const node = nodeIn(state, name);
  if (node === undefined || unit.kind !== "role" || due.length < 2) return [];

  const markers = observedState.states.get(name)?.markers.filter(({ result }) => result !== "released") ?? [];
  const provedOf = (id: string) => markers.find((marker) => marker.unit === id)?.proved?.resources ?? [];
  const stoppableOf = (id: string) =>
    provedOf(id).filter((resource) => isServiceType(resource.type) && isExpectedToGo(resource, id, node, state));
  if (stoppableOf(unit.id).length === 0) return [];

  const assignments = comparedAssignmentsOf(node, state);
  const assignmentOf = (id: string) => assignments.find((assignment) => assignment.unit === id) ?? { resources: [] };
  const staying = assignments.flatMap(({ resources }) => resources.filter(isDeclaredPresent));
  const stayingIds = new Set(staying.map(({ spec }) => spec.id));
  // A service that moves to another role with all its files goes on running, whichever role comes first.
  const removesAny = (id: string): boolean => provedOf(id).some((resource) => !stayingIds.has(resource.id));
  const givesUp = (id: string): boolean =>
    removesAny(id) &&
    stoppableOf(id).some(
      (service) => !declaredServices(assignmentOf(id)).some((declared) => declared.id === service.id),
    );
  const starts = (id: string): boolean =>
    startedServices(assignmentOf(id)).some((service) => !provedOf(id).some((proved) => proved.id === service.id));
  if (!givesUp(unit.id)) return [];

  // Two units that both give up a service and start one must not wait for each other.
  const mayWaitFor = (other: Unit): boolean => !comesAfter(other, unit.id) && !(starts(unit.id) && givesUp(other.id));
  return due.flatMap(({ unit: other }) => (starts(other.id) && mayWaitFor(other) ? other.id : []));
}

/** Moves each unit behind its replacements, unless a due unit in between has to come after it. */
export function withReplacementsFirst(
  plans: readonly UnitPlan[],
  replacementsOf: (plan: UnitPlan) => readonly string[],
): readonly UnitPlan[] {
  const ordered = [...plans];
  for (const plan of plans) {
    const replacements = replacementsOf(plan);
    const from = ordered.indexOf(plan);
    const to = ordered.findLastIndex(({ unit }) => replacements.includes(unit.id));
    const isAwaited = ordered
      .slice(from + 1, to + 1)
      .some(({ unit, next }) => next.kind === "start" && comesAfter(unit, plan.unit.id));
    if (to > from && !isAwaited) ordered.splice(to, 0, ...ordered.splice(from, 1));
  }
  return ordered;
}

function comesAfter(unit: Unit, earlier: string): boolean {
  return predecessorsOf(unit).includes(earlier);
}
