import { batchesOf, inOrder, ONE_BY_ONE, overThreshold } from "./batches.ts";
import type { Strategy } from "./contract.ts";

/** The `rolling` strategy changes a fixed number of nodes at a time, while failures stay below the threshold. */
export const rolling: Strategy = {
  name: "rolling",
  summary: "`batch_size` nodes at a time; pauses when more than `failure_threshold` of those attempted failed",
  byShare: true,
  waves: ({ candidates, policy: { batch = ONE_BY_ONE } }) => ({
    waves: batchesOf(inOrder(candidates), batch.size),
    reasons: {
      canary: `none, ${batch.size === 1 ? "1 node" : `${batch.size} nodes`} at a time`,
      second_canary: { missing: false, why: "" },
      warnings: [],
    },
  }),
  holds: overThreshold,
};
