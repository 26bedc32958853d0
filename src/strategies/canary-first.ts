import { abbreviateList } from "../kit/text.ts";
import { batchesOf, DEFAULT_BATCH_POLICY, holdIfOverThreshold, orderCandidates } from "./batches.ts";
import type { Strategy } from "./contract.ts";
import { candidateNames } from "./reachability.ts";

/** The `canary` strategy changes a few nodes, watches them twice as long, and then continues in batches. */
export const canaryFirst: Strategy = {
  name: "canary",
  summary: "`canary_size` nodes, watched twice as long, then `batch_size` nodes at a time",
  byShare: true,
  waves: ({ candidates, proved, policy: { batch = DEFAULT_BATCH_POLICY } }) => {
    const missing = Math.max(0, batch.canaries - proved.length);
    const first = orderCandidates(candidates, batch.seed).slice(0, missing);
    const rest = orderCandidates(candidates.filter((candidate) => !first.includes(candidate)));
    const known = `already applied on ${abbreviateList(proved.map(({ node }) => node))}`;

    return {
      waves: [...(first.length === 0 ? [] : [candidateNames(first)]), ...batchesOf(rest, batch.size)],
      reasons: {
        canary:
          first.length === 0
            ? `none needed, ${known}`
            : `${abbreviateList(candidateNames(first))}: drawn by the parcel's digest`,
        second_canary: { missing: false, why: "" },
        warnings: [],
      },
    };
  },
  holds: (failed, proved, policy) => {
    const { canaries } = policy.batch ?? DEFAULT_BATCH_POLICY;
    if (failed.length > 0 && proved.length < canaries) return "unproved";
    return holdIfOverThreshold(failed, proved, policy);
  },
};
