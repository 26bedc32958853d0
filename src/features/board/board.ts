import type { Board } from "../../model/document/board.ts";
import { type CommandResult, EXIT, refused } from "../../output/result.ts";
import { boardExitCode } from "../../plan/fleet/board.ts";
import { unknownUnitRefusal } from "../../workspace/unknown-unit.ts";
import { boardJson } from "./board-json.ts";
import { boardMarkdown } from "./board-markdown.ts";
import { renderBriefBoard } from "./brief-board.ts";
import { renderBoardPage } from "./page/page.ts";
import { pageView } from "./page/page-view.ts";
import { type BoardPorts, readBoard } from "./read-board.ts";
import { renderBoard } from "./render-board.ts";

export interface BoardOptions {
  /** The only unit to show, or null for all units. */
  readonly unit: string | null;
  /** True to print the board as Markdown, as used in job summaries and on the observed branch. */
  readonly markdown: boolean;
  /**
   * Where to send the HTML board: "text" prints it instead of the normal output, a function saves it, and null skips
   * it.
   */
  readonly page: "text" | ((page: string) => Promise<void>) | null;
}

/**
 * Runs `board`, which shows each unit's status from main and the observed state without contacting nodes. It exits with
 * 1 unless everything is applied, and with 4 if a node has been unreachable for too long.
 */
export async function runBoard(ports: BoardPorts, options: BoardOptions): Promise<CommandResult> {
  const read = await readBoard(ports);
  if ("exitCode" in read) return read;

  const whole = read.readFullBoard();
  const board = options.unit === null ? whole : ofUnit(whole, options.unit);
  if (board.units.length === 0 && options.unit !== null) {
    const known = whole.units.map(({ unit }) => unit);
    return refused(unknownUnitRefusal(options.unit, known), EXIT.usage);
  }

  const exitCode = boardExitCode(board);
  const { page: place } = options;
  const html =
    place === null
      ? ""
      : renderBoardPage(pageView(read.state, read.observedState, board, ports.clock.now(), read.readUpdates()));
  if (typeof place === "function") await place(html);

  return {
    exitCode,
    document: boardJson(board),
    text: (paint) => {
      if (place === "text") return html;
      if (options.markdown) return boardMarkdown(board);

      // A past board has no images, and ages would mislead there.
      const isBrief = paint.isBrief && board.at === null;
      return isBrief
        ? renderBriefBoard(board, exitCode, ports.clock.now(), paint)
        : renderBoard(board, exitCode, paint);
    },
  };
}

/** Filters the board to one unit, dropping unreachable nodes that the unit does not target. */
function ofUnit(board: Board, name: string): Board {
  const units = board.units.filter(({ unit }) => unit === name);
  const nodes = new Set(units.flatMap(({ applied, pending }) => [...applied, ...pending.map(({ node }) => node)]));
  const unreachable = board.silent.filter(({ node, behind }) => [node, ...behind].some((name) => nodes.has(name)));
  return { ...board, units, silent: unreachable };
}
