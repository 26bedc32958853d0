import type { NodeWork } from "../../../../src/engine/node/node-work.ts";
import { observeFleet } from "../../../../src/engine/node/observe-fleet.ts";
import { driftReport } from "../../../../src/engine/node/observe-node.ts";
import type { RunContext } from "../../../../src/engine/node/run-context.ts";
import type { CheckResult } from "../../../../src/engine/run/check.ts";
import { convergeNode } from "../../../../src/engine/visit/converge-node.ts";
import { inParallel } from "../../../../src/kit/in-parallel.ts";

/** Reads, changes and rereads each node for all its roles at once, without waves or observed state. */
export async function applyWorks(works: readonly NodeWork[], run: RunContext): Promise<CheckResult> {
  const observations = await observeFleet(works, run);
  const applied = await inParallel(observations, run.parallel, async (observation) => {
    if (observation.kind === "left") return { outcome: observation.outcome, reports: [] };
    const before = driftReport(observation.observed, run, { dryRun: false, stage: "before" });
    const { outcome, after } = await convergeNode(observation.observed, run);
    const last = after === null ? [] : [driftReport(after, run, { dryRun: false, stage: "after" })];
    return { outcome, reports: [before, ...last] };
  });
  return { reports: applied.flatMap(({ reports }) => reports), outcomes: applied.map(({ outcome }) => outcome) };
}
