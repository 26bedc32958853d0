import { sha256Hex } from "../kit/digest.ts";
import type { BatchPolicy, HoldReason, NodeTraits, WaveCandidate, WavePolicy } from "./contract.ts";
import { unreachableRank } from "./reachability.ts";

/** The default batch settings of the `rolling`, `canary` and `all_at_once` strategies: one node at a time. */
export const DEFAULT_BATCH_POLICY: BatchPolicy = { size: 1, canaries: 1, seed: "", force: false, approval: false };

/**
 * Orders the available candidates: nodes with an unfinished change first, then those likely to answer, and those that
 * failed before last. Ties are broken by a seeded hash, or by name.
 */
export function orderCandidates(candidates: readonly WaveCandidate[], seed?: string): readonly WaveCandidate[] {
  const lots = new Map(candidates.map(({ node }) => [node, seed === undefined ? node : sha256Hex(`${seed} ${node}`)]));
  const lot = ({ node }: WaveCandidate) => lots.get(node) ?? "";
  return candidates
    .filter(({ unavailable }) => !unavailable)
    .sort(
      (a, b) =>
        Number(b.halfway) - Number(a.halfway) ||
        Number(a.unfit) - Number(b.unfit) ||
        unreachableRank(a) - unreachableRank(b) ||
        (lot(a) < lot(b) ? -1 : 1),
    );
}

export function batchesOf(candidates: readonly WaveCandidate[], size: number): readonly (readonly string[])[] {
  const names = candidates.map(({ node }) => node);
  return Array.from({ length: Math.ceil(names.length / size) }, (_, index) =>
    names.slice(index * size, (index + 1) * size),
  );
}

/** Returns `threshold` if the share of attempted nodes that failed exceeds the failure threshold, or else null. */
export function holdIfOverThreshold(
  failed: readonly NodeTraits[],
  proved: readonly NodeTraits[],
  policy: WavePolicy,
): HoldReason | null {
  return failed.length > policy.failureThreshold * (failed.length + proved.length) ? "threshold" : null;
}
