import type { ContentDiff } from "../../model/node/content-diff.ts";
import { type DriftReport, isConverged } from "../../model/node/drift-report.ts";
import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import type { ResourcePreview } from "../../model/node/preview.ts";
import { contentDiffs } from "../node/content-diffs.ts";
import type { NodeWork } from "../node/node-work.ts";
import { observeFleet } from "../node/observe-fleet.ts";
import { driftReport, type ObservedNode } from "../node/observe-node.ts";
import { previewObservedRoles } from "../node/previews.ts";
import type { RunContext } from "../node/run-context.ts";
import { describeNodeWarnings } from "../visit/determine-node-outcome.ts";

export interface CheckResult {
  readonly reports: readonly DriftReport[];
  readonly outcomes: readonly NodeOutcome[];
  /** The diffs of files that differ, in report order. Present only with `--diff`. */
  readonly diffs?: readonly ContentDiff[];
  /** Present only with `--preview`. */
  readonly previews?: readonly ResourcePreview[];
}

/**
 * Reports the drift of nodes without changing them. It takes one round trip per node, plus one if file diffs are
 * requested.
 */
export async function checkNodes(
  works: readonly NodeWork[],
  run: RunContext,
  options: { readonly diff?: boolean; readonly preview?: boolean | undefined } = {},
): Promise<CheckResult> {
  run.progress.event({ kind: "begin", task: "check", nodes: works.map((work) => work.node.name) });
  const reports: DriftReport[] = [];
  const outcomes: NodeOutcome[] = [];
  const observations = await observeFleet(works, run);
  const diffs = options.diff === true ? { diffs: await contentDiffs(observations, run) } : {};
  const previews = options.preview === true ? { previews: await previewObservedRoles(observations, run) } : {};

  for (const observation of observations) {
    if (observation.kind === "left") {
      outcomes.push(observation.outcome);
      continue;
    }
    const outcome = checkOutcome(observation.observed);
    run.progress.event({ kind: "finished", node: outcome.node, outcome: outcome.outcome });
    outcomes.push(outcome);
    reports.push(driftReport(observation.observed, run, { dryRun: true }));
  }
  return { reports, outcomes, ...diffs, ...previews };
}

export function checkOutcome(observed: ObservedNode): NodeOutcome {
  const items = observed.entries.map((entry) => entry.item);
  return {
    node: observed.work.node.name,
    outcome: isConverged(items) ? "converged" : "drift",
    message: [runInProgress(observed), describeNodeWarnings(observed)].filter((part) => part !== "").join("; "),
  };
}

/** Describes another run that is active or was interrupted on the node, since the facts may show a partial change. */
function runInProgress(observed: ObservedNode): string {
  const { busy, lastRun } = observed.facts;
  if (busy) return `run ${lastRun?.runId ?? "of another controller"} is changing this node right now`;
  if (lastRun === null || lastRun.ended) return "";
  const done = lastRun.steps.filter((step) => step.state === "done").length;
  return `run ${lastRun.runId} was interrupted after ${done} finished ${done === 1 ? "step" : "steps"}; run apply again to continue`;
}
