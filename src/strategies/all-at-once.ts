import { holdIfOverThreshold, orderCandidates } from "./batches.ts";
import type { Strategy } from "./contract.ts";
import { candidateNames } from "./reachability.ts";

/** The `all_at_once` strategy changes all nodes in one wave, for deadlines that several waves would miss. */
export const allAtOnce: Strategy = {
  name: "all_at_once",
  summary: "one wave, for deadlines; with `force_continue` no failure keeps others back",
  byShare: true,
  waves: ({ candidates }) => ({
    waves: [candidateNames(orderCandidates(candidates))],
    reasons: {
      canary: "none, all nodes at once",
      second_canary: { missing: false, why: "" },
      warnings: ["all nodes change at the same time, without a canary"],
    },
  }),
  holds: (failed, proved, policy) =>
    policy.batch?.force === true ? null : holdIfOverThreshold(failed, proved, policy),
};
