import { sha256Hex } from "../kit/digest.ts";
import type { BatchPolicy, Candidate, HoldReason, Kin, WavePolicy } from "./contract.ts";
import { unreachableRank } from "./reachability.ts";

/** What rolling, canary and all_at_once share: batches, and the share that may fail (DESIGN §3.4). */
export const ONE_BY_ONE: BatchPolicy = { size: 1, canaries: 1, seed: "", force: false, approval: false };

/**
 * Who was left halfway comes first, then who is likely to answer; who failed before comes last. Among equals a seed draws the lots, or
 * their names decide.
 */
export function inOrder(candidates: readonly Candidate[], seed?: string): readonly Candidate[] {
  const lots = new Map(candidates.map(({ node }) => [node, seed === undefined ? node : sha256Hex(`${seed} ${node}`)]));
  const lot = ({ node }: Candidate) => lots.get(node) ?? "";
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

export function batchesOf(candidates: readonly Candidate[], size: number): readonly (readonly string[])[] {
  const names = candidates.map(({ node }) => node);
  return Array.from({ length: Math.ceil(names.length / size) }, (_, index) =>
    names.slice(index * size, (index + 1) * size),
  );
}

/** Failed ÷ attempted above the threshold. */
export function overThreshold(failed: readonly Kin[], proved: readonly Kin[], policy: WavePolicy): HoldReason | null {
  return failed.length > policy.failureThreshold * (failed.length + proved.length) ? "threshold" : null;
}
