import type { Board } from "../../model/document/board.ts";
import { boardExit } from "../../plan/fleet/board.ts";
import { renderBoard } from "../../render/board/board.ts";
import { boardMarkdown } from "../../render/board/board-markdown.ts";
import { page } from "../../render/page/page.ts";
import { pageView } from "../../render/page/page-view.ts";
import { type CommandResult, EXIT, refused } from "../result.ts";
import { unknownUnit } from "../rollout/rollout-view.ts";
import { type BoardPorts, readBoard } from "./read-board.ts";

export interface BoardOptions {
  /** Only this unit; null: all. */
  readonly unit: string | null;
  /** The text is the page that is committed and shown in summaries of jobs. */
  readonly markdown: boolean;
  /** Where the board goes as an HTML page: the text is the page, or the page is kept and the text is as ever. null: nowhere. */
  readonly page: "text" | ((page: string) => Promise<void>) | null;
}

/**
 * `board`: the four states per unit, of what main asks for (DESIGN §5). Reads the repository and the record, no node. 0 all
 * applied · 1 pending or claimed, or nothing is applied at all · 4 all applied, some node silent for too long.
 */
export async function runBoard(ports: BoardPorts, options: BoardOptions): Promise<CommandResult> {
  const read = await readBoard(ports);
  if ("exitCode" in read) return read;
  const whole = read.board;
  const board = options.unit === null ? whole : ofUnit(whole, options.unit);
  if (board.units.length === 0 && options.unit !== null) {
    const known = whole.units.map(({ unit }) => unit);
    return refused(unknownUnit(options.unit, known), EXIT.usage);
  }
  const exitCode = boardExit(board);
  const { page: place } = options;
  const html = place === null ? "" : page(pageView(read.state, read.observedState, board, ports.clock.now()));
  if (typeof place === "function") await place(html);
  return {
    exitCode,
    document: board,
    text: (paint) => {
      if (place === "text") return html;
      return options.markdown ? boardMarkdown(board) : renderBoard(board, exitCode, paint);
    },
  };
}

/** Silence on nodes that it is not asked of says nothing of it. */
function ofUnit(board: Board, name: string): Board {
  const units = board.units.filter(({ unit }) => unit === name);
  const nodes = new Set(units.flatMap(({ applied, pending }) => [...applied, ...pending.map(({ node }) => node)]));
  const unreachable = board.silent.filter(({ node, behind }) => [node, ...behind].some((one) => nodes.has(one)));
  return { ...board, units, silent: unreachable };
}
