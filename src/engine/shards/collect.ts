import { abbreviateList } from "../../kit/text.ts";
import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import type { NodeSubmission, ShardSubmission } from "../../model/observed/shard-submission.ts";
import type { FinishedVisit } from "../run/rollout-run.ts";
import type { RunRecorder } from "../run/run-recorder.ts";

/** The assignment of a wave's nodes to shard jobs. */
export interface ShardAssignment {
  readonly run_id: string;
  readonly epoch: number;
  readonly unit: string;
  readonly digest: string;
  /** The node names of each shard. */
  readonly shards: readonly (readonly string[])[];
}

export interface CollectedShardResults {
  readonly visits: readonly FinishedVisit[];
  /** The nodes without a usable result. They stay marked as begun, and the next run reads them. */
  readonly unknown: readonly string[];
  /** One message for each shard whose result was rejected or incomplete. */
  readonly refused: readonly string[];
}

/**
 * Records the results that shard jobs submit (docs/decisions/034). A submission is rejected entirely if it mentions a node
 * outside its shard. `submissions` has one entry per shard, null if missing or unreadable. `epoch` is that of the lock now
 * held.
 */
export function collectShards(
  assignment: ShardAssignment,
  submissions: readonly (ShardSubmission | null)[],
  { recorder, epoch }: { readonly recorder: RunRecorder; readonly epoch: number },
): CollectedShardResults {
  const isNext = epoch === assignment.epoch + 1;
  const visits: FinishedVisit[] = [];
  const unknown: string[] = [];

  const refused: string[] = [];
  for (const [index, nodes] of assignment.shards.entries()) {
    const submission = submissions[index] ?? null;
    const why = isNext ? reasonToReject(submission, nodes, assignment) : "another run had the fleet's lock meanwhile";
    const acceptedSubmissions = submission === null || why !== null ? [] : submission.nodes;
    for (const submission of acceptedSubmissions) {
      replay(submission, assignment, recorder);
      if (submission.outcome !== null)
        visits.push({ unit: assignment.unit, outcome: withRemarks(submission.outcome, submission), reports: [] });
    }

    const known = new Set(acceptedSubmissions.map(({ node }) => node));
    const missing = nodes.filter((node) => !known.has(node));
    unknown.push(...missing);
    if (missing.length > 0) refused.push(`shard ${index + 1}: ${why ?? `its result lacks ${abbreviateList(missing)}`}`);
  }
  return { visits, unknown: unknown.sort(), refused };
}

function withRemarks(outcome: NodeOutcome, { ends }: NodeSubmission): NodeOutcome {
  const remarks = ends.flatMap((end) => (end.event === "remark" ? end.message : []));
  return { ...outcome, message: [outcome.message, ...remarks].filter(Boolean).join("; ") };
}

function reasonToReject(
  submission: ShardSubmission | null,
  nodes: readonly string[],
  assignment: ShardAssignment,
): string | null {
  if (submission === null) return "it left no result that can be read";
  if (submission.run_id !== assignment.run_id || submission.epoch !== assignment.epoch)
    return "its result is of another run";
  if (submission.unit !== assignment.unit || submission.digest !== assignment.digest)
    return "its result is of another unit";
  const own = new Set(nodes);
  const foreign = submission.nodes.filter((node) => !own.delete(node.node) || !isAboutItself(node, assignment));
  if (foreign.length === 0) return null;
  return `its result is about what it was not given: ${abbreviateList(foreign.map(({ node }) => node))}`;
}

function isAboutItself({ node, marker, look, outcome, ends }: NodeSubmission, { unit }: ShardAssignment): boolean {
  const names = [look?.report.node, outcome?.node, ...ends.map((end) => end.node)];
  return names.every((name) => name === undefined || name === node) && (marker === null || marker.unit === unit);
}

function replay(
  { node, marker, look, outcome, ends }: NodeSubmission,
  { unit, digest }: ShardAssignment,
  recorder: RunRecorder,
): void {
  const begun = recorder.markerOn(node, unit);
  if (marker !== null) recorder.mark(node, marker, marker.machine_id);
  else if (begun !== undefined) recorder.mark(node, { ...begun, result: "released" });
  if (look !== null) {
    const unreachable = new Set<string>(look.not_compared);
    recorder.report(node, { report: look.report, isCompared: (unit) => !unreachable.has(unit) });
  }

  if (outcome !== null) recorder.heartbeat(outcome);
  for (const end of ends) recorder.append(unit, digest, end);
  // The shard was interrupted before it read this node.
  if (ends.length === 0) recorder.append(unit, digest, { event: "node-postponed", node });
}
