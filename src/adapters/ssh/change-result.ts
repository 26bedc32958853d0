import { formatCommand } from "../../model/next-step.ts";
import { withCause } from "../../model/node/failure-cause.ts";
import type { NodeFacts, NodeFence, StepResult } from "../../model/node/node-facts.ts";
import type { ChangeRequest } from "../../model/node/node-operation.ts";
import { STATE_DIRECTORY } from "../../model/node/state-directory.ts";
import type { ChangeResult, NodeFailure } from "../../ports/transport.ts";
import type { ChangeVerdict } from "../../shell/change-script.ts";
import type { RunOutcome } from "../../shell/outcome-file.ts";

/**
 * Converts the node's report of a change into a `ChangeResult`. `said` is the end of its stderr, prefixed with ": ", or
 * empty.
 */
export function changeResult(
  verdict: ChangeVerdict | undefined,
  request: ChangeRequest,
  facts: () => NodeFacts,
  stderrSuffix: string,
): ChangeResult {
  switch (verdict?.kind) {
    case "ran":
      if (verdict.outcome.fenced) return fenced(verdict.outcome, request);
      return {
        kind: "changed",
        steps: stepResults(verdict.outcome, request),
        undo: verdict.outcome.undo,
        facts: facts(),
      };
    case "stale":
      return { kind: "stale", by: verdict.by, facts: facts() };
    case "fenced":
      return failure("fenced", `${runName(verdict.by)} claimed this node first; nothing was done`);
    case "busy":
      return failure(
        "busy",
        "an older run is still active on this node and did not stop in time; run apply again later",
      );
    case "missing":
      return failure("unsupported-node", `${verdict.programs} is missing on the node; rollcall needs it`);
    case "unflushed":
      return failure(
        "unknown",
        `the steps ran, but a power cut could still undo them: ${verdict.cause}; check that disk, or raise step_timeout if it is only busy, then run again`,
      );
    case "emptied":
      return failure(
        "failed",
        `package-failed: the node went down during an installation, which left these files empty: ${verdict.cause}; restore them, unless they are meant to be empty, then retry`,
      );
    case "full":
    case "unwritable":
      return stateDirectoryFailure(verdict.kind === "full", stderrSuffix);
    default:
      return failure(
        "unknown",
        `the node did not report the result of the steps; run ${formatCommand("check")}, then apply again`,
      );
  }
}

/** Returns the failure for a node that responded but could not write to its state directory. */
export function stateDirectoryFailure(isFull: boolean, stderrSuffix: string): NodeFailure {
  return isFull
    ? withCause(
        failure("failed", `disk-full: the file system of ${STATE_DIRECTORY} has no room; nothing was changed`),
        { nodeFault: "disk-full" },
      )
    : failure(
        "unsupported-node",
        `${STATE_DIRECTORY} cannot be written${stderrSuffix}; rollcall needs root (become: sudo) and free disk space`,
      );
}

/** Returns a result for every requested step. Steps that the node did not report count as skipped. */
function stepResults(outcome: RunOutcome, request: ChangeRequest): StepResult[] {
  const known = new Map(outcome.steps.map((step) => [step.index, step]));
  return request.steps.map(
    (_step, index) =>
      known.get(index) ?? {
        index,
        state: "skipped",
        code: null,
        detail: "the run was stopped on the node before this step",
      },
  );
}

function fenced(outcome: RunOutcome, request: ChangeRequest): NodeFailure {
  const done = outcome.steps.filter((step) => step.state === "done").length;
  const message = `${runName(outcome.fencedBy)} took over this node after ${done} of ${request.steps.length} steps`;
  return failure("fenced", message);
}

function runName(fence: NodeFence | null): string {
  return fence === null ? "a newer run" : `run ${fence.runId}`;
}

function failure(outcome: NodeFailure["outcome"], message: string): NodeFailure {
  return { kind: "failure", outcome, message };
}
