import type { DesiredState } from "../../desired/desired-state.ts";
import { addToGroup } from "../../kit/add-to-group.ts";
import type { Marker } from "../../model/observed/marker.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { nodeIn } from "../../units/assignment-in.ts";
import type { Unit } from "../../units/contract.ts";
import { isParcel } from "../../units/unit-predicates.ts";
import { listUnmovedData } from "../data/unmoved-data.ts";
import { isAccessPath } from "../leftovers/access-files.ts";
import { isExpectedToGo } from "../leftovers/open-leftovers.ts";
import { type Blocker, blocker, unitBlocker } from "./blocker.ts";
import type { UnitPlan } from "./fleet-plan.ts";
import type { PendingUnit } from "./replacements.ts";
import { findReplacements, withReplacementsFirst } from "./replacements.ts";

/**
 * Tracks the nodes on which a unit must wait for its requirements. It waits until each has been applied there once or,
 * in observe mode, has no drift. A requirement that fails later blocks nothing.
 */
export class BlockedUnits {
  /** For each unit, the nodes that lack it. */
  readonly #missing = new Map<string, ReadonlySet<string>>();

  /** Returns the required units that are still missing on a node. */
  before(node: string, requires: readonly string[]): readonly string[] {
    return requires.filter((unit) => this.#missing.get(unit)?.has(node));
  }

  /** Records the nodes that lack a unit. Call it for every unit, in run order. */
  add(unit: string, missing: readonly string[]): void {
    if (missing.length > 0) this.#missing.set(unit, new Set(missing));
  }
}

/** For each node, the units that must be applied first but will not be in this run. */
export type BlockersByNode = ReadonlyMap<string, readonly Blocker[]>;

/**
 * Delays the removal of a unit from a node until its dependents are gone, the node's new units and services are applied, and, if the
 * unit only moves, another node has it. Otherwise a failing replacement would leave nodes with neither. `again` replans
 * a unit with these delays.
 */
export function delayRemovals(
  plans: readonly UnitPlan[],
  fleet: Fleet,
  again: (unit: Unit, earlier: BlockersByNode) => UnitPlan,
): readonly UnitPlan[] {
  const isAlone = plans.filter(({ cells }) => cells.some(({ state }) => state === "pending")).length < 2;
  if (isAlone && !plans.some(isLeaving)) return plans;

  const now = [...plans];
  const pending = pendingByNode(plans);
  const replacements = new Map(plans.map((plan) => [plan.unit.id, replacementsByNode(plan, pending, fleet)]));
  const coming = new Map(plans.map((plan) => [plan.unit.id, nodesOf(plan)]));
  const isComing = (unit: string, node: string) => coming.get(unit)?.has(node) === true;
  const waiting = new Map<UnitPlan, number>();

  // Repeat until stable, because delaying one unit may delay others.
  for (let hasChanged = true; hasChanged;) {
    hasChanged = false;
    for (const [index, plan] of now.entries()) {
      const earlier = new Map([
        ...missingReplacements(replacements.get(plan.unit.id), isComing),
        ...(isLeaving(plan) ? earlierOn(plan, pending, isComing, fleet) : []),
      ]);
      if (earlier.size <= (waiting.get(plan) ?? 0)) continue;
      const next = again(plan.unit, earlier);
      now[index] = next;
      waiting.set(next, earlier.size);
      coming.set(plan.unit.id, nodesOf(next));
      hasChanged = true;
    }
  }
  return withReplacementsFirst(now, ({ unit }) => [...(replacements.get(unit.id)?.values() ?? [])].flat());
}

function missingReplacements(
  replacements: ReadonlyMap<string, readonly string[]> | undefined,
  isComing: (unit: string, node: string) => boolean,
): BlockersByNode {
  const missing = [...(replacements ?? [])].map(
    ([node, units]) => [node, units.filter((unit) => !isComing(unit, node)).map(unitBlocker)] as const,
  );
  return new Map(missing.filter(([, blockers]) => blockers.length > 0));
}

function replacementsByNode(
  { unit, next, stages }: UnitPlan,
  pending: ReadonlyMap<string, readonly PendingUnit[]>,
  fleet: Fleet,
): ReadonlyMap<string, readonly string[]> {
  const due = next.kind === "start" ? next.targets.map(({ node }) => node) : [];
  // A plan has to say what a later stage will wait for.
  const later = stages.flatMap(({ state, nodes }) => (state === "open" ? [] : nodes));
  const found = [...due, ...later].map(
    (node) => [node, findReplacements(unit, node, pending.get(node) ?? [], fleet)] as const,
  );
  return new Map(found.filter(([, units]) => units.length > 0));
}

function isLeaving({ next, unit }: UnitPlan): boolean {
  return !isParcel(unit) && next.kind === "start" && next.targets.some(({ action }) => action === "release");
}

/**
 * Returns the pending units of each node. Parcels count too, because one may have to save data that a removed role
 * deletes.
 */
function pendingByNode(plans: readonly UnitPlan[]): ReadonlyMap<string, readonly PendingUnit[]> {
  const pending = new Map<string, PendingUnit[]>();
  for (const { unit, cells } of plans) {
    if (unit.kind === "upgrade" || !unit.enforced) continue;
    for (const [index, target] of unit.targets.entries())
      if (isUnfinished(unit, cells[index])) addToGroup(pending, target.node, { unit, target });
  }
  return pending;
}

/** A parcel that has run is finished, even if its `verify` no longer passes. */
function isUnfinished(unit: Unit, cell: UnitPlan["cells"][number] | undefined): boolean {
  return cell?.state === "pending" && !(isParcel(unit) && cell.reason === "proof-lost");
}

interface Fleet {
  readonly state: DesiredState;
  readonly observedState: ObservedState;
}

function earlierOn(
  plan: UnitPlan,
  pending: ReadonlyMap<string, readonly PendingUnit[]>,
  isComing: (unit: string, node: string) => boolean,
  { state, observedState }: Fleet,
): BlockersByNode {
  const { unit } = plan;
  const earlier = new Map<string, readonly Blocker[]>();
  const moving = movingTo(plan, observedState)
    .filter((node) => !isComing(unit.id, node))
    .map((node) => blocker("unit-elsewhere", unit.id, `${unit.id} on ${node}`));

  const unmoved = listUnmovedData(state, observedState);
  // The old node serves until its data is handed over, and its release would take it out of its load balancer.
  const isAwaited = plan.cells.some((cell) => cell.state === "pending" && cell.reason === "data-missing");
  for (const { node, action } of unit.targets) {
    if (action !== "release") continue;

    const markers = new Map(observedState.states.get(node)?.markers.map((marker) => [marker.unit as string, marker]));
    const own = markers.get(unit.id)?.proved;
    // A role that has failed after a rename has the resources of its former name, which is then still leaving.
    const leaving = (pending.get(node) ?? []).filter(({ target }) => target.action === "release");
    const proofs = own ? [own] : leaving.map((other) => markers.get(other.unit.id)?.proved);
    const declared = nodeIn(state, node) ?? { leftovers: {} };
    const isServing = proofs.some((proof) =>
      proof?.resources.some(
        (resource) => isExpectedToGo(resource, unit.id, declared, state) && !isAccessPath(resource.removal?.path ?? ""),
      ),
    );

    const others = (pending.get(node) ?? []).filter((other) => {
      const marker = markers.get(other.unit.id);
      const isNew = isServing && other.target.action === "converge" && !wasThere(marker);
      return (isNew || dependsOn(other, unit.id, marker)) && !isComing(other.unit.id, node);
    });
    const onData = unmoved
      .filter(({ from, units }) => from === node && units.includes(unit.id) && isServing)
      .flatMap(({ data, to }) => to.map((target) => blocker("unit-elsewhere", unit.id, `${data} on ${target}`)));
    const elsewhere = (isServing || isAwaited) && moving.length > 0 ? moving : onData;

    const on = [...others.map((other) => unitBlocker(other.unit.id)), ...elsewhere];
    if (on.length > 0) earlier.set(node, on);
  }
  return earlier;
}

/**
 * Returns the nodes that a unit is moving to, if no remaining target has it yet. Nodes that decline or claim it are not
 * awaited.
 */
function movingTo({ unit, cells }: UnitPlan, { states }: Pick<ObservedState, "states">): readonly string[] {
  const staying = unit.targets.flatMap(({ node, action }, index) =>
    action === "converge" ? [{ node, state: cells[index]?.state }] : [],
  );
  const hasSome = (node: string) =>
    states.get(node)?.markers.some((marker) => marker.unit === unit.id && isThere(marker));
  const isKept = staying.some(({ node, state }) => state === "claimed" || hasSome(node));
  const coming = isKept ? [] : staying.filter(({ state }) => state === "pending");
  return coming.slice(0, 3).map(({ node }) => node);
}

const isThere = ({ result }: Marker): boolean => result === "converged";

/**
 * Returns whether a pending unit depends on `on`, using its current requirements if it is up to date and the recorded
 * ones otherwise.
 */
function dependsOn({ unit, target }: PendingUnit, on: string, marker: Marker | undefined): boolean {
  if (marker === undefined || marker.result === "released") return false;
  const isAsDeclared = target.action === "converge" && isThere(marker) && marker.digest === target.digest;
  return (isAsDeclared ? unit.requires : marker.requires)?.includes(on) === true;
}

/** Returns whether some version of the unit was applied to the node and not released. */
function wasThere(marker: Marker | undefined): boolean {
  return marker !== undefined && marker.result !== "released" && marker.proved !== null;
}

/** Returns the nodes on which a run may start this unit. */
function nodesOf({ next, asked }: UnitPlan): ReadonlySet<string> {
  if (next.kind !== "start") return new Set();
  return new Set(asked?.attempt ?? next.targets.map(({ node }) => node));
}

/** Returns the units on a node that required the given unit when they were applied. */
export function unitsRequiring(unit: string, node: string, states: ObservedState["states"]): readonly string[] {
  const markers = states.get(node)?.markers ?? [];
  return markers.filter((marker) => marker.requires?.includes(unit) === true).map((marker) => marker.unit);
}
