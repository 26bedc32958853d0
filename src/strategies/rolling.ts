import { batchesOf, DEFAULT_BATCH_POLICY, holdIfOverThreshold, orderCandidates } from "./batches.ts";
import type { Strategy } from "./contract.ts";

/** The `rolling` strategy changes a fixed number of nodes at a time, while failures stay below the threshold. */
export const rolling: Strategy = {
  name: "rolling",
  summary: "`batch_size` nodes at a time; pauses when more than `failure_threshold` of those attempted failed",
  byShare: true,
  waves: ({ candidates, policy: { batch = DEFAULT_BATCH_POLICY } }) => ({
    waves: batchesOf(orderCandidates(candidates), batch.size),
    reasons: {
      canary: `none, ${batch.size === 1 ? "1 node" : `${batch.size} nodes`} at a time`,
      second_canary: { missing: false, why: "" },
      warnings: [],
    },
  }),
  holds: holdIfOverThreshold,
};
