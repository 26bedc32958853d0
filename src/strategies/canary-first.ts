import { abbreviateList } from "../kit/text.ts";
import { batchesOf, inOrder, ONE_BY_ONE, overThreshold } from "./batches.ts";
import type { Strategy } from "./contract.ts";
import { names } from "./reachability.ts";

/** The `canary` strategy changes a few nodes, watches them twice as long, and then continues in batches. */
export const canaryFirst: Strategy = {
  name: "canary",
  summary: "`canary_size` nodes, watched twice as long, then `batch_size` nodes at a time",
  byShare: true,
  waves: ({ candidates, proved, policy: { batch = ONE_BY_ONE } }) => {
    const missing = Math.max(0, batch.canaries - proved.length);
    const first = inOrder(candidates, batch.seed).slice(0, missing);
    const rest = inOrder(candidates.filter((one) => !first.includes(one)));
    const known = `already applied on ${abbreviateList(proved.map(({ node }) => node))}`;
    return {
      waves: [...(first.length === 0 ? [] : [names(first)]), ...batchesOf(rest, batch.size)],
      reasons: {
        canary:
          first.length === 0
            ? `none needed, ${known}`
            : `${abbreviateList(names(first))}: drawn by the parcel's digest`,
        second_canary: { missing: false, why: "" },
        warnings: [],
      },
    };
  },
  holds: (failed, proved, policy) => {
    const { canaries } = policy.batch ?? ONE_BY_ONE;
    if (failed.length > 0 && proved.length < canaries) return "unproved";
    return overThreshold(failed, proved, policy);
  },
};
