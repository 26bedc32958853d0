import { plural } from "../../../kit/text.ts";
import { type RehearsalReport, resultOfPhases } from "../../../model/rehearsal/report.ts";
import {
  MAX_SUMMARY_LINE_LENGTH,
  MAX_SUMMARY_LINES,
  parseRehearsalSummary,
  type RehearsalSummary,
} from "../../../model/rehearsal/summary.ts";
import { codeBlock } from "../../../output/markdown/markdown-text.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";
import { truncateText } from "../../../output/text/truncate-text.ts";
import { describeRehearsal, problemLines } from "./rehearsal-words.ts";

/** The parts that a rehearsal adds to a plan comment. */
export interface RehearsalSection {
  readonly line: readonly string[];
  readonly details: readonly string[];
  /** The hidden last line, from which the next plan of the same commit takes the result. */
  readonly mark: readonly string[];
}

export const NO_REHEARSAL_SECTION: RehearsalSection = { line: [], details: [], mark: [] };

const SIGNS = { passed: "✅", failed: "❌", inconclusive: "❔" } as const;
const MAX_PROBLEM_LINES = 6;

export function summarizeRehearsal({ machines, alike, leftOut, phases, notes }: RehearsalReport): RehearsalSummary {
  const problems = phases.flatMap(({ phase, problems: all }) => problemLines(all).map((line) => `${phase}: ${line}`));
  const others = alike === 0 ? "" : `, which also stand for ${plural(alike, "similar node")}`;
  const lines = [`machines: ${machines.join(", ")}${others}`, ...shorten(problems, MAX_PROBLEM_LINES), ...notes];
  return {
    phases: phases.map(({ phase, result }) => ({ phase, result })),
    machines: machines.length,
    left_out: leftOut.length,
    lines: shorten(lines, MAX_SUMMARY_LINES).map((line) => truncateText(line, MAX_SUMMARY_LINE_LENGTH)),
  };
}

function shorten(lines: readonly string[], max: number): readonly string[] {
  return lines.length <= max ? lines : [...lines.slice(0, max - 1), `… and ${lines.length - max + 1} more`];
}

/** Renders a rehearsal. The visible line has only fixed words and numbers, and all free text is in one code block. */
export function rehearsalSection(summary: RehearsalSummary): RehearsalSection {
  const { phases, machines, left_out: leftOut, lines } = summary;
  const result = resultOfPhases(phases);
  const where = machines === 0 ? "" : ` on ${plural(machines, "machine")}`;
  const omitted = leftOut === 0 ? "" : ` It left out ${plural(leftOut, "changed node")}.`;

  const shown = lines.map((line) => truncateText(escapeUnprintable(line), MAX_SUMMARY_LINE_LENGTH));
  const details = [
    "<details><summary>Rehearsal: details</summary>",
    "",
    "The change's own code ran in the job that reported this, so it is advice and no part of the plan.",
    "",
    ...codeBlock(shown, "text"),
    "",
    "</details>",
  ];

  // These characters could end the HTML comment, or the line.
  const hidden = JSON.stringify(summary).replace(/[<>\u2028\u2029]|-(?=-)/g, escapeInJson);
  return {
    line: ["", `**Rehearsal:** ${SIGNS[result]} ${result}${where}: ${describeRehearsal(result, phases)}.${omitted}`],
    details: lines.length === 0 ? [] : ["", ...details],
    mark: ["", `<!-- rehearsal ${hidden} -->`],
  };
}

function escapeInJson(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
}

/** Reads the result that a plan comment shows. Only the last line counts, because a diff above it can contain any text. */
export function readRehearsalMark(body: string): RehearsalSummary | null {
  const last = body.trimEnd().split("\n").at(-1) ?? "";
  return parseRehearsalSummary(/^<!-- rehearsal (.*) -->$/.exec(last)?.[1] ?? null);
}
