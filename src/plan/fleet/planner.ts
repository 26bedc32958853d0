import type { DesiredState } from "../../desired/desired-state.ts";
import type { Marker } from "../../model/observed/marker.ts";
import { damagedLogs, type LogDamage } from "../../observed/damage.ts";
import { type ObservedState, withCurrentNodeNames } from "../../observed/observed-state.ts";
import type { NodeTraits } from "../../strategies/contract.ts";
import type { Unit, UnitTarget } from "../../units/contract.ts";
import { unitsOf } from "../../units/index.ts";
import { deployedVersions } from "../deployed/deployed-version.ts";
import { dueRepairs, withConditions } from "../deployed/repairs.ts";
import { applyGroupOrder } from "../groups/groups.ts";
import { conflictingUnits } from "../rollout/conflicts.ts";
import { findPausedOrCancelledRollout } from "../rollout/holder.ts";
import { rolledBackUnit } from "../rollout/rolled-back.ts";
import type { Rollout } from "../rollout/rollout.ts";
import { withNextRound } from "../rounds/next-round.ts";
import { withRecordedRounds } from "../rounds/recorded-rounds.ts";
import { Availability, drainedNodes } from "../stages/availability.ts";
import { findFirstInstalls, startTogether, withFirstInstallNote } from "../stages/first-install.ts";
import { planStagedRound } from "../stages/plan-staged-round.ts";
import type { StageContext } from "../stages/stage-gate.ts";
import { stageContext } from "../stages/stage-gate.ts";
import { packageLists } from "../stages/tested-patches.ts";
import { splitWavesByAvailability } from "../stages/within-budget.ts";
import type { BoardCell } from "../status/cell.ts";
import { isUnrepairable } from "../status/cell.ts";
import { driftIgnoreMatcher } from "../status/ignored-drift.ts";
import { nodesNotReadAtNewAddress, openVisitsOf } from "../status/open-visits.ts";
import {
  comparedItems,
  isHealthUnconfirmed,
  type NodeObservedSummary,
  type ProofStatus,
} from "../status/proof-status.ts";
import { type NodeReachability, nodeReachability } from "../status/reachability.ts";
import { boardCellsOf, proofStatusesOf, type StatusContext, summarizeObservedNodes } from "../status/status.ts";
import { BlockedUnits, type BlockersByNode, delayRemovals, unitsRequiring } from "./blocked-units.ts";
import { unverifiedNodes } from "./claimed-canary.ts";
import { findHeldRotations, type HeldRotations } from "./companions.ts";
import { type DueOptions, type DueTarget, dueTarget, excludedTarget, verifiedDigests } from "./due-targets.ts";
import type { FleetPlan, NextUnitAction, PlanOptions, UnitPlan } from "./fleet-plan.ts";
import { nextOpeningTime } from "./next-round.ts";
import {
  currentRollouts,
  nodesBrokenBy,
  rolloutsByUnit,
  supersededRollouts,
  undeclaredRollouts,
} from "./outdated-rollouts.ts";
import { suggestRemedies } from "./remedies.ts";
import { RoleOrder } from "./role-order.ts";
import { planSelectedNodes } from "./selected-nodes.ts";

export function visitKey(unit: string, node: string): string {
  return `${unit} ${node}`;
}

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
  const observedState = withCurrentNodeNames(known, desired.nodes);
  const state = withRecordedRounds(desired, observedState);
  const units = unitsOf(state, observedState);
  const rollouts = rolloutsByUnit(observedState);
  const nodes = new Map(state.nodes.map((node) => [node.name, node]));
  const current = currentRollouts(units, rollouts, nodes);
  const staging = stageContext(state, observedState, options.startedAt ?? now);
  const context: FleetContext = {
    state,
    observedState,
    now,
    options,
    nodes,
    facts: nodeReachability(state, observedState, now, options.readFirst),
    seen: summarizeObservedNodes({ nodes, observedState }),
    rollouts,
    current,
    contested: new Set([...current.values()].flatMap(conflictingUnits)),
    brokenBy: nodesBrokenBy(units, current),
    drainedNodes: drainedNodes(observedState),
    units: new Map(units.map((unit) => [unit.id, unit])),
    ignores: driftIgnoreMatcher(state.fleet.drift.ignore, now),
    damaged: damagedLogs(observedState, state.fleet.observedBranch),
    heldRotations: new Map(),
    required: new Set(units.flatMap(({ requires }) => requires)),
    staging,
    availability: new Availability(state, observedState),
    repairsByItself:
      observedState.allowsRepairs === true ||
      options.isNewGeneration === true ||
      observedState.reconciled?.generation !== state.fleet.generation,
    missingSecrets: options.missingSecrets ?? new Set(observedState.reconciled?.missing_secrets),
  };
  const first = planUnits(units, context);
  const heldRotations = findHeldRotations(first, context);
  const planned =
    heldRotations.blockers.size === 0 ? first : planUnits(units, { ...context, heldRotations: heldRotations.blockers });
  const plans = planned
    // A stopped role may follow the one that now waits for it, and must still say what stopped it.
    .map((plan, index) => (first[index]?.next.kind === "stopped" ? first[index] : plan))
    .map((plan) => ({ ...plan, unread: [...plan.unread, ...(heldRotations.unread.get(plan.unit.id) ?? [])] }))
    .map((plan) => narrowed(withNextRound(plan, context)));
  const wanted = options.units;
  return {
    generation: state.fleet.generation,
    ownerless: wanted === undefined ? undeclaredRollouts(units, context.rollouts) : [],
    units: wanted === undefined ? plans : plans.flatMap((plan) => selectedPart(plan, wanted)),
  };
}

/** Plans the units in run order. Each tells the later ones where it is missing. */
function planUnits(units: readonly Unit[], fleet: FleetContext): readonly UnitPlan[] {
  const order = new RoleOrder(fleet.staging.stageOf);
  const context: Context = { ...fleet, order, blocked: new BlockedUnits(), unfinished: new Map() };
  const planned = units.map((unit) => planUnit(unit, context));
  return delayRemovals(planned, fleet.observedState, (unit, on) => planUnit(unit, context, on));
}

type FleetContext = Omit<Context, "order" | "blocked" | "unfinished">;

/** Selecting an earlier upgrade selects its repairs, but not the newer upgrade that waits. */
function selectedPart(plan: UnitPlan, wanted: ReadonlySet<string>): readonly UnitPlan[] {
  if (wanted.has(plan.unit.id)) return [plan];
  if (!plan.deployed.some(({ unit }) => wanted.has(unit))) return [];
  const repairs = plan.repairs.filter(({ unit }) => wanted.has(unit));
  return [{ ...plan, repairs, cells: [], unread: [], asked: null, next: { kind: "nothing" } }];
}

interface Context
  extends Pick<
    StatusContext,
    "nodes" | "observedState" | "now" | "ignores" | "contested" | "brokenBy" | "drainedNodes"
  > {
  readonly state: DesiredState;
  readonly options: PlanOptions;
  readonly facts: ReadonlyMap<string, NodeReachability>;
  readonly seen: ReadonlyMap<string, NodeObservedSummary>;
  readonly units: ReadonlyMap<string, Unit>;
  readonly rollouts: ReadonlyMap<string, readonly Rollout[]>;
  /** The rollout of each unit's declared version. */
  readonly current: ReadonlyMap<string, Rollout>;
  /** The damage to rollout logs, keyed by unit. */
  readonly damaged: ReadonlyMap<string, LogDamage>;
  readonly heldRotations: HeldRotations["blockers"];
  readonly blocked: BlockedUnits;
  readonly order: RoleOrder;
  readonly staging: StageContext;
  readonly availability: Availability;
  /** For each upgrade group, the component that the others wait for. */
  readonly unfinished: Map<string, string>;
  /** The ids of the units that other units require. */
  readonly required: ReadonlySet<string>;
  readonly missingSecrets: ReadonlySet<string>;
  /** Whether runs may restore what was released to a node without an explicit `apply`. */
  readonly repairsByItself: boolean;
}

function planUnit(declared: Unit, context: Context, earlier: BlockersByNode = new Map()): UnitPlan {
  const { options, blocked } = context;
  const own = context.rollouts.get(declared.id) ?? [];
  const rollout = context.current.get(declared.id) ?? null;
  const unit = rolledBackUnit(declared, rollout, context.observedState);
  const held = findPausedOrCancelledRollout(own);
  const damage = context.damaged.get(declared.id) ?? null;
  const missing = unit.secrets.filter((secret) => context.missingSecrets.has(secret));
  const open = openVisitsOf(rollout, context);
  const proofs = withSkippedMacs(unit, proofStatusesOf(unit, { ...context, rollout }, context.seen), rollout, context);
  const cells = boardCellsOf(unit, { ...statusContext(context), rollout, open, held, damage, missing }, proofs);
  const all = dueOf(unit, { cells, proofs }, { rollout, open }, context);

  const waiting = new Map(
    (missing.length +
      (unit.policy.after?.length ?? 0) +
      unit.requires.length +
      earlier.size +
      context.heldRotations.size ===
    0
      ? []
      : all
    ).flatMap(({ candidate }) => {
      const { node, action, unavailable } = candidate;
      // An unavailable node waits only for its own recovery, not for other units.
      if (unavailable) return [];
      const on =
        action === "release"
          ? (earlier.get(node) ?? [])
          : [
              ...missing,
              ...context.order.blockers(unit, node),
              ...blocked.before(node, unit.requires),
              ...(context.heldRotations.get(unit.id)?.get(node) ?? []),
            ];
      return on.length === 0 ? [] : [[node, on] as const];
    }),
  );
  const due = waiting.size === 0 ? all : all.filter(({ candidate }) => !waiting.has(candidate.node));
  const proved = provedOn(unit, { cells, proofs });
  const deployed = deployedVersions(
    { unit, cells, proofs },
    { ...context, stageOf: context.staging.stageOf, withdrawn: context.state.fleet.withdrawn },
  );
  const opens = options.respectsHours === true ? nextOpeningTime(unit, context.now) : null;
  const firstInstalls = findFirstInstalls({ unit, cells, due: all }, context);
  const {
    next: alone,
    stages,
    witnesses,
  } = planStagedRound(
    {
      unit,
      cells,
      rollout,
      held,
      due,
      proved,
      unverified: unverifiedNodes(unit, proofs),
      released: releasedOn(due, unit, context),
      leftOut: cells.flatMap((cell) => excludedTarget(cell) ?? []),
      visited: new Set(due.flatMap(({ candidate: { node } }) => (isVisited(unit, node, context) ? [node] : []))),
      atOnce: options.atOnce === true,
      opens,
      deployed,
      restoresParcels: context.repairsByItself || options.isExplicit === true,
      remedies: (failed) => suggestRemedies(unit, failed, rollout, { ...context, isSomewhere: proved.length > 0 }),
    },
    all,
    context.staging,
    (planned) =>
      startTogether(planned, firstInstalls, { unit, availability: context.availability, blockers: waiting }) ??
      splitWavesByAvailability(planned, unit, context.availability),
  );
  const next = applyGroupOrder(unit, afterWaiting(unit, waiting, stoppedBy(damage, alone, rollout)), context);
  const asked = options.nodes === undefined ? null : planSelectedNodes(next, options.nodes, due);
  // A machine is not set up without the secrets that its unit needs.
  const restorable = damage === null ? deployed.filter(({ isInstall }) => !isInstall || missing.length === 0) : [];
  const repairs = repairsOf({ unit, held, next, deployed: restorable }, opens !== null, context);
  const repaired = repairs.map(({ node }) => node);
  const moved = unit.repeats ? [] : unit.targets.filter((_, index) => needsCheck(proofs[index]));
  const unread = new Set([
    ...unreadOn(unit, cells, context),
    ...nodesNotReadAtNewAddress(open, context),
    ...witnesses,
    // Read the peers first, because an availability budget needs current health data.
    ...(next.kind === "start" ? context.availability.peers(unit, next.waves.flat()) : []),
    ...(next.kind === "waiting" && next.stage === undefined ? context.availability.peers(unit, next.nodes) : []),
    ...context.availability.peers(unit, repaired),
    ...moved.map(({ node }) => node),
  ]);
  const coming = new Set(asked?.attempt ?? (next.kind === "start" ? next.waves.flat() : []));
  context.order.add(unit.id, leftBehind(unit, all, coming, context));
  if (context.required.has(unit.id)) {
    blocked.add(
      unit.id,
      unit.enforced
        ? neverAppliedOn(unit, { cells, proofs }, new Set([...coming, ...repaired]), context)
        : differingOn(unit, context),
    );
  }
  return {
    unit: withFirstInstallNote(unit, firstInstalls),
    ...(firstInstalls.length > 0 && { firstInstalls }),
    cells: withConditions(cells, deployed),
    deployed,
    repairs,
    rollout,
    open,
    held,
    next,
    proved,
    asked,
    unread: [...unread].filter((node) => context.facts.get(node)?.down !== true),
    after: requiringOf(unit, all, context),
    stages,
    packageLists: packageLists(unit, stages, context.staging),
    uncompared: unit.targets
      .filter((_, index) => unit.repeats && proofs[index]?.kind === "unread")
      .map(({ node }) => node),
    supersedes: supersededRollouts(unit, own, rollout),
  };
}

function repairsOf(
  { unit, held, next, deployed }: Pick<UnitPlan, "unit" | "held" | "next" | "deployed">,
  isOutOfHours: boolean,
  context: Context,
): UnitPlan["repairs"] {
  if (deployed.length === 0) return [];
  const attempted = new Set(next.kind === "start" ? next.waves.flat() : []);
  return dueRepairs(deployed, {
    unit,
    held,
    options: context.options,
    isAutomatic: context.repairsByItself,
    isOutOfHours,
    isWaiting: (node) => !attempted.has(node) && mayRepair(unit, node, context),
  });
}

function mayRepair(unit: Unit, node: string, { facts, blocked, options, current }: Context): boolean {
  const { down = true, unreachable = false } = facts.get(node) ?? {};
  if (down || (unreachable && options.assumesStillUnreachable === true)) return false;
  return blocked.before(node, unit.requires).length === 0 && current.get(unit.id)?.skipped.has(node) !== true;
}

/**
 * Holds back parcels on macOS nodes that earlier releases skipped. Upgrading rollcall alone must not start them; that
 * takes a commit or an `apply`.
 */
function withSkippedMacs(
  unit: Unit,
  proofs: readonly ProofStatus[],
  rollout: Rollout | null,
  { options, observedState, state }: Context,
): readonly ProofStatus[] {
  if (
    unit.portable !== true ||
    options.isNewGeneration === true ||
    observedState.reconciled?.generation !== state.fleet.generation
  )
    return proofs;
  const [first] = (observedState.rollouts.get(rollout?.id ?? "") ?? []).filter((one) => one.event === "created");
  const skipped = new Set(first?.left_out.flatMap(({ node, reason }) => (reason === "unsupported-os" ? node : [])));
  return unit.targets.map(({ node, os }, index) => {
    const proof = proofs[index] ?? { kind: "none" };
    const isLeftOut = rollout === null || (skipped.has(node) && !rollout.nodes.has(node));
    return os === "macos" && proof.kind === "none" && isLeftOut ? { kind: "merged-earlier" } : proof;
  });
}

function needsCheck(proof: ProofStatus | undefined): boolean {
  return proof?.kind === "unread" || (proof?.kind === "elsewhere" && proof.isUnread);
}

/** Returns the finished parcel targets, for use as `PlanOptions.finished`. */
export function finishedParcels({ units }: FleetPlan): ReadonlySet<string> {
  const cells = units.flatMap((plan) => (plan.unit.repeats ? [] : plan.cells));
  const finished = cells.filter((cell) => cell.state !== "pending" || cell.reason === "proof-lost");
  return new Set(finished.map(({ unit, node }) => visitKey(unit, node)));
}

/** Returns the due nodes that this run will not reach, excluding those that are marked as down or were skipped. */
function leftBehind(
  { id, enforced }: Unit,
  due: readonly DueTarget[],
  coming: ReadonlySet<string>,
  context: Context,
): readonly string[] {
  if (!enforced) return [];
  const isInRun = context.options.units?.has(id) ?? true;
  const skipped = context.current.get(id)?.skipped;
  return due
    .flatMap(({ candidate }) => (candidate.action === "converge" ? candidate.node : []))
    .filter(
      (node) => !(isInRun && coming.has(node)) && context.facts.get(node)?.down !== true && skipped?.has(node) !== true,
    );
}

function requiringOf(
  { id, repeats }: Unit,
  due: readonly DueTarget[],
  { observedState }: Context,
): ReadonlySet<string> {
  const leaving = repeats ? due.filter(({ because }) => because === "leaving") : [];
  return new Set(leaving.flatMap(({ candidate }) => unitsRequiring(id, candidate.node, observedState.states)));
}

/** Returns the nodes whose current machine never had the unit and will not get it in this run. */
function neverAppliedOn({ id }: Unit, { cells, proofs }: Known, coming: ReadonlySet<string>, context: Context) {
  return cells.flatMap(({ node, state }, index) => {
    const hadIt = (markerOf(id, node, context)?.proved ?? null) !== null && proofs[index]?.kind !== "other-machine";
    return state === "pending" && !hadIt && !coming.has(node) ? [node] : [];
  });
}

/** Returns the nodes on which an observe-only unit has drift or was never checked. */
function differingOn(unit: Unit, context: Context): readonly string[] {
  return unit.targets.flatMap(({ node, digest }) =>
    lastComparedItems(unit, node, digest, context)?.length === 0 ? [] : [node],
  );
}

/**
 * Returns the nodes to read before planning. Only a read reveals a changed secret, or whether a required observe-only
 * unit is in place.
 */
function unreadOn(unit: Unit, cells: readonly BoardCell[], context: Context): readonly string[] {
  if (unit.reversible)
    return unit.targets.flatMap((target, index) =>
      isUnjudged(unit, target, cells[index], context) ? [target.node] : [],
    );
  if (unit.enforced)
    return cells
      .filter((cell) =>
        cell.state === "pending" ? isUnrepairable(cell.reason) : cell.state === "applied" && unit.secrets.length > 0,
      )
      .map(({ node }) => node);
  if (!context.required.has(unit.id)) return [];
  return unit.targets.flatMap(({ node, digest }) =>
    lastComparedItems(unit, node, digest, context) === null ? [node] : [],
  );
}

/** Returns whether a node must be read to learn if it qualifies for an upgrade. */
function isUnjudged(unit: Unit, { node, digest }: UnitTarget, cell: BoardCell | undefined, context: Context): boolean {
  if (cell?.state !== "pending") return false;
  if (cell.reason === "not-qualified") return true;
  return cell.reason !== "down" && cell.reason !== "failed" && lastComparedItems(unit, node, digest, context) === null;
}

function lastComparedItems({ id }: Unit, name: string, digest: string, context: Context) {
  const { nodes, observedState, ignores } = context;
  const node = nodes.get(name);
  return node === undefined ? null : comparedItems(id, digest, node, { observedState, ignores });
}

function markerOf(unit: string, node: string, { observedState }: Pick<Context, "observedState">): Marker | undefined {
  return observedState.states.get(node)?.markers.find((one) => one.unit === unit);
}

function isVisited({ id }: Unit, node: string, { options, facts }: Context): boolean {
  if (options.assumesStillUnreachable === true && facts.get(node)?.unreachable === true) return true;
  return options.visited?.has(visitKey(id, node)) === true;
}

/** The board cell and verification status of each target, in target order. */
interface Known {
  readonly cells: readonly BoardCell[];
  readonly proofs: readonly ProofStatus[];
}

function provedOn({ targets, spec }: Unit, { cells, proofs }: Known): readonly NodeTraits[] {
  return targets.filter((_, index) => {
    const proof = proofs[index];
    return cells[index]?.state === "applied" && proof?.kind === "valid" && proof.proof.spec === spec;
  });
}

/** Returns the nodes that already released the same version that others must release now. */
function releasedOn(due: readonly DueTarget[], { id }: Unit, context: Context): readonly NodeTraits[] {
  const versionOn = (node: string) => markerOf(id, node, context)?.proved?.unit_digest;
  const leaving = due.filter(({ because }) => because === "leaving");
  if (leaving.length === 0) return [];
  const versions = new Set(leaving.map(({ candidate }) => versionOn(candidate.node)));
  return context.state.nodes
    .filter(({ name }) => markerOf(id, name, context)?.result === "released" && versions.has(versionOn(name)))
    .map(({ name, class: ofClass, os }) => ({ node: name, class: ofClass, os }));
}

/** Stops a unit whose log is damaged, because the unreadable line may be a pause or a cancel. */
function stoppedBy(damage: LogDamage | null, next: NextUnitAction, rollout: Rollout | null): NextUnitAction {
  if (damage === null || (next.kind !== "start" && next.kind !== "stopped")) return next;
  return { kind: "stopped", state: rollout?.state ?? "paused", ...damage };
}

function afterWaiting(
  { enforced }: Unit,
  waiting: ReadonlyMap<string, readonly string[]>,
  next: NextUnitAction,
): NextUnitAction {
  if (next.kind === "waiting" && next.stage?.state !== "blocked") return next;
  if (!enforced || waiting.size === 0 || next.kind === "start" || next.kind === "stopped") return next;
  return { kind: "waiting", on: [...new Set([...waiting.values()].flat())].sort(), nodes: [...waiting.keys()] };
}

function statusContext(context: Context) {
  const { state, nodes, observedState, now, options, ignores, contested, brokenBy } = context;
  const { generation, rollout: policy } = state.fleet;
  const staleMs = policy.heartbeatStaleMs;
  return {
    nodes,
    observedState,
    ignores,
    contested,
    brokenBy,
    drainedNodes: context.drainedNodes,
    now,
    staleMs,
    heal: options.heal,
    generation,
  };
}

function dueOf(
  unit: Unit,
  { cells, proofs }: Known,
  begun: Pick<DueOptions, "rollout" | "open">,
  context: Context,
): readonly DueTarget[] {
  const { options } = context;
  if (cells.every(({ state }) => state !== "pending")) return [];
  // Drift from a parcel is repaired only if the operator selected that parcel explicitly.
  const isAsked = unit.repeats || options.units?.has(unit.id) === true;
  const provenDigests = verifiedDigests(unit, context.observedState);
  const known: DueOptions = {
    ...begun,
    heal: options.heal && isAsked,
    isExplicit: options.isExplicit === true,
    provenDigests,
    isNamed: false,
  };
  const due = unit.targets.flatMap((target, index) => {
    const cell = cells[index];
    if (cell?.state !== "pending") return [];
    if (!isAsked && target.action === "converge" && options.finished?.has(visitKey(unit.id, target.node))) return [];
    const isNamed = options.nodes?.has(target.node) === true;
    // Unmerged changes go only to the selected nodes, ignoring the usual wave order.
    if (options.atOnce === true && options.nodes !== undefined && !isNamed) return [];
    const own = options.nodes === undefined ? known : { ...known, heal: known.heal && isNamed, isNamed };
    const proof = proofs[index] ?? { kind: "none" };
    return dueTarget(unit, target, cell, targetFacts(unit, target, proof, context), own) ?? [];
  });
  // Nodes that this change may have cut off take priority over nodes that an earlier change left unfinished.
  if (!due.some(({ isOpen }) => isOpen)) return due;
  return due.map((one) => (one.isOpen ? one : { ...one, candidate: { ...one.candidate, halfway: false } }));
}

function targetFacts(unit: Unit, { node: name, digest }: UnitTarget, proof: ProofStatus, context: Context) {
  const facts = context.facts.get(name);
  if (facts === undefined) throw new Error(`${name} is a target of ${unit.id} and no node`);
  const unseen = unit.reversible && lastComparedItems(unit, name, digest, context)?.some(isHealthUnconfirmed) === true;
  const unavailable = facts.down || (facts.missedLastContact && isVisited(unit, name, context));
  return { proof, unavailable, missedLastContact: facts.missedLastContact, observedAt: facts.observedAt, unseen };
}

/** Turns a unit's plan into "nothing to do" if none of the selected nodes may be visited. */
function narrowed(plan: UnitPlan): UnitPlan {
  const { asked, next } = plan;
  return asked !== null && asked.attempt.length === 0 && next.kind === "start"
    ? { ...plan, next: { kind: "nothing" } }
    : plan;
}
