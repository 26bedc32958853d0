import type { Node } from "../../desired/desired-state.ts";
import { addressOf } from "../../desired/node-address.ts";
import { plural } from "../../kit/text.ts";
import type { DriftReport } from "../../model/node/drift-report.ts";
import { isConverged } from "../../model/node/drift-report.ts";
import type { UnitRollback } from "../../model/node/node-operation.ts";
import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import type { RecordCopy } from "../../model/node/release-record.ts";
import type { SavedCopy } from "../../model/node/saved-copy.ts";
import { type Marker, markerSchema, type Proof, type VerificationGrade } from "../../model/observed/marker.ts";
import type { RolloutEventBody, RolloutTarget } from "../../model/observed/rollout-event.ts";
import type { NewReport } from "../../observed/merge-report.ts";
import type { DriftEntry } from "../../plan/drift/drift.ts";
import { noteLostResources } from "../../plan/isolation/lost-resources.ts";
import { isPackagedFile } from "../../plan/leftovers/file-evidence.ts";
import { declaredEntries } from "../../plan/leftovers/recorded-entry.ts";
import { finishRecord } from "../../plan/record/next-record.ts";
import type { VisitOptions } from "../../resources/capabilities/parcel.ts";
import { resourceProvides, resourceType } from "../../resources/index.ts";
import type { Unit } from "../../units/contract.ts";
import { isParcel } from "../../units/unit-predicates.ts";
import type { Isolation } from "../isolation/isolation.ts";
import type { Neighbors } from "../isolation/neighbors.ts";
import type { ObservedNode } from "../node/observe-node.ts";
import type { RunContext } from "../node/run-context.ts";
import type { ApplyCompanion, CompanionRequest, CompanionVisit } from "./companion-visit.ts";
import { describeUnverifiedResources } from "./unverified-resources.ts";

/** The context of one attempt to apply a unit to a node. */
export interface ApplyAttemptContext {
  /** The commit being applied, or null for unmerged changes. */
  readonly commit: string | null;
  /** The unit's current marker on the node. */
  readonly marker: Marker | undefined;
  /** The marker from before this visit began. */
  readonly earlier: Marker | undefined;
  /** The role's record before the visit, with what the visit is going to record. */
  readonly record?: RecordCopy | undefined;
  /** Whether later waves depend on this visit's result. */
  readonly othersFollow: boolean;
  /** Whether the node is a canary, which is watched twice as long. */
  readonly isCanary: boolean;
  /** Whether an operator has accepted that a service of this version listens on nothing. */
  readonly acceptsSilence?: boolean;
  /** Applies another due role of the node if this change breaks a health check. */
  readonly applyCompanion?: ApplyCompanion | undefined;
  /** Lists the roles that could be applied in that way. */
  readonly findCompanions?: (() => readonly CompanionVisit[]) | undefined;
  /** What the first role needs, if this visit is such a companion. */
  readonly asCompanion?: CompanionRequest;
  readonly neighbors?: Neighbors | undefined;
  readonly earlierResults?: VisitOptions["earlierResults"];
}

/** Returns whether an earlier attempt at the same change began, and no run has seen its end. */
export function isResumed({ earlier }: ApplyAttemptContext, { digest }: RolloutTarget): boolean {
  return earlier?.result === "begun" && earlier.digest === digest;
}

export interface VisitResult {
  readonly outcome: NodeOutcome;
  /** The new marker, or null to keep the `begun` marker because the result is unknown. */
  readonly marker: Marker | null;
  /** The node's latest report, or null if it did not answer. */
  readonly newReport: NewReport | null;
  /** The rollback that is still stored on the node, if any. */
  readonly rollback?: UnitRollback | null;
  /** Why that rollback is missing or must not be used, if the visit changed the node. */
  readonly withheld?: string | undefined;
  /** Whether no step ran, or a rollback restored the node, which may still be unhealthy. */
  readonly isRestored?: boolean;
  /** Whether the steps succeeded, and only health checks made the visit fail. */
  readonly isHealthFailure?: boolean;
  /** Whether one of the unit's health checks fails, so that the node does not count as a successful canary. */
  readonly isUnhealthy?: boolean;
  /** The backup copies that the node made of overwritten files. */
  readonly saved?: readonly SavedCopy[];
  /** The undeclared services and containers that ran before the visit, and no longer do. */
  readonly stopped?: readonly string[] | undefined;
  /** A sentence for each service that has lost a port in a successful change. */
  readonly closedPorts?: readonly string[];
  readonly isolation?: Isolation | null;
  /** The full drift reports from before and after the visit. */
  readonly drift: readonly DriftReport[];
}

/** The details of a visit that go into its marker. */
export interface MarkerContext {
  readonly unit: Unit;
  readonly target: Pick<RolloutTarget, "digest" | "action">;
  readonly node: Node;
  /** The node's machine id, or null if it has none. */
  readonly machineId: string | null;
  readonly at: Date;
  readonly run: Pick<RunContext, "runId" | "lock" | "secrets">;
}

/** Builds the marker that is stored before the first step. It keeps the previously verified state. */
export function begunMarker(before: Marker | undefined, visited: MarkerContext): Marker {
  const { result, digest, failures = 0 } = before ?? {};
  // The previous visit never finished although the node is reachable, so it counts as a failure.
  if (result === "begun") return marker(before, "begun", visited, failures + 1);

  // Retrying the change that failed last does not count as another failure.
  const isRetry = result === "differs" && digest === visited.target.digest;
  return marker(before, "begun", visited, Math.max(0, isRetry ? failures - 1 : failures));
}

/** Builds the `node-started` log event that accompanies a `begun` marker. */
export function nodeStartedEvent(node: string, { address, machine_id: id }: Marker): RolloutEventBody {
  return { event: "node-started", node, address, machine: id?.slice(0, 12) ?? null };
}

/** Builds the marker for a visit that ended without converging. `before` is the visit's `begun` marker. */
export function differingMarker(before: Marker | undefined, visited: MarkerContext): Marker {
  return marker(before, "differs", visited, (before?.failures ?? 0) + 1);
}

function releasedMarker(before: Marker | undefined, visited: MarkerContext): Marker {
  return marker(before, "released", visited, 0);
}

interface Proved {
  readonly grade: VerificationGrade;
  readonly commit: string | null;
}

/** Builds the marker for a unit that showed no drift when it was read back. */
function provedMarker(
  before: Marker | undefined,
  visited: MarkerContext,
  observed: ObservedNode,
  { grade, commit }: Proved,
): Marker {
  const { unit, target, at, run } = visited;
  const unverified = run.secrets.redact(describeUnverifiedResources(observed));
  const proof: Proof = {
    digest: target.digest,
    unit_digest: unit.digest,
    spec: unit.spec,
    version: unit.version,
    at: at.toISOString(),
    run_id: run.runId,
    commit,
    grade,
    evidence: run.secrets.redact(evidenceOf(observed)),
    ...(unverified === "" ? {} : { unverified }),
    ...patchResultOf(observed),
    resources: resourcesOf(observed, before?.proved?.resources ?? []),
  };

  const known = provedBefore(before);
  // The grade of a command parcel says whether its `apply` has ever run here.
  const hasFirstRun = unit.kind === "command" && known?.grade === "already-true" && grade === "transition";
  const proved = known !== null && isSameProof(known, proof) && !hasFirstRun ? known : proof;
  return { ...marker(before, "converged", visited, 0), proved };
}

function marker(
  before: Marker | undefined,
  result: Marker["result"],
  visited: MarkerContext,
  failures: number,
): Marker {
  const { unit, target, node, machineId, at, run } = visited;
  const requires = requiredBy(before, result, visited);
  return {
    unit: unit.id,
    result,
    digest: target.digest,
    address: addressOf(node),
    machine_id: machineId,
    visited_as: null,
    run_id: run.runId,
    at: at.toISOString(),
    ...(requires.length === 0 ? {} : { requires: [...requires] }),
    ...(before?.record && { record: before.record }),
    ...(before?.previous_version && { previous_version: before.previous_version }),
    ...(before?.previous_checksum && { previous_checksum: before.previous_checksum }),
    ...(before?.drained && { drained: before.drained }),
    failures,
    proved: result === "released" ? (before?.proved ?? null) : provedBefore(before),
  };
}

/** Returns the previously verified state, or null if there is none or the unit was released. */
function provedBefore(before: Marker | undefined): Proof | null {
  return before === undefined || before.result === "released" ? null : before.proved;
}

/**
 * Returns the requirements to store in a marker. Until a visit succeeds, those of the previous version are kept too.
 */
function requiredBy(before: Marker | undefined, result: Marker["result"], { unit }: MarkerContext): readonly string[] {
  if (result === "released") return [];
  return result === "converged" ? unit.requires : [...new Set([...(before?.requires ?? []), ...unit.requires])];
}

/** Summarizes the node's evidence for a successful change, or counts the resources if no type supplies evidence. */
function evidenceOf({ work, facts }: ObservedNode): string {
  const resources = work.roles.flatMap((role) => role.resources);
  const evidenceLines = resources.flatMap(
    (resource) => resourceType(resource.spec.type).parcel?.evidence?.(resource, facts) ?? [],
  );
  if (evidenceLines.length > 0) return evidenceLines.join("; ");
  return `${plural(resources.length, "resource")} read back`;
}

function patchResultOf({ work, facts }: ObservedNode): Pick<Proof, "patch"> {
  const [patch] = work.roles.flatMap(({ resources }) =>
    resources.flatMap((resource) => resourceType(resource.spec.type).parcel?.patchResult?.(resource, facts) ?? []),
  );
  return patch === undefined ? {} : { patch };
}

function resourcesOf({ work, facts }: ObservedNode, earlier: Proof["resources"]): Proof["resources"] {
  const packaged = new Set(earlier.filter((resource) => resource.packaged).map(({ removal }) => removal?.path));
  const ownedByKey = Map.groupBy(facts.owned.resources, ({ role, type, id }) => `${role} ${type} ${id}`);
  return work.roles.flatMap((role) =>
    [
      ...declaredEntries({ ...role, resources: role.resources.map((resource) => resource.shown ?? resource) }).values(),
    ].map(({ type, id, removal, access }) => {
      const origin = ownedByKey.get(`${role.name} ${type} ${id}`)?.[0]?.origin ?? "found";
      const isPackaged =
        resourceProvides({ type }, "file") && (packaged.has(removal?.path) || isPackagedFile(removal?.path, facts));
      return { type, id, removal, origin, ...(access && { access }), ...(isPackaged && { packaged: true as const }) };
    }),
  );
}

/** Returns whether two proofs are for the same version. If so, the earlier one is kept with its time and grade. */
function isSameProof(known: Proof, proof: Proof): boolean {
  return (
    known.unverified === proof.unverified &&
    known.digest === proof.digest &&
    known.unit_digest === proof.unit_digest &&
    known.spec === proof.spec
  );
}

/** The details of a finished visit. */
interface EndedVisit {
  readonly unit: Unit;
  readonly target: RolloutTarget;
  readonly attempt: ApplyAttemptContext;
  readonly grade: VerificationGrade;
  readonly after: ObservedNode;
  readonly outcome: NodeOutcome;
  /** The resources of other units that the visit broke, and that a retry must find repaired. */
  readonly lost: readonly DriftEntry[];
  /** Whether any step was sent. */
  readonly acted: boolean;
  readonly run: RunContext;
}

export function finishedVisitMarker(visit: EndedVisit): Marker {
  const { unit, target, attempt, after, outcome, acted } = visit;
  const finished = markerOfOutcome(visit);
  if (attempt.record === undefined) return finished;

  const failure = acted ? "failed" : "untouched";
  const end = outcome.outcome === "converged" ? "verified" : failure;
  const record = finishRecord(attempt.record, unit.id, end, after.facts);

  // The record does not show what an earlier attempt at a release has removed.
  const isUntouched = end === "untouched" && target.action === "converge";
  return { ...finished, record, ...(isUntouched && { is_untouched: true }) };
}

function markerOfOutcome({ unit, target, attempt, grade, after, outcome, lost, run }: EndedVisit): Marker {
  const { marker: before, commit } = attempt;
  const visited: MarkerContext = {
    unit,
    target,
    node: after.work.node,
    run,
    machineId: after.facts.identity.machineId,
    at: after.finishedAt,
  };

  if (outcome.outcome !== "converged")
    return { ...differingMarker(before, visited), ...noteLostResources(lost, before, target.digest) };
  if (target.action === "release") return releasedMarker(before, visited);
  return provedMarker(before, visited, after, { grade, commit });
}

/**
 * Returns whether a visit changed the node or found it already correct. An earlier attempt at the same version counts
 * as a change, because that attempt saw a difference before it began.
 */
export function verificationGradeOfVisit(
  { entries }: ObservedNode,
  { digest }: RolloutTarget,
  { marker }: ApplyAttemptContext,
): VerificationGrade {
  const wasVisited = marker?.digest === digest && (marker.result === "begun" || marker.result === "differs");
  return wasVisited || !isConverged(entries.map(({ item }) => item)) ? "transition" : "already-true";
}

/** Describes a visit to resource types. Releasing a one-time unit, such as a parcel, means undoing it. */
export function visitKind(unit: Unit, { action }: RolloutTarget, isCanary: boolean): VisitOptions {
  const overwritesEdits = isParcel(unit) && unit.overwritesEdits === true;
  return { undoes: action === "release" && isParcel(unit), isCanary, overwritesEdits };
}

/** Notes the version and the program that an upgrade's first visit has found. */
export function withPreviousVersion(marker: Marker, { unit, target, before }: StartedChange): Marker {
  if (unit.kind !== "upgrade" || target.action === "release") return marker;
  if (marker.previous_version !== undefined || marker.previous_checksum !== undefined) return marker;

  const { from, program } = before.entries.find(({ finding }) => finding.verb === "upgrade")?.finding.params ?? {};
  const version = markerSchema.shape.previous_version.safeParse(from).data;
  const checksum = typeof program === "string" ? before.facts.paths.get(program)?.found?.sha256 : undefined;
  return { ...marker, ...(version && { previous_version: version }), ...(checksum && { previous_checksum: checksum }) };
}

interface StartedChange extends Pick<EndedVisit, "unit" | "target"> {
  readonly before: ObservedNode;
}

/** Returns whether a marker is that of a failed or interrupted attempt at this digest. */
export function isUnfinishedAttempt(marker: Marker | undefined, digest: string): boolean {
  return marker?.digest === digest && marker.result !== "converged";
}
