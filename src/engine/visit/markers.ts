import type { Node } from "../../desired/desired-state.ts";
import { addressOf } from "../../desired/node-address.ts";
import { plural } from "../../kit/text.ts";
import type { DriftReport } from "../../model/node/drift-report.ts";
import { isConverged } from "../../model/node/drift-report.ts";
import type { UnitRollback } from "../../model/node/node-operation.ts";
import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import type { SavedCopy } from "../../model/node/saved-copy.ts";
import type { Grade, Marker, Proof } from "../../model/observed/marker.ts";
import type { RolloutEventBody, RolloutTarget } from "../../model/observed/rollout-event.ts";
import type { NewReport } from "../../observed/merge-report.ts";
import { ownedResource } from "../../plan/drift/released.ts";
import type { VisitKind } from "../../resources/contract.ts";
import { resourceType } from "../../resources/index.ts";
import type { Unit } from "../../units/contract.ts";
import type { ObservedNode } from "../node/observe-node.ts";
import type { RunContext } from "../node/run-context.ts";

/** What a rollout knows of a target that it visits. */
export interface TargetAttempt {
  /** The commit that is carried out; null: it was never merged. */
  readonly commit: string | null;
  /** The marker as it stands now. */
  readonly marker: Marker | undefined;
  /** As it stood before this visit began. */
  readonly earlier: Marker | undefined;
  /** Further waves wait for what this one proves. */
  readonly othersFollow: boolean;
  /** Its strategy watches it twice as long. */
  readonly isCanary: boolean;
}

export interface VisitResult {
  readonly outcome: NodeOutcome;
  /** null: that of the visit's beginning stands, since no run knows its end. */
  readonly marker: Marker | null;
  /** What the node answered last; null: it did not. */
  readonly newReport: NewReport | null;
  /** As it still lies on the node; left out: there is none. */
  readonly rollback?: UnitRollback | null;
  /** A health check of the unit fails there, so the node proves nothing as a canary. */
  readonly isUnhealthy?: boolean;
  /** What the node copied before it overwrote it. */
  readonly saved?: readonly SavedCopy[];
  /** Full reports of this visit, before and after (host-state §4). */
  readonly drift: readonly DriftReport[];
}

/** A visit as its marker tells of it. */
export interface Visited {
  readonly unit: Unit;
  readonly target: Pick<RolloutTarget, "digest" | "action">;
  readonly node: Node;
  /** null: the node has none. */
  readonly machineId: string | null;
  readonly at: Date;
  readonly run: Pick<RunContext, "runId" | "lock" | "secrets">;
}

/** Before the first step (DESIGN §3.4). What was proved before stays readable in it. */
export function begunMarker(before: Marker | undefined, visited: Visited): Marker {
  const { result, digest, failures = 0 } = before ?? {};
  // Nobody knows how the last visit ended, and the node answers and has to be visited again.
  if (result === "begun") return marker(before, "begun", visited, failures + 1);
  // A retry of the change that failed last is no further failure.
  const isRetry = result === "differs" && digest === visited.target.digest;
  return marker(before, "begun", visited, Math.max(0, failures - Number(isRetry)));
}

/** What the log says beside that marker. */
export function startedEvent(node: string, { address, machine_id: id }: Marker): RolloutEventBody {
  return { event: "node-started", node, address, machine: id?.slice(0, 12) ?? null };
}

/** The visit ended, and the node is not as it was asked to be. `before`: the marker of its beginning. */
export function differingMarker(before: Marker | undefined, visited: Visited): Marker {
  return marker(before, "differs", visited, (before?.failures ?? 0) + 1);
}

function releasedMarker(before: Marker | undefined, visited: Visited): Marker {
  return marker(before, "released", visited, 0);
}

interface Proved {
  readonly grade: Grade;
  readonly commit: string | null;
}

/** The second observation found nothing of the unit that differs (DESIGN §3.2). */
function provedMarker(
  before: Marker | undefined,
  visited: Visited,
  observed: ObservedNode,
  { grade, commit }: Proved,
): Marker {
  const { unit, target, at, run } = visited;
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
    resources: resourcesOf(observed),
  };
  const known = provedBefore(before);
  const proved = known !== null && isSameProof(known, proof) ? known : proof;
  return { ...marker(before, "converged", visited, 0), proved };
}

function marker(before: Marker | undefined, result: Marker["result"], visited: Visited, failures: number): Marker {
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
    ...(before?.drained && { drained: before.drained }),
    failures,
    proved: result === "released" ? (before?.proved ?? null) : provedBefore(before),
  };
}

/** Nothing is there any more of what left. */
function provedBefore(before: Marker | undefined): Proof | null {
  return before === undefined || before.result === "released" ? null : before.proved;
}

/** Until a visit has ended well, what was there before may still be there. */
function requiredBy(before: Marker | undefined, result: Marker["result"], { unit }: Visited): readonly string[] {
  if (result === "released") return [];
  return result === "converged" ? unit.requires : [...new Set([...(before?.requires ?? []), ...unit.requires])];
}

/** What the machine said itself, where a type asks it for words. */
function evidenceOf({ work, facts }: ObservedNode): string {
  const resources = work.roles.flatMap((role) => role.resources);
  const said = resources.flatMap((resource) => resourceType(resource.spec.type).evidence?.(resource, facts) ?? []);
  if (said.length > 0) return said.join("; ");
  return `${plural(resources.length, "resource")} read back`;
}

function resourcesOf({ work, facts }: ObservedNode): Proof["resources"] {
  return work.roles.flatMap((role) =>
    role.resources.flatMap((resource) => {
      const made = ownedResource(resource.shown ?? resource, role);
      if (made === null) return [];
      const { type, id, removal } = made;
      const owned = facts.owned.resources.find((one) => one.role === role.name && one.type === type && one.id === id);
      return [{ type, id, removal, on_release: owned?.on_release ?? null }];
    }),
  );
}

/** When and how it was proved first stays as long as it is the same that is proved. */
function isSameProof(known: Proof, proof: Proof): boolean {
  return known.digest === proof.digest && known.unit_digest === proof.unit_digest && known.spec === proof.spec;
}

/** A visit that came to its end. */
interface Ended {
  readonly unit: Unit;
  readonly target: RolloutTarget;
  readonly attempt: TargetAttempt;
  readonly grade: Grade;
  readonly after: ObservedNode;
  readonly outcome: NodeOutcome;
  readonly run: RunContext;
}

export function markerOf({ unit, target, attempt, grade, after, outcome, run }: Ended): Marker {
  const { marker: before, commit } = attempt;
  const visited: Visited = {
    unit,
    target,
    node: after.work.node,
    run,
    machineId: after.facts.identity.machineId,
    at: after.finishedAt,
  };
  if (outcome.outcome !== "converged") return differingMarker(before, visited);
  if (target.action === "release") return releasedMarker(before, visited);
  return provedMarker(before, visited, after, { grade, commit });
}

/**
 * What a run that was cut off did is a transition too: it had seen a difference before it recorded that it begins (DESIGN §3.3: to
 * tell the two apart after a crash).
 */
export function gradeOf({ entries }: ObservedNode, { digest }: RolloutTarget, { marker }: TargetAttempt): Grade {
  const wasVisited = marker?.digest === digest && (marker.result === "begun" || marker.result === "differs");
  return wasVisited || !isConverged(entries.map(({ item }) => item)) ? "transition" : "already-true";
}

/** Of what happens once, letting go is putting back what was there before. */
export function visitKind(
  { repeats, overwritesEdits = false }: Unit,
  { action }: RolloutTarget,
  isCanary: boolean,
): VisitKind {
  return { undoes: action === "release" && !repeats, isCanary, overwritesEdits };
}
