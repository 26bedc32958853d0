import type { Board } from "../../model/document/board.ts";
import { type Advice, formatAdvice } from "../../model/next-step.ts";
import { freezeAlert } from "../../output/markdown/freeze-alert.ts";
import { markdownCode, markdownText } from "../../output/markdown/markdown-text.ts";
import {
  type BoardBlock,
  type BoardLine,
  boardBlock,
  boardSummary,
  describeUnreachable,
  unlistedUnreachableNodes,
} from "./board-view.ts";
import { upgradeLines } from "./upgrade-lines.ts";

/**
 * Renders the board as Markdown for `board.md` and job summaries. It omits volatile details such as check times, so
 * that the file changes only when the status does.
 */
export function boardMarkdown(board: Board): string {
  const blocks = board.units.map((unit) => boardBlock(unit, true));
  const enforced = blocks.filter(({ unit }) => unit.enforced);
  const observed = blocks.filter(({ unit }) => !unit.enforced);
  const upgrades = upgradeLines(board).map((line) => `- ${markdownText(line)}`);
  return [
    "# Board",
    "",
    `Generation ${board.generation}. **${boardSummary(board)}**`,
    ...freezeAlert(board.freeze).flatMap((alert) => ["", alert]),
    ...damagedLines(board),
    ...(enforced.length === 0 ? [] : ["", ...table(enforced)]),
    ...(upgrades.length === 0 ? [] : ["", ...upgrades]),
    ...enforced.flatMap(section),
    ...(observed.length === 0 ? [] : ["", "## Only observed, never changed, not counted", "", ...table(observed)]),
    ...observed.flatMap(section),
    ...unreachableLines(board),
    "",
  ].join("\n");
}

function table(blocks: readonly BoardBlock[]): readonly string[] {
  return [
    "| unit | | targets | applied | claimed | pending | declined | status |",
    "|---|---|--:|--:|--:|--:|--:|---|",
    ...blocks.map(({ name, unit, rows, standing }) => {
      const counts = rows.map(({ label, count }) =>
        label === "pending" && count > 0 ? `**${count}**` : String(count),
      );
      const cells = [
        markdownCode(name),
        markdownText(unit.title),
        String(unit.targets),
        ...counts,
        markdownText(standing),
      ];
      return `| ${cells.join(" | ")} |`;
    }),
  ];
}

function section({ name, rows, loud, next }: BoardBlock): readonly string[] {
  const filled = rows.filter(({ lines }) => lines.length > 0);
  return [
    "",
    `### ${markdownCode(name)}`,
    "",
    ...loud.map(({ label, text }) => `- **${label}** ${markdownText(text)}`),
    ...filled.flatMap(({ label, count, lines }) => {
      const [only] = lines;
      if (lines.length === 1 && only !== undefined) return [`- **${label}** ${count}: ${lineText(only)}`];
      return [`- **${label}** ${count}`, ...lines.map((line) => `  - ${nodesOf(line)}${lineText(line)}`)];
    }),
    ...(next.length === 0 ? [] : [`- **next** ${markdownCode(formatAdvice(next))}`]),
  ];
}

function nodesOf({ nodes }: BoardLine): string {
  return nodes === 1 ? "" : `${nodes} nodes: `;
}

function lineText({ names, what, advice }: BoardLine): string {
  return `${markdownCode(names)} ${markdownText(what)}${nextWords(advice)}`;
}

function nextWords(advice: Advice): string {
  return advice.length === 0 ? "" : `, next: ${markdownCode(formatAdvice(advice))}`;
}

function unreachableLines(board: Board): readonly string[] {
  const unreachable = unlistedUnreachableNodes(board);
  if (unreachable.length === 0) return [];
  const lines = unreachable.map(
    (entry) =>
      `- ${markdownCode(entry.node)} ${markdownText(describeUnreachable(entry, true))}${nextWords(entry.advice)}`,
  );
  return ["", "## Nodes without a current answer (still counted as applied)", "", ...lines];
}

function damagedLines({ damaged }: Board): readonly string[] {
  if (damaged.length === 0) return [];
  const lines = damaged.map(({ path, message }) => `- ${markdownCode(path)} ${markdownText(message)}`);
  return ["", "Unreadable files in the observed state, ignored:", "", ...lines];
}
