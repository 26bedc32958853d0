import { shortTimestamp } from "../../kit/format-timestamp.ts";
import type { Board } from "../../model/document/board.ts";
import { formatAdvice } from "../../model/next-step.ts";
import { describeFreeze } from "../../observed/freeze.ts";
import type { Paint } from "../../output/text/colour.ts";
import { PLAIN } from "../../output/text/colour.ts";
import { alignColumns } from "../../output/text/columns.ts";
import { nextLines } from "../../output/text/next-steps.ts";
import { escapeUnprintable } from "../../output/text/printable.ts";
import { clipToWidth } from "../../output/text/wrap.ts";
import {
  type BoardBlock,
  type BoardRow,
  boardBlock,
  boardSummary,
  describeUnreachable,
  unlistedUnreachableNodes,
} from "./board-view.ts";
import { upgradeLines } from "./upgrade-lines.ts";

/** Renders the board for the terminal: each unit's states, then a summary line with the exit code. */
export function renderBoard(board: Board, exit: number, paint: Paint): string {
  const blocks = board.units.map((unit) => boardBlock(unit, false));
  const enforced = blocks.filter(({ unit }) => unit.enforced);
  const observed = blocks.filter(({ unit }) => !unit.enforced);
  const summary = boardSummary(board);
  const upgrades = upgradeLines(board);

  return [
    top(board, paint),
    ...boardWarningLines(board, paint),
    ...blocksText(enforced, paint),
    ...(upgrades.length === 0 ? [] : ["", ...upgrades]),
    ...(observed.length === 0 ? [] : ["", paint.dim("Only observed, never changed, not counted:")]),
    ...blocksText(observed, paint),
    ...unreachableLines(board, paint),
    "",
    `${exit === 0 ? paint.green(summary) : paint.yellow(summary)}  ${paint.dim(`exit ${exit}`)}`,
    "",
  ].join("\n");
}

/** Lists unreachable nodes, whose units still count as applied based on the last check. */
export function unreachableLines(board: Board, paint: Paint): readonly string[] {
  const unreachable = unlistedUnreachableNodes(board);
  if (unreachable.length === 0) return [];

  const shown = unreachable.slice(0, MAX_UNREACHABLE);
  const rows = shown.map((entry) => [
    entry.node,
    escapeUnprintable(describeUnreachable(entry, false)),
    nextLines(entry.advice, paint).map(paint.cyan).join(""),
  ]);

  const more = unreachable.length - shown.length;
  return [
    "",
    paint.yellow("Nodes without a current answer (still counted as applied):"),
    ...alignColumns(rows, "  "),
    ...(more > 0 ? [`  and ${more} more: rollcall board --json`] : []),
  ];
}

const MAX_UNREACHABLE = 20;

function top({ generation, desired, at: then, observed }: Board, paint: Paint): string {
  const at = desired.commit === null ? "" : ` at ${desired.commit.slice(0, 7)}`;
  const seen =
    observed.commit === null
      ? "nothing is recorded yet"
      : `observed state ${observed.commit.slice(0, 7)}${observed.unsigned ? ", unsigned" : ""}`;
  const isWorthShowing = paint.isVerbose || observed.commit === null || observed.unsigned;

  const read =
    observed.read_at === null ? "no node has answered yet" : `last answer ${shortTimestamp(observed.read_at)}`;
  const when = then === null ? read : `as it was known at ${shortTimestamp(then)}; when nodes answered is not kept`;
  return [`generation ${generation}${at}`, ...(isWorthShowing ? [seen] : []), when].join(" · ");
}

export function boardWarningLines({ freeze, desired, damaged }: Board, paint: Paint): readonly string[] {
  return [
    ...(freeze === undefined ? [] : [paint.yellow(escapeUnprintable(describeFreeze(freeze)))]),
    ...boardSourceWarnings(desired).map((line) => paint.yellow(line)),
    ...damagedLines(damaged).map((line) => paint.red(escapeUnprintable(line))),
  ];
}

/**
 * Returns warnings about the board's source: an unreviewed working tree, a refused main, or local changes that are not
 * shown.
 */
export function boardSourceWarnings({ source, branch, unmerged, refused }: Board["desired"]): readonly string[] {
  if (source === "working-tree") return ["no main branch found: showing the unreviewed working tree"];

  const name = escapeUnprintable(branch ?? "main");
  return [
    ...(refused === undefined
      ? []
      : [
          `no run applies ${name}: ${escapeUnprintable(refused.message)}. ${escapeUnprintable(formatAdvice(refused.hint))}`,
        ]),
    ...(unmerged ? [`local changes that are not on ${name} are not shown`] : []),
  ];
}

const MAX_DAMAGED = 5;

function damagedLines(damaged: Board["damaged"]): readonly string[] {
  const lines = damaged
    .slice(0, MAX_DAMAGED)
    .map(({ path, message }) => `ignored in the observed state: ${path}: ${message}`);
  const left = damaged.length - lines.length;
  return left > 0 ? [...lines, `and ${left} more: rollcall board --json`] : lines;
}

/** Renders the units, aligning all headings with each other and the rows within each unit. */
function blocksText(blocks: readonly BoardBlock[], paint: Paint): readonly string[] {
  const headings = alignColumns(
    blocks.map((block) => [
      block.name,
      clipToWidth(escapeUnprintable(block.unit.title), TITLE),
      block.targets,
      escapeUnprintable(block.standing),
    ]),
  );
  return blocks.flatMap((block, index) => {
    const heading = headings[index] ?? block.name;
    const colour = block.unit.behind && block.unit.enforced ? paint.yellow : paint.bold;
    return ["", colour(block.name) + heading.slice(block.name.length), ...rowLines(block, paint)];
  });
}

function rowLines(block: BoardBlock, paint: Paint): readonly string[] {
  // Empty rows are hidden for units that are fully applied or observe-only.
  const rows = block.unit.behind && block.unit.enforced ? block.rows : block.rows.filter(({ count }) => count > 0);
  const lines = alignColumns(rows.flatMap(cells), "  ");
  const colours = rows.flatMap((row) => cells(row).map((_, index) => (index === 0 ? colourOf(row, paint) : same)));
  const loud = block.loud.map(({ label, isQuiet, text }) => {
    const colour = label === "OVERRIDE" ? paint.red : isQuiet ? paint.dim : paint.yellow;
    return `  ${colour(label.padEnd(LABEL))}  ${escapeUnprintable(text)}`;
  });

  const next = nextLines(block.next, paint).map((line) => `  ${paint.cyan(line)}`);
  return [...lines.map((line, index) => paintLine(line, colours[index] ?? same, paint)), ...loud, ...next];
}

/** The width of the column with the states. */
const LABEL = 10;
/** The number of nodes above which a line also shows their count. */
const FEW = 4;

function cells({ label, count, lines }: BoardRow): readonly (readonly string[])[] {
  const [first, ...more] = lines.map(({ names, nodes, what, advice }) => [
    escapeUnprintable(nodes > FEW && label !== "applied" ? `${nodes} nodes: ${names}` : names),
    escapeUnprintable(what),
    nextLines(advice, PLAIN).join(""),
  ]);
  const begin = [label.padEnd(LABEL), String(count).padStart(5)];
  return [[...begin, ...(first ?? [])], ...more.map((cell) => ["", "", ...cell])];
}

/** Colours a line after alignment, because escape codes would distort the column widths. */
function paintLine(line: string, colour: (text: string) => string, paint: Paint): string {
  const label = line.slice(0, 2 + LABEL);
  const rest = line.slice(2 + LABEL);
  const arrow = rest.lastIndexOf("next: ");
  const way = arrow === -1 ? rest : rest.slice(0, arrow) + paint.cyan(rest.slice(arrow));
  return (label.trim() === "" ? label : colour(label)) + way;
}

function colourOf({ label, count }: BoardRow, paint: Paint): (text: string) => string {
  if (count === 0) return paint.dim;
  if (label === "applied") return paint.green;
  return label === "declined" ? same : paint.yellow;
}

const same = (text: string): string => text;

/** The maximum length of a unit's title on the board. */
const TITLE = 50;
