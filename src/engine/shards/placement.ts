import { sha256Hex } from "../../kit/digest.ts";
import type { UnitTarget } from "../../units/contract.ts";

/** The maximum number of jobs that GitHub starts for one matrix. */
const MAX_SHARDS = 256;

/**
 * Splits a wave into independent shards by a hash of the node name, so that assignments are stable as nodes come and
 * go. If the change interrupts services, at most a quarter of a class may change at once, and a class too small to
 * split under that limit stays in one shard. `parallel` is the total concurrency of all shards.
 */
export function partitionIntoShards(
  targets: readonly UnitTarget[],
  { size, parallel, interrupts }: { readonly size: number; readonly parallel: number; readonly interrupts: boolean },
): readonly (readonly UnitTarget[])[] {
  const count = Math.min(Math.ceil(targets.length / size), parallel, MAX_SHARDS);
  const byClass = [...Map.groupBy(targets, (target) => target.class)].flatMap(([ofClass, members]) => {
    const parts = Map.groupBy(members, ({ node }) => placeOf(node, count));
    const together = [...parts.values()].reduce((sum, part) => sum + atOnce(part), 0);
    const isKept = !interrupts || together <= atOnce(members);
    return isKept ? [...parts] : [[placeOf(ofClass, count), members] as const];
  });
  const shards = Map.groupBy(byClass, ([place]) => place);
  return [...shards].sort(([a], [b]) => a - b).map(([, parts]) => parts.flatMap(([, members]) => members));
}

function placeOf(word: string, count: number): number {
  return Math.floor((Number.parseInt(sha256Hex(word).slice(0, 8), 16) / 2 ** 32) * count);
}

function atOnce({ length }: readonly UnitTarget[]): number {
  return Math.max(1, Math.floor(length / 4));
}
