import { startsWithCommand } from "../../model/combine-advice.ts";
import type { Unit } from "../../units/contract.ts";
import { isParcel } from "../../units/unit-predicates.ts";
import { findAwaitingItem } from "../data/awaiting-cause.ts";
import { type DeployedVersion, isReturning } from "../deployed/deployed-version.ts";
import { canTakeData, deployedVersions } from "../deployed/find-deployed.ts";
import { dueRepairs, purposeOfRepair, withVersionConditions } from "../deployed/repairs.ts";
import { applyGroupOrder } from "../groups/groups.ts";
import { continueRollbackAdvice, nodesThatReturnFirst, withRolledBackCells } from "../rollback/rollback-status.ts";
import { rolledBackUnit } from "../rollout/rolled-back.ts";
import { packageLists } from "../stages/tested-patches.ts";
import type { BoardCell } from "../status/cell.ts";
import { isUnrepairable } from "../status/cell.ts";
import { drainCause } from "../status/drain-cause.ts";
import { openVisitsOf } from "../status/open-visits.ts";
import { boardCellsOf } from "../status/status.ts";
import { findDamagingUpgrade } from "../upgrades/damaged-service.ts";
import { findStrandedNodes } from "../upgrades/nodes-behind.ts";
import { withPathNotes } from "../upgrades/path-notes.ts";
import { isHealable } from "../upgrades/upgrade-steps.ts";
import type { DrainedNode } from "../waves/availability.ts";
import { unverifiedNodes } from "../waves/claimed-canary.ts";
import { findFirstInstalls, withFirstInstallNote } from "../waves/first-install.ts";
import type { Hold } from "../waves/hold.ts";
import type { ChangeInput } from "../waves/plan-change.ts";
import { planStages } from "../waves/plan-stages.ts";
import { purposeOf } from "../waves/purpose.ts";
import { listAwaitedUnits } from "./awaited-units.ts";
import type { BlockersByNode } from "./blocked-units.ts";
import { type DueTarget, dueTargets, excludedTarget } from "./due-targets.ts";
import type { UnitPlan } from "./fleet-plan.ts";
import { withFreezeAdvice } from "./freeze-advice.ts";
import { supersededRollouts } from "./outdated-rollouts.ts";
import type { PlanContext, TargetStates } from "./plan-context.ts";
import { isHeldDown, isNamedByOperator, isVisited, markerOf } from "./plan-context.ts";
import { suggestRemedies } from "./remedies.ts";
import { planSelectedNodes } from "./selected-nodes.ts";
import { provedOn, releasedOn, targetProofs, upgradedNodes } from "./target-proofs.ts";
import type { UnitPlanContext } from "./unit-order.ts";
import { afterWaiting, blockersOf, noteMissingNodes, requiringOf } from "./unit-order.ts";
import { unreadNodes } from "./unread-nodes.ts";

/** Plans one unit. `earlier` names the units that must change a node before this one removes anything there. */
export function planUnit(declared: Unit, context: UnitPlanContext, earlier: BlockersByNode = new Map()): UnitPlan {
  const { options, holds, state } = context;
  const rollout = context.current.get(declared.id) ?? null;
  const unit = rolledBackUnit(declared, rollout, context.observedState);
  const work = {
    purpose: purposeOf(unit, rollout),
    trigger: context.trigger,
    unit,
    isUnitNamed: isNamedByOperator(unit, context),
  };

  const missing = unit.secrets.filter((secret) => context.missingSecrets.has(secret));
  const hold = withFreezeAdvice(holds.find(work), unit, context);
  const rollback = holds.rollbacks.get(unit.id);
  const { open, held, drained, ...targets } = readStatus(unit, { rollout, hold }, missing, context);
  const { cells, proofs } = targets;
  const all = dueTargets(unit, targets, { rollout, open }, context);
  const blockers = blockersOf(unit, all, holds.obeys("missing-secret", work) ? missing : [], earlier, context);
  const proved = provedOn(unit, targets);

  const deployed = deployedVersions(
    { unit, cells, proofs },
    {
      ...context,
      stageOf: context.staging.stageOf,
      withdrawn: state.fleet.withdrawn,
      rollback,
      restored: options.restores?.node,
      awaitedData: options.restores?.awaitedData.get(unit.id),
      isInstallHeld: options.restores && holds.find({ ...work, purpose: "repair", isInstall: true }) !== null,
      unverified: options.restores?.unverified.get(unit.id),
    },
  );
  const returning = nodesThatReturnFirst({ unit, deployed }, rollback);
  const isFree = (node: string): boolean => !options.onlyRollsBack && !blockers.has(node) && !returning.has(node);

  const isWanted = ({ candidate: { node }, because }: DueTarget): boolean =>
    options.restores === undefined ||
    (node === options.restores.node &&
      !isParcel(unit) &&
      !options.restores.later.has(unit.id) &&
      (because === "joined" || (options.restores.units.has(unit.id) && !hasOwnRelease(node, unit, context))) &&
      !deployed.some((version) => version.node === node));
  const due = all.filter((target) => isFree(target.candidate.node) && isWanted(target));

  const firstInstalls = findFirstInstalls({ unit, cells, due: all }, context);
  const change: ChangeInput = {
    ...work,
    cells,
    rollout,
    hold,
    due,
    blockers,
    proved,
    deployed,
    firstInstalls,
    unverified: unverifiedNodes(unit, proofs),
    upgraded: unit.policy.batch?.approval ? upgradedNodes(unit, proofs) : [],
    released: releasedOn(due, unit, context),
    leftOut: cells.flatMap((cell) => excludedTarget(cell) ?? []),
    visited: new Set(due.flatMap(({ candidate: { node } }) => (isVisited(unit, node, context) ? [node] : []))),
    atOnce: options.atOnce === true,
    named: options.isExplicit && options.nodes,
    remedies: (failed) => suggestRemedies(unit, failed, rollout, { ...context, isSomewhere: proved.length > 0 }),
  };

  const { next: alone, stages, reliedOn } = planStages(change, all, context);
  const next = applyGroupOrder(unit, afterWaiting(unit, blockers, alone, context), context);

  const isRunFutile =
    hold?.kind === "freeze" ||
    hold?.kind === "unreviewed-plan" ||
    (hold?.kind === "window" && next.kind === "out-of-hours");

  const replaced = unit.targets.filter((_, index) => proofs[index]?.kind === "other-machine").map(({ node }) => node);

  const plan = {
    ...(replaced.length > 0 && { replaced }),
    unit: withPathNotes(withFirstInstallNote(unit, firstInstalls), cells, context),
    ...(firstInstalls.length > 0 && { firstInstalls }),
    cells: withVersionConditions(
      hold !== null && isRunFutile ? cells.map((cell) => behindHold(cell, hold)) : cells,
      deployed,
    ),
    deployed,
    ...(unit.kind === "upgrade" && { stranded: findStrandedNodes(cells, context.observedState.reports) }),
    ...repairsOf({ unit, next, deployed }, missing.length > 0, context),
    rollout,
    open,
    held,
    ...(rollback && {
      rollback: { ...rollback, advice: continueRollbackAdvice({ unit, deployed }, rollback, context) },
    }),
    heldBy: holds.rollbackHolding(unit.id),
    next,
    drained,
    proved,
    asked: options.nodes === undefined ? null : planSelectedNodes(next, options.nodes, due),
    ignoredRotations: all.filter(({ ignored }) => ignored?.length).map(({ candidate }) => candidate.node),
    after: requiringOf(unit, all, context),
    ...(blockers.size > 0 && {
      awaited: listAwaitedUnits(unit.id, blockers).map((unit) =>
        holds.rollbackHolding(unit.unit) ? { ...unit, isRolledBack: true } : unit,
      ),
    }),
    stages,
    ...(next.kind === "start" && { turn: context.order.turnOf(unit, next.waves[0]?.[0] ?? "") }),
    packageLists: packageLists(unit, stages, context.staging),
    uncompared: unit.targets
      .filter((_, index) => !isParcel(unit) && proofs[index]?.kind === "unread")
      .map(({ node }) => node),
    supersedes: supersededRollouts(unit, holds.rollouts.get(unit.id) ?? [], rollout),
  };
  noteMissingNodes(plan, targets, all, context);
  return { ...plan, unread: unreadNodes(plan, targets, reliedOn, context) };
}

/** An unmerged release cannot be installed again, so a restore takes main's, unless the machine still runs that release. */
function hasOwnRelease(node: string, { id, targets }: Unit, context: PlanContext): boolean {
  const marker = markerOf(id, node, context);
  if (!marker?.proved || marker.machine_id !== context.seen.get(node)?.machine) return false;

  const awaitedData = context.options.restores?.awaitedData.get(id);
  if (!canTakeData({ node, proof: marker.proved, isInstall: false }, { ...context, awaitedData })) return false;

  // An unfinished visit with main's release may be an earlier attempt of this restore.
  return marker.result === "converged" || marker.digest !== targets.find((target) => target.node === node)?.digest;
}

function readStatus(
  unit: Unit,
  { rollout, hold }: Pick<ChangeInput, "rollout" | "hold">,
  missing: readonly string[],
  context: PlanContext,
): TargetStates & Pick<UnitPlan, "open" | "held" | "drained"> {
  const { state, holds, options, observedState } = context;
  const open = openVisitsOf(rollout, context);
  const held = holds.pausedRollout(unit.id);
  const proofs = targetProofs(unit, rollout, context);

  const isCorrected = ({ servedRole, node }: DrainedNode): boolean => {
    const declared = state.roles.get(servedRole)?.drain?.in;
    const running = context.availability.versions.running(servedRole, node)?.drain?.in;
    return declared !== undefined && declared !== running && rollout?.nodes.has(node) !== true;
  };

  const drained = (context.drained.get(unit.id) ?? []).map((node) =>
    drainCause(node, observedState, { isCorrected: isCorrected(node), unblock: hold?.advice }),
  );
  const status = {
    ...context,
    rollout,
    open,
    held,
    missing,
    drained,
    damage: holds.damaged.get(unit.id) ?? null,
    staleMs: state.fleet.rollout.heartbeatStaleMs,
    heal: options.heal,
    generation: state.fleet.generation,
  };

  return {
    open,
    held,
    drained,
    proofs,
    cells: withRolledBackCells(boardCellsOf(unit, status, proofs), holds.rollbacks.get(unit.id)),
  };
}

/** Replaces the advice to start a run, which would do nothing on the node. */
function behindHold(cell: BoardCell, { advice }: Hold): BoardCell {
  const isHeld =
    cell.state === "pending" && !isUnrepairable(cell.reason) && startsWithCommand(cell.advice, "reconcile", "apply");
  return isHeld ? { ...cell, advice } : cell;
}

function repairsOf(
  { unit, next, deployed }: Pick<UnitPlan, "unit" | "next" | "deployed">,
  lacksSecret: boolean,
  context: UnitPlanContext,
): Pick<UnitPlan, "repairs" | "repairsOnRequest"> {
  if (deployed.length === 0) return { repairs: [], repairsOnRequest: [] };

  const { holds, options, trigger } = context;
  const attempted = new Set(next.kind === "start" ? next.waves.flat() : []);
  const waiting = deployed.filter(({ node }) => !attempted.has(node));
  const reachable = waiting.filter((version) => mayRepair(unit, version, context));

  const rules = {
    unit,
    holds,
    deployed,
    isHealable: (drift: DeployedVersion["drift"]) => isHealable(unit, drift, context),
  };

  const requested = { heal: true, isExplicit: true, units: new Set([unit.id]) } as const;
  return {
    repairs: dueRepairs(reachable, { ...rules, options, trigger, lacksSecret }),
    // The operator's shell may have the secrets that the last run lacked.
    repairsOnRequest: dueRepairs(waiting, { ...rules, options: requested, trigger: "operator", lacksSecret: false }),
  };
}

function mayRepair(unit: Unit, version: DeployedVersion, context: UnitPlanContext): boolean {
  const { node } = version;
  const { facts, blocked, options, current } = context;
  if (isHeldDown(node, purposeOfRepair(version), context) || findDamagingUpgrade(unit, node, context) !== null)
    return false;
  if (facts.get(node)?.unreachable === true && options.assumesStillUnreachable === true) return false;
  if (findAwaitingItem(unit.id, context.observedState.reports.get(node))) return false;
  if (isReturning(version)) return true;

  // An earlier role may have to admit a new node first, as a database does its clients.
  if (markerOf(unit.id, node, context) === undefined && context.order.blockers(unit, node).length > 0) return false;
  return blocked.before(node, unit.requires).length === 0 && current.get(unit.id)?.skipped.has(node) !== true;
}
