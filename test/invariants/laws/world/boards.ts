import type { MemoryBranch } from "../../../../src/adapters/memory/observed/memory-refs.ts";
import type { Board } from "../../../../src/model/document/board.ts";
import { boardOf } from "../../../../src/plan/fleet/board.ts";
import type { World } from "./world.ts";

/** Caches the last board for each observed branch, because a simulated fleet and its clones request it repeatedly. */
const BOARDS = new WeakMap<MemoryBranch, { readonly of: readonly unknown[]; readonly board: Board }>();

/** Returns the current board. */
export function boardIn(world: World): Board {
  const { declared, nowMs, refs } = world;
  const of = [declared, nowMs, refs.live];
  const known = BOARDS.get(refs.observed);
  if (known?.of.every((one, index) => one === of[index])) return known.board;
  const desired = { source: "main" as const, branch: "main", commit: null, unmerged: false };
  const board = boardOf(world.state, world.observedState, new Date(nowMs), desired);
  BOARDS.set(refs.observed, { of, board });
  return board;
}
