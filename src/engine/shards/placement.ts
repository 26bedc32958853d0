import { sha256Hex } from "../../kit/digest.ts";
import { groupBy } from "../../kit/group-by.ts";
import type { UnitTarget } from "../../units/contract.ts";

/** How many jobs GitHub starts for one matrix. */
const MAX_SHARDS = 256;

/**
 * A wave in parts for processes that know nothing of each other. Each has a range of the hash of names, so that a node stays
 * where it is when others come and go. Where services may be away, a quarter of a class changes at a time (DESIGN §3.4): a class too
 * small to keep to that in several parts stays together. `parallel`: nodes that change at one time in all of them.
 */
export function placed(
  targets: readonly UnitTarget[],
  { size, parallel, interrupts }: { readonly size: number; readonly parallel: number; readonly interrupts: boolean },
): readonly (readonly UnitTarget[])[] {
  const count = Math.min(Math.ceil(targets.length / size), parallel, MAX_SHARDS);
  const byClass = [...groupBy(targets, (target) => target.class)].flatMap(([ofClass, members]) => {
    const parts = groupBy(members, ({ node }) => placeOf(node, count));
    const together = [...parts.values()].reduce((sum, part) => sum + atOnce(part), 0);
    const isKept = !interrupts || together <= atOnce(members);
    return isKept ? [...parts] : [[placeOf(ofClass, count), members] as const];
  });
  const shards = groupBy(byClass, ([place]) => place);
  return [...shards].sort(([a], [b]) => a - b).map(([, parts]) => parts.flatMap(([, members]) => members));
}

function placeOf(word: string, count: number): number {
  return Math.floor((Number.parseInt(sha256Hex(word).slice(0, 8), 16) / 2 ** 32) * count);
}

function atOnce({ length }: readonly UnitTarget[]): number {
  return Math.max(1, Math.floor(length / 4));
}
