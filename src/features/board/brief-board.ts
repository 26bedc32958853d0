import { formatTimestamp } from "../../kit/format-timestamp.ts";
import type { Board, BoardUnit } from "../../model/document/board.ts";
import { type Advice, formatAdvice } from "../../model/next-step.ts";
import { cutBeforeLog } from "../../model/node/quoted-output.ts";
import { unitId } from "../../model/unit.ts";
import type { Paint } from "../../output/text/colour.ts";
import { fitText, QUOTATION_BAR } from "../../output/text/fit-lines.ts";
import { fitTable, type TableRow } from "../../output/text/fit-table.ts";
import { formatTimeAgo } from "../../output/text/format-age.ts";
import { alternativeLines, nextLines, withCorrectionFirst } from "../../output/text/next-steps.ts";
import { formatNodeNames } from "../../output/text/node-names.ts";
import { escapeUnprintable } from "../../output/text/printable.ts";
import { listBackupTodos } from "./backup-todos.ts";
import { boardBlock, boardSummary } from "./board-view.ts";
import { listBrokenTodos } from "./broken-todos.ts";
import { boardWarningLines, unreachableLines } from "./render-board.ts";
import { stackRows } from "./stack-rows.ts";
import { labelStatus } from "./status-labels.ts";
import { describeGroup, describeUpgrade, serviceLines } from "./upgrade-lines.ts";

const HEADINGS = ["UNIT", "NODES", "STATUS", "IMAGES", "BACKUP", "LAST READ"];

/** Renders the board with one row for each stack or other unit, followed by what is not simply applied. */
export function renderBriefBoard(board: Board, exit: number, now: Date, paint: Paint): string {
  const others = [...listBrokenTodos(board), ...listBackupTodos(board)].flatMap(({ subject, what, why, advice }) => [
    paint.yellow(`${subject}: ${what}`),
    ...indent([...why.map((line) => escapeUnprintable(line)), ...nextLines(advice, paint).map(paint.cyan)]),
  ]);
  const isOpen = ({ enforced, behind }: BoardUnit): boolean => enforced && behind;
  const todos = [...board.units.filter(isOpen).flatMap((unit) => detailLines(unit, paint)), ...others];

  const summary = boardSummary(board);
  const paragraphs = [
    [...(board.observed.unsigned ? ["the observed state is unsigned"] : []), ...boardWarningLines(board, paint)],
    tableLines(board, now, paint),
    serviceLines(board),
    board.units.filter((unit) => !isOpen(unit)).flatMap((unit) => detailLines(unit, paint)),
    todos.length === 0 ? [] : [paint.bold("What to do"), ...indent(todos)],
    unreachableLines(board, paint).slice(1),
    [exit === 0 ? paint.green(summary) : paint.yellow(summary)],
  ];
  return paragraphs
    .filter(({ length }) => length > 0)
    .map((lines) => fitText(lines, paint))
    .join("\n");
}

function tableLines({ units, groups = [] }: Board, now: Date, paint: Paint): readonly string[] {
  const groupRows = groups.map((group) => ({
    cells: [group.id, "group", describeGroup(group), "", "", ""],
    colour: group.state === "completed" ? undefined : paint.yellow,
  }));
  const rows = [...units.flatMap((unit) => unitRows(unit, now, paint)), ...groupRows];
  if (rows.length === 0) return [];

  const cells = HEADINGS.map((heading, index) => (rows.some((row) => row.cells[index] !== "") ? heading : ""));
  return fitTable([{ cells, colour: paint.dim }, ...rows], paint);
}

function unitRows(unit: BoardUnit, now: Date, paint: Paint): readonly TableRow[] {
  const { applied, claimed, pending, enforced, behind, standing } = unit;
  const ago = (at: string | null): string => (at === null ? "" : formatTimeAgo(at, now));
  const has = (code: string): boolean => pending.some(({ reason }) => reason === code);
  const status = labelStatus({
    standing,
    awaitsData: has("data-missing"),
    isUnknown: has("cut-off") && !has("failed"),
  });
  const colour = enforced && behind ? paint.yellow : undefined;

  const done = new Set(enforced ? applied : []);
  const failed = pending.filter(({ reason }) => reason === "failed").map(({ node }) => node);
  const describeState = (nodes: readonly string[]): string =>
    standing === "failed" && failed.length > 0 && nodes.some((node) => !failed.includes(node))
      ? `${status} on ${formatNodeNames(failed, 2)}`
      : status;

  // A claim is no proof, so it is never added to the applied nodes.
  const describeStatus = (nodes: readonly string[]): string => {
    const count = (those: readonly string[]): number => new Set(those).intersection(new Set(nodes)).size;
    if (count(claimed) === 0) return describeState(nodes);
    const counts = `${count(applied)} applied, ${count(claimed)} claimed`;
    return standing === "claimed" ? counts : `${describeState(nodes)}; ${counts}`;
  };

  const stacks = stackRows(unit);
  if (stacks.length === 0) {
    const nodes = [...applied, ...claimed, ...pending.map(({ node }) => node)];
    const name = unit.upgrade === undefined ? unit.unit : `${unit.unit} (${describeUpgrade(unit.upgrade)})`;
    return [{ cells: [name, formatNodeNames(nodes), describeStatus(nodes), "", "", ago(unit.oldest_read)], colour }];
  }

  return stacks.map(({ name, nodes, images, backedUpAt, backupNote, readAt }) => ({
    cells: [
      unit.unit,
      formatNodeNames(nodes),
      nodes.every((node) => done.has(node)) ? "applied" : describeStatus(nodes),
      unit.unit === unitId("role", name) ? images : `${name}: ${images}`,
      [ago(backedUpAt), backupNote].filter(Boolean).join(", "),
      ago(readAt),
    ],
    colour,
  }));
}

/** Returns what a unit's row leaves out and a person should know. Backups have a list of their own. */
function detailLines(unit: BoardUnit, paint: Paint): readonly string[] {
  // Warnings about canaries say nothing of one node, or of a rollout that has already failed.
  const pending = unit.pending.map((node) => ({ ...node, since: node.since && formatTimestamp(node.since) }));
  const shown = {
    ...unit,
    pending,
    backups: undefined,
    warnings: unit.targets > 1 && unit.standing !== "failed" ? unit.warnings : [],
  };
  const { standing, rows, loud, next } = boardBlock(shown, false);

  const entries = rows
    .filter(({ label }) => label !== "applied")
    .flatMap(({ label, lines }) => lines.map((line) => ({ ...line, label })));
  const lastWithAdvice = new Map(entries.map((entry) => [formatAdvice(entry.advice), entry]));
  const adviceLines = (advice: Advice): readonly string[] =>
    alternativeLines(unit.standing === "failed" ? withCorrectionFirst(advice) : advice, paint);

  const lines = entries.flatMap((entry) => {
    const { label, names, what, advice } = entry;
    const state = label === "claimed" || label === "declined" ? `${label} ${what}` : what;
    const steps = lastWithAdvice.get(formatAdvice(advice)) === entry ? adviceLines(advice) : [];
    const { cause, rest } = cutBeforeLog(state);
    const told = [[names, cause].filter(Boolean).join(": "), ...rest.map((line) => `${QUOTATION_BAR} ${line}`)];
    return [...told.map(escapeUnprintable), ...steps];
  });
  const warnings = loud
    .filter(({ isQuiet }) => !isQuiet)
    .map(({ label, text }) => `${paint.yellow(label)}: ${escapeUnprintable(text)}`);

  const details = [...lines, ...warnings, ...adviceLines(next)];
  if (details.length === 0 && unit.schedule === undefined) return [];

  const isSaidBelow = entries.some(({ what }) => what.startsWith(standing));
  return [paint.bold(unit.unit) + (isSaidBelow ? "" : `: ${escapeUnprintable(standing)}`), ...indent(details)];
}

function indent(lines: readonly string[]): readonly string[] {
  return lines.map((line) => `  ${line}`);
}
