import { addTo } from "../../kit/group-by.ts";
import type { Marker } from "../../model/observed/marker.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { Unit, UnitTarget } from "../../units/contract.ts";
import type { UnitPlan } from "./fleet-plan.ts";

/**
 * A unit waits on a node for those that it requires (DESIGN §3.4): until they were applied there once, or, where they are only
 * observed, as long as they differ. A unit that failed later holds back nobody, and neither does one that nobody requires.
 */
export class BlockedUnits {
  /** By unit: nodes that do not have it. */
  readonly #missing = new Map<string, ReadonlySet<string>>();

  /** Units that must come first there. */
  before(node: string, requires: readonly string[]): readonly string[] {
    return requires.filter((unit) => this.#missing.get(unit)?.has(node));
  }

  /** To be called of all units in the order of the run. */
  add(unit: string, missing: readonly string[]): void {
    if (missing.length > 0) this.#missing.set(unit, new Set(missing));
  }
}

/** By node: units that come first there, and do not in this run. */
export type Earlier = ReadonlyMap<string, readonly string[]>;

/**
 * A unit leaves a node after those that rest on it there. What is to be removed stays until all that is new there has come, and until another
 * node has it where it only moves: else a successor that fails on its canary would cost all nodes what they had. `again`: plans a unit anew, with
 * those nodes on which it waits.
 */
export function leavingLast(
  plans: readonly UnitPlan[],
  observedState: Pick<ObservedState, "states">,
  again: (unit: Unit, earlier: Earlier) => UnitPlan,
): readonly UnitPlan[] {
  if (!plans.some(isLeaving)) return plans;
  const now = [...plans];
  const pending = pendingByNode(plans);
  const coming = new Map(plans.map((plan) => [plan.unit.id, nodesOf(plan)]));
  const isComing = (unit: string, node: string) => coming.get(unit)?.has(node) === true;
  const waiting = new Map<UnitPlan, number>();
  // Whoever waits may be what another one waits for.
  for (let hasChanged = true; hasChanged; ) {
    hasChanged = false;
    for (const [index, plan] of now.entries()) {
      const earlier: Earlier = isLeaving(plan) ? earlierOn(plan, pending, isComing, observedState) : new Map();
      if (earlier.size <= (waiting.get(plan) ?? 0)) continue;
      const next = again(plan.unit, earlier);
      now[index] = next;
      waiting.set(next, earlier.size);
      coming.set(plan.unit.id, nodesOf(next));
      hasChanged = true;
    }
  }
  return now;
}

function isLeaving({ next, unit }: UnitPlan): boolean {
  return unit.repeats && next.kind === "start" && next.targets.some(({ action }) => action === "release");
}

/** Pending units by node. Parcels count too, because one may have to save what a leaving role deletes. */
function pendingByNode(plans: readonly UnitPlan[]): ReadonlyMap<string, readonly PendingUnit[]> {
  const pending = new Map<string, PendingUnit[]>();
  for (const { unit, cells } of plans) {
    if (unit.reversible || !unit.enforced) continue;
    for (const [index, target] of unit.targets.entries())
      if (cells[index]?.state === "pending") addTo(pending, target.node, { unit, target });
  }
  return pending;
}

interface PendingUnit {
  readonly unit: Unit;
  readonly target: UnitTarget;
}

function earlierOn(
  plan: UnitPlan,
  pending: ReadonlyMap<string, readonly PendingUnit[]>,
  isComing: (unit: string, node: string) => boolean,
  observedState: Pick<ObservedState, "states">,
): Earlier {
  const { unit } = plan;
  const earlier = new Map<string, readonly string[]>();
  const moving = movingTo(plan, observedState).flatMap((node) =>
    isComing(unit.id, node) ? [] : `${unit.id} on ${node}`,
  );
  for (const { node, action } of unit.targets) {
    if (action !== "release") continue;
    const markers = new Map(observedState.states.get(node)?.markers.map((marker) => [marker.unit as string, marker]));
    const own = markers.get(unit.id)?.proved;
    const isServing = own?.resources.some((one) => one.on_release === "remove") === true;
    const others = (pending.get(node) ?? []).filter((other) => {
      const marker = markers.get(other.unit.id);
      const isNew = isServing && other.target.action === "converge" && !wasThere(marker);
      return (isNew || restsOn(other, unit.id, marker)) && !isComing(other.unit.id, node);
    });
    const on = [...others.map((other) => other.unit.id), ...(isServing ? moving : [])];
    if (on.length > 0) earlier.set(node, on);
  }
  return earlier;
}

/** Where it is to be and is not yet, while no node has it that keeps it. Who declines or claims it is waited for in vain. */
function movingTo({ unit, cells }: UnitPlan, { states }: Pick<ObservedState, "states">): readonly string[] {
  const staying = unit.targets.flatMap(({ node, action }, index) =>
    action === "converge" ? [{ node, state: cells[index]?.state }] : [],
  );
  const hasSome = (node: string) => states.get(node)?.markers.some((one) => one.unit === unit.id && isThere(one));
  const isKept = staying.some(({ node, state }) => state === "claimed" || hasSome(node));
  const coming = isKept ? [] : staying.filter(({ state }) => state === "pending");
  return coming.slice(0, 3).map(({ node }) => node);
}

const isThere = ({ result }: Marker): boolean => result === "converged";

/** What stands there as it is declared rests on what is declared now. */
function restsOn({ unit, target }: PendingUnit, on: string, marker: Marker | undefined): boolean {
  if (marker === undefined || marker.result === "released") return false;
  const isAsDeclared = target.action === "converge" && isThere(marker) && marker.digest === target.digest;
  return (isAsDeclared ? unit.requires : marker.requires)?.includes(on) === true;
}

/** Some version of it was applied there, and has not left. */
function wasThere(marker: Marker | undefined): boolean {
  return marker !== undefined && marker.result !== "released" && marker.proved !== null;
}

/** On which a run may begin with it. */
function nodesOf({ next, asked }: UnitPlan): ReadonlySet<string> {
  if (next.kind !== "start") return new Set();
  return new Set(asked?.attempt ?? next.targets.map(({ node }) => node));
}

/** Units that rest on it there, as they were applied. */
export function unitsRequiring(unit: string, node: string, states: ObservedState["states"]): readonly string[] {
  const markers = states.get(node)?.markers ?? [];
  return markers.flatMap((one) => (one.requires?.includes(unit) === true ? [one.unit] : []));
}
