import type { NodeTarget } from "../../model/node/node.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeQueries } from "../../model/node/node-query.ts";
import type { Observation } from "../../ports/transport.ts";
import { isAtWork } from "../../resources/data/awaited-data.ts";
import { dataStatusOf } from "../../resources/data/node-records.ts";
import { dataOf } from "../../units/node-data.ts";
import type { NodeWork } from "./node-work.ts";
import type { RunContext } from "./run-context.ts";

/** A rollback that cannot start, as on a full disk, stays due for ever. */
const MAX_ROLLBACK_WAIT_MS = 900_000;

/** Returns whether a restore or a closed release is still running on a node, or is being undone there. */
export function isWorkingOnData({ everyRole, markers = [] }: NodeWork, facts: NodeFacts): boolean {
  return dataOf(everyRole).some(({ role, set }) => {
    if (!isAtWork(role.unit, facts)) return false;

    const { request, stopped } = dataStatusOf(set.name, facts);
    const isReleasing =
      set.returnsWithRelease === true && markers.some(({ unit, result }) => unit === role.unit && result === "begun");
    return request !== undefined || stopped !== undefined || isReleasing;
  });
}

/**
 * Reads a node. If `isWorking` finds the work of an earlier run there, a run that may change the node first lets that end,
 * because half of it looks like a failure. The reading shows the work if it outlasts the wait.
 */
export async function observeAfterWork(
  target: NodeTarget,
  queries: NodeQueries,
  isWorking: (facts: NodeFacts) => boolean,
  run: RunContext,
): Promise<Observation> {
  const first = await run.transport.observe(target, queries);
  if (first.kind === "failure" || run.lock === undefined) return first;
  if (first.facts.fence?.runId === run.runId || !isWorking(first.facts)) return first;

  run.progress.event({ kind: "transferring", node: target.name, what: "waiting for the work of an earlier run" });
  const withinMs = Math.min(target.visitTimeoutMs, first.facts.busy ? Infinity : MAX_ROLLBACK_WAIT_MS);
  const later = await run.transport.observe(target, queries, { until: "idle", withinMs });
  return later.kind === "failure" && later.outcome === "timed-out" ? run.transport.observe(target, queries) : later;
}
