import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { withHistory } from "../../../../src/engine/releases/with-history.ts";
import { boardJson } from "../../../../src/features/board/board-json.ts";
import type { Board, BoardDocument } from "../../../../src/model/document/board.ts";
import { boardOf } from "../../../../src/plan/fleet/board.ts";
import { rollbacksByUnit } from "../../../../src/plan/rollback/rollback-log.ts";
import { haveSameRules } from "../../../../src/plan/waves/role-versions.ts";
import type { MemoryBranch } from "../../../../src/simulation/adapters/observed/memory-refs.ts";
import { createAncestorReader } from "../../../../src/workspace/earlier-commits.ts";
import { filesOf } from "./declared.ts";
import { checkoutOf, commitOf } from "./repository.ts";
import type { World } from "./world.ts";

/** The board as renderers get it, and as `--json` prints it. */
interface Boards {
  readonly board: Board;
  readonly document: BoardDocument;
}

/** Caches the last board for each observed branch, because a simulated fleet and its clones request it repeatedly. */
const BOARDS = new WeakMap<MemoryBranch, { readonly of: readonly unknown[]; readonly boards: Boards }>();

const MAIN = { source: "main" as const, branch: "main", commit: null, unmerged: false };

/** Returns the board as the command prints it. Only earlier commits show that a merge has corrected a rolled-back role. */
export async function printedBoard(world: World): Promise<BoardDocument> {
  const { history, declared, observedState } = world;
  if (rollbacksByUnit(observedState).size === 0) return world.board;
  const [now, main] = [new Date(world.nowMs), { commit: commitOf(history.length - 1), files: filesOf(declared) }];
  const commits = createAncestorReader(checkoutOf(history), main, null, now);
  return boardJson(boardOf(await withHistory(world.state, observedState, commits), observedState, now, MAIN));
}

/** Returns the current board, in which a rollback holds until a run has recorded its end. */
export function boardsIn(world: World): Boards {
  const { declared, nowMs, refs } = world;
  const of = [declared, nowMs, refs.live];
  const known = BOARDS.get(refs.observed);
  if (known?.of.every((one, index) => one === of[index])) return known.boards;
  const board = boardOf(withEarlierRoles(world), world.observedState, new Date(nowMs), MAIN);
  const boards = { board, document: boardJson(board) };
  BOARDS.set(refs.observed, { of, boards });
  return boards;
}

/** The commands read these roles from git, which takes a promise. Here every version in the history is simply added. */
function withEarlierRoles({ state, history, declared }: World) {
  if (!declared.options.some((option) => option === "drained" || option === "balanced")) return state;
  const roles = history.flatMap((one) => [...loadDesired(filesOf(one)).state.roles.values()]);
  const earlier = roles.filter((role) => !haveSameRules(role, state.roles.get(role.name)));
  return earlier.length === 0 ? state : { ...state, earlierRoles: new Map(earlier.map((role) => [role.digest, role])) };
}
