import type { DesiredState } from "../../desired/desired-state.ts";
import { addressOf } from "../../desired/node-address.ts";
import type { Marker } from "../../model/observed/marker.ts";
import { rolloutId, unitId } from "../../model/unit.ts";
import { driftFromProof } from "../../observed/found-drift.ts";
import { startedServices } from "../../resources/declared-services.ts";
import type { Unit, UnitTarget } from "../../units/contract.ts";
import { assignmentsOf } from "../../units/index.ts";
import { isParcel, isRecurring, replacedParcelsOf } from "../../units/unit-predicates.ts";
import { adoptsAllDrift, isAdoptedBy } from "../keep/adopted-drift.ts";
import { isBackAtVerified } from "../record/release-on.ts";
import { pinnedVersion } from "../rollback/pinned-versions.ts";
import type { RoleRollback } from "../rollback/role-rollback.ts";
import { surroundingsOf } from "../rollback/rollback-log.ts";
import { foldRollout } from "../rollout/fold-rollout.ts";
import type { BoardCell } from "../status/cell.ts";
import { listIgnoredResources } from "../status/ignored-drift.ts";
import type { NodeObservedSummary, ProofContext, ProofStatus } from "../status/proof-status.ts";
import { mayInstallUpgrade } from "../upgrades/upgrade-history.ts";
import { hasOtherRules } from "../waves/role-versions.ts";
import type { DeployedVersion, UnverifiedRelease, VerifiedVersion } from "./deployed-version.ts";
import { StageVersions } from "./stage-versions.ts";

export interface DeployedContext extends ProofContext {
  readonly state: DesiredState;
  readonly seen: ReadonlyMap<string, NodeObservedSummary>;
  readonly stageOf: ReadonlyMap<string, number>;
  readonly rollback: RoleRollback | undefined;
  readonly withdrawn: readonly { readonly parcel: string }[];
  /** The node of a `restore`, whose own version counts even if it is the newest. */
  readonly restored?: string | undefined;
  /** The ids of the unit's resources for whose data that node waits, according to main. */
  readonly awaitedData?: readonly string[] | undefined;
  /** Whether a hold keeps an ordinary run from installing the unit on that node. */
  readonly isInstallHeld?: boolean | undefined;
  /** What that node has run since, if a release has failed and stayed. */
  readonly unverified?: UnverifiedRelease | undefined;
}

interface UnitState {
  readonly unit: Unit;
  /** The board cell and the verification status of each target, in target order. */
  readonly cells: readonly BoardCell[];
  readonly proofs: readonly ProofStatus[];
}

/** Returns the deployed version of each target that still waits for the unit's newest version. */
export function deployedVersions({ unit, cells, proofs }: UnitState, context: DeployedContext): DeployedVersion[] {
  if (!unit.enforced || context.observedState.states.size === 0) return [];
  // An earlier round is over, so there is nothing to compare or restore.
  if (isRecurring(unit)) return [];

  const withdrawn = new Set<string>(context.withdrawn.map(({ parcel }) => unitId("parcel", parcel)));
  const wholeLine = new Set([unit.id, ...replacedParcelsOf(unit)]);
  const line = wholeLine.difference(withdrawn);
  const lastOn = (node: string) => lastVerifiedMarker(context.seen.get(node)?.state?.markers ?? [], line);
  const pinnedOn = (node: string) => pinnedVersion(context.rollback, context.seen.get(node), context.observedState);
  const versionOn = (node: string) => pinnedOn(node) ?? verifiedVersion(node, lastOn(node), context);
  const stages = new StageVersions<VerifiedVersion>({ unit, cells }, versionOn, context);

  const versions = unit.targets.flatMap((target, index) => {
    const seen = context.seen.get(target.node);
    const cell = cells[index];
    if (seen === undefined || seen.node.inactive !== undefined || isExempt(cell)) return [];

    const pinned = pinnedOn(target.node);
    const isRestored = target.node === context.restored && !isParcel(unit) && target.action === "converge";
    const own = pinned ?? (isRestored ? lastRunVersion(lastOn(target.node), seen, context) : null);
    if (own !== null) return own;

    if (cell?.state !== "pending" || cell.reason === "data-missing") return [];
    // A restore passes a freeze only with what its node has run. The stage's version would be a change there.
    if (isRestored && context.isInstallHeld) return [];
    const isLeaving = target.action === "release" && isParcel(unit);
    if (isLeaving || target.after !== undefined || keepsWithdrawn(seen, wholeLine, withdrawn)) return [];

    const last = lastOn(target.node);
    const facts = { unit, target, seen, line, context };
    return stageInstallOf(last, stages, facts) ?? waitingVersionOf(last, proofs[index], facts) ?? [];
  });
  const yieldsToMain = (version: DeployedVersion): boolean =>
    version.node === context.restored && pinnedOn(version.node) === null && !canTakeData(version, context);
  return versions
    .filter((version) => !yieldsToMain(version))
    .map((version) => withKeptPaths(version, context.rollback));
}

/**
 * Returns whether a node's own version has a place for the data of a restore. It has none if it stops a stack that main
 * starts, or runs without any of the awaited data. The restore then comes with the version of main, and obeys its holds.
 */
export function canTakeData(
  { node: name, proof, isInstall }: { node: string; proof: NonNullable<Marker["proved"]>; isInstall: boolean },
  { state, seen, awaitedData = [] }: Pick<DeployedContext, "state" | "seen" | "awaitedData">,
): boolean {
  const node = seen.get(name)?.node;
  if (node === undefined) return true;

  // Of all declared stacks, only a stopped one is managed and has no removal.
  const staying = proof.resources.filter(({ removal, origin }) => removal === null && origin === "added");
  const started = assignmentsOf(node, state).flatMap(startedServices);
  const stopsStack = started.some(({ id, stack }) => stack !== undefined && staying.some((other) => other.id === id));

  // A rebuilt machine first gets what it has run.
  const lacksData = !isInstall && awaitedData.length > 0 && !proof.resources.some(({ id }) => awaitedData.includes(id));
  return !stopsStack && !lacksData;
}

/** A node keeps a withdrawn parcel. The one before is then not what it runs, and to repair that would be a downgrade. */
function keepsWithdrawn(seen: NodeObservedSummary, line: ReadonlySet<string>, withdrawn: ReadonlySet<string>): boolean {
  const last = lastVerifiedMarker(seen.state?.markers ?? [], line);
  return last !== undefined && withdrawn.has(last.unit) && last.machine_id === seen.machine;
}

function isExempt(cell: BoardCell | undefined): boolean {
  return cell?.state === "claimed" || cell?.state === "not-for-me";
}

/** Returns what a node last verified, on whatever machine. A begun marker of that version may be an unfinished install. */
function lastRunVersion(
  last: Marker | undefined,
  seen: NodeObservedSummary,
  context: DeployedContext,
): DeployedVersion | null {
  const version = verifiedVersion(seen.node.name, last, context);
  if (last === undefined || version === null) return null;

  const isUnfinished = last.result !== "converged" && last.digest === version.proof.digest;
  const isInstall = last.machine_id !== seen.machine || isUnfinished;
  const condition = isInstall ? "missing" : "intact";

  const later = last.result === "converged" ? undefined : context.unverified;
  const ran = later ? { ...version, proof: { ...version.proof, ...later }, surroundings: undefined } : version;
  return { ...ran, node: seen.node.name, isInstall, condition, drift: [], isAdopted: false, adopted: [] };
}

function withKeptPaths(version: DeployedVersion, rollback: RoleRollback | undefined): DeployedVersion {
  if (!rollback?.request.kept.length) return version;
  const isPinned = rollback.pins.get(version.node)?.to.commit === version.proof.commit;
  return isPinned ? { ...version, keptPaths: rollback.request.kept } : version;
}

function waitingVersionOf(
  last: Marker | undefined,
  proof: ProofStatus | undefined,
  facts: TargetFacts,
): DeployedVersion | null {
  const { unit, target, seen, context } = facts;
  if (last === undefined || last.machine_id !== seen.machine) return null;

  const isNewest = last.unit === unit.id && last.proved?.digest === target.digest;
  const waits = !isNewest || proof?.kind === "secret-changed" || hasOtherRules(context.state, last.proved);
  return waits ? ownVersionOf(last, facts) : null;
}

interface TargetFacts {
  readonly unit: Unit;
  readonly target: UnitTarget;
  readonly seen: NodeObservedSummary;
  /** The unit and the units that it replaces. */
  readonly line: ReadonlySet<string>;
  readonly context: DeployedContext;
}

function lastVerifiedMarker(markers: readonly Marker[], line: ReadonlySet<string>): Marker | undefined {
  const verifiedAt = ({ proved }: Marker): number => Date.parse(proved?.at ?? "");
  return markers
    .filter(({ unit, proved, result }) => line.has(unit) && proved !== null && result !== "released")
    .sort((a, b) => verifiedAt(a) - verifiedAt(b))
    .at(-1);
}

/** An unmerged version has no commit, so nothing can be compared with it. */
function verifiedVersion(
  node: string,
  marker: Marker | undefined,
  { rollback }: DeployedContext,
): VerifiedVersion | null {
  const proof = marker?.proved ?? null;
  if (marker === undefined || proof === null || proof.commit === null) return null;
  const surroundings = rollback && surroundingsOf(proof, rollback.history);
  return { unit: marker.unit, proof: { ...proof, commit: proof.commit }, verifiedOn: node, surroundings };
}

function ownVersionOf(marker: Marker, facts: TargetFacts): DeployedVersion | null {
  const { node, report } = facts.seen;
  const version = verifiedVersion(node.name, marker, facts.context);
  // Until the node is read at its new address, it may be another machine.
  const isSameMachine = marker.visited_as === null && [marker.address, report?.address].includes(addressOf(node));
  if (version === null || !isSameMachine) return null;

  const drift = (driftFromProof(marker, report) ?? []).filter(
    (item) => facts.context.ignores(node.name, item) === undefined,
  );

  const isRepair = (entry: Marker): boolean => entry === marker && entry.digest === version.proof.digest;
  const condition = unfinishedCondition(isRepair, facts) ?? (drift.length > 0 ? "drifted" : "intact");
  const adopted = drift.filter((item) => isAdoptedBy(facts.context.state, node, item)).map((item) => item.resource.id);
  const isAdopted = condition === "drifted" && adoptsAllDrift(facts.context.state, node, drift);
  const own = { ...version, node: node.name, isInstall: false, condition, drift, isAdopted, adopted };
  return drift.length === 0 ? own : { ...own, ignored: listIgnoredResources(own, report, facts.context.ignores) };
}

/** Returns the stage's version if the machine is new, or if installing that version on it has not finished. */
function stageInstallOf(
  last: Marker | undefined,
  stages: StageVersions<VerifiedVersion>,
  facts: TargetFacts,
): DeployedVersion | null {
  const { unit: waiting, target, seen } = facts;
  const isNewMachine = last === undefined || last.machine_id !== seen.machine;

  // The targets of a parcel are fixed, so a new node never gets an earlier one.
  const isTarget =
    target.action === "converge" && (!isParcel(waiting) || waiting.kind === "upgrade" || last !== undefined);
  const mayNeedInstall = isTarget && (isNewMachine || last.result !== "converged");
  if (!mayNeedInstall) return null;

  const version = stages.of(target, last);
  if (version === null || !(isNewMachine || wasInstallBegun(version, facts))) return null;
  if (waiting.kind === "upgrade" && !mayInstallUpgrade(version.unit, last?.unit, facts.context)) return null;

  const isRepair = ({ unit }: Marker): boolean => unit === version.unit && wasInstallBegun(version, facts);
  const condition = unfinishedCondition(isRepair, facts) ?? "missing";

  const { unit, proof, verifiedOn, surroundings } = version;
  return {
    unit,
    proof,
    verifiedOn,
    surroundings,
    node: facts.target.node,
    isInstall: true,
    condition,
    drift: [],
    isAdopted: false,
    adopted: [],
  };
}

/** Returns whether the node's unfinished marker belongs to an attempt at this version, according to its log. */
function wasInstallBegun({ unit, proof }: VerifiedVersion, { target, seen, context }: TargetFacts): boolean {
  const marker = seen.state?.markers.find((candidate) => candidate.unit === unit);
  const events = context.observedState.rollouts.get(rolloutId(unit, proof.unit_digest)) ?? [];
  if (marker === undefined || marker.result === "converged" || marker.digest === target.digest) return false;

  const isStart = events.some(
    (event) => event.event === "node-started" && event.node === target.node && event.run_id === marker.run_id,
  );
  return isStart && marker.digest !== marker.proved?.digest && foldRollout(events)?.commit === proof.commit;
}

/** Describes what an unfinished visit has left on the machine, or returns null if there is nothing. */
function unfinishedCondition(
  isRepair: (marker: Marker) => boolean,
  { seen, line, context }: TargetFacts,
): DeployedVersion["condition"] | null {
  const unfinished = (seen.state?.markers ?? [])
    .filter(({ unit, result }) => line.has(unit) && (result === "begun" || result === "differs"))
    .filter(({ machine_id }) => machine_id === null || machine_id === seen.machine);
  const hasLeftChanges = (marker: Marker): boolean =>
    !isRepair(marker) && !isBackAtVerified(seen.node.name, marker, context.observedState);
  if (unfinished.some(hasLeftChanges)) return "partial";

  const repair = unfinished.find(isRepair);
  if (repair === undefined) return null;
  return repair.result === "begun" ? "interrupted" : "failed";
}
