import { describeSwap, parseSwapResult } from "../../model/data/swap-result.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import { dataStatusOf } from "../../resources/data/node-records.ts";
import { dataOf } from "../../units/node-data.ts";
import type { ObservedNode } from "../node/observe-node.ts";

/**
 * Adds where a rollback has put the data that it replaced, which includes what programs on the host wrote meanwhile.
 * `before` is null if the node has rolled back between two runs.
 */
export function withReplacedFiles(
  outcome: NodeOutcome,
  before: NodeFacts | null,
  after: ObservedNode | null,
): NodeOutcome {
  const hasRolledBack = outcome.outcome === "rolled-back" || outcome.outcome === "failed-rollback";
  if (!hasRolledBack || after === null) return outcome;

  const sentences = dataOf(after.work.roles).flatMap(({ set }) => {
    const status = dataStatusOf(set.name, after.facts);
    const isFromEarlier = before !== null && dataStatusOf(set.name, before).replaced?.[0] === status.replaced?.[0];
    return isFromEarlier ? [] : describeSwap(parseSwapResult(status));
  });
  return { ...outcome, message: [outcome.message, ...sentences].filter(Boolean).join("; ") };
}
