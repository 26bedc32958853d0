import type { DesiredState } from "../../desired/desired-state.ts";
import type { Marker } from "../../model/observed/marker.ts";
import { unitOfOwner } from "../../model/unit.ts";
import { type ObservedState, withCurrentNodeNames } from "../../observed/observed-state.ts";
import type { Unit } from "../../units/contract.ts";
import { unitsOf } from "../../units/index.ts";
import { conflictingUnits } from "../rollout/conflicts.ts";
import type { Rollout } from "../rollout/rollout.ts";
import { withRecordedRounds } from "../rounds/recorded-rounds.ts";
import type { StageContext } from "../stages/stage-gate.ts";
import { stageContext } from "../stages/stage-gate.ts";
import type { BoardCell } from "../status/cell.ts";
import { driftIgnoreMatcher } from "../status/ignored-drift.ts";
import { comparedItems, type NodeObservedSummary, type ProofStatus } from "../status/proof-status.ts";
import { type NodeReachability, nodeReachability } from "../status/reachability.ts";
import { type StatusContext, summarizeObservedNodes } from "../status/status.ts";
import { withUpgradePaths } from "../upgrades/recorded-paths.ts";
import type { DrainedNode } from "../waves/availability.ts";
import { Availability } from "../waves/availability.ts";
import { Holds } from "../waves/holds.ts";
import type { Trigger } from "../waves/purpose.ts";
import { type Purpose, visitKey } from "../waves/purpose.ts";
import type { Blocker } from "./blocker.ts";
import type { PlanOptions } from "./fleet-plan.ts";
import { currentRollouts, nodesBrokenBy } from "./outdated-rollouts.ts";

/** What the plans of all units share. */
export interface PlanContext
  extends Pick<StatusContext, "nodes" | "observedState" | "now" | "ignores" | "contested" | "brokenBy"> {
  readonly state: DesiredState;
  readonly options: PlanOptions;
  readonly trigger: Trigger;
  readonly facts: ReadonlyMap<string, NodeReachability>;
  readonly seen: ReadonlyMap<string, NodeObservedSummary>;
  /** All units by id, in run order. */
  readonly units: ReadonlyMap<string, Unit>;
  /** The rollout of each unit's declared version. */
  readonly current: ReadonlyMap<string, Rollout>;
  readonly holds: Holds;
  /** The roles for which a new value of a secret waits, by unit and then by node. */
  readonly heldRotations: ReadonlyMap<string, ReadonlyMap<string, readonly Blocker[]>>;
  readonly staging: StageContext;
  readonly availability: Availability;
  /** The nodes that are out of service, keyed by the unit of their role. */
  readonly drained: ReadonlyMap<string, readonly DrainedNode[]>;
  /** The ids of the units that other units require. */
  readonly required: ReadonlySet<string>;
  readonly missingSecrets: ReadonlySet<string>;
}

/** The board cell and verification status of each target, in target order. */
export interface TargetStates {
  readonly cells: readonly BoardCell[];
  readonly proofs: readonly ProofStatus[];
}

export function planContext(desired: DesiredState, known: ObservedState, now: Date, options: PlanOptions): PlanContext {
  const observedState = withCurrentNodeNames(known, desired.nodes);
  const state = withUpgradePaths(withRecordedRounds(desired, observedState), observedState);
  const units = unitsOf(state, observedState);
  const holds = new Holds(state, observedState, now, options.ignoredHolds);
  const availability = new Availability(state, observedState, now);

  const nodes = new Map(state.nodes.map((node) => [node.name, node]));
  const current = currentRollouts(units, holds.rollouts, nodes, state);
  const staging = stageContext(state, units, observedState, options.startedAt ?? now);

  return {
    state,
    observedState,
    now,
    options,
    trigger: options.isExplicit ? "operator" : options.respectsHours ? "schedule" : "reconcile",
    nodes,
    facts: nodeReachability(state, observedState, now, options.readFirst),
    seen: summarizeObservedNodes({ nodes, observedState }),
    holds,
    current,
    contested: new Set([...current.values()].flatMap(conflictingUnits)),
    brokenBy: nodesBrokenBy(units, current),
    drained: Map.groupBy(availability.drainedNodes, ({ servedRole }) => unitOfOwner(servedRole)),
    units: new Map(units.map((unit) => [unit.id, unit])),
    ignores: driftIgnoreMatcher(state.fleet.drift.ignore, now),
    heldRotations: new Map(),
    required: new Set(units.flatMap(({ requires }) => requires)),
    staging,
    availability,
    missingSecrets: options.missingSecrets ?? new Set(observedState.reconciled?.missing_secrets),
  };
}

export function lastComparedItems({ id }: Unit, name: string, digest: string, context: PlanContext) {
  const { nodes, observedState, ignores } = context;
  const node = nodes.get(name);
  return node === undefined ? null : comparedItems(id, digest, node, { observedState, ignores });
}

export function markerOf(
  unit: string,
  node: string,
  { observedState }: Pick<PlanContext, "observedState">,
): Marker | undefined {
  return observedState.states.get(node)?.markers.find((marker) => marker.unit === unit);
}

export function isNamedByOperator({ id }: Unit, { options }: Pick<PlanContext, "options">): boolean {
  return options.isExplicit === true && options.units?.has(id) === true;
}

/** Returns whether a down mark keeps work of this purpose from the node. */
export function isHeldDown(node: string, purpose: Purpose, { facts, holds, options, trigger }: PlanContext): boolean {
  const isNamed = options.namedDown?.has(node) === true;
  return (isNamed || facts.get(node)?.down !== false) && holds.obeys("down", { purpose, trigger, isNamed });
}

export function isVisited({ id }: Unit, node: string, { options, facts }: PlanContext): boolean {
  if (options.assumesStillUnreachable === true && facts.get(node)?.unreachable === true) return true;
  return options.visited?.has(visitKey(id, node)) === true;
}
