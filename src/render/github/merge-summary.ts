import { abbreviateList } from "../../kit/text.ts";
import type { UnitStatusCode } from "../../model/document/unit-status-code.ts";
import type { Escalation } from "../../plan/document/escalation.ts";
import type { Moved } from "../../plan/document/plan-diff.ts";
import { STATUS_LABELS } from "../board/status-labels.ts";
import { cut } from "../plan/plan-comment-words.ts";
import { markdownCode, markdownText } from "../text/markdown-text.ts";

/** How a unit stands in a merge run. */
export interface MergeRow {
  readonly unit: string;
  readonly standing: UnitStatusCode;
  /** Counted from 1; null: no waves were formed. */
  readonly wave: number | null;
  readonly waves: number;
  readonly applied: number;
  readonly targets: number;
  readonly failed: readonly { readonly node: string; readonly outcome: string; readonly message: string }[];
  readonly detail: string;
  readonly hint: string;
  readonly escapes: readonly { readonly gate: string; readonly reason: string; readonly by: string }[];
}

/** A merge run for the step's summary, while it is at work and when it is over. */
export interface MergeView {
  readonly generation: number | null;
  readonly commit: string | null;
  /** One line: where it stands, or what it came to. */
  readonly standing: string;
  /** Commands, or what to do; empty: nothing. */
  readonly todo: readonly string[];
  readonly rows: readonly MergeRow[];
  readonly pullRequests: readonly { readonly number: number; readonly url: string }[];
  readonly escalations: readonly Escalation[];
  /** Why they were accepted; null: they were not, or there are none. */
  readonly accepted: string | null;
  readonly moved: readonly Moved[];
  /** Sentences. */
  readonly notes: readonly string[];
  readonly problems: readonly ReportProblem[];
}

/** Something that could not be told on GitHub. */
export interface ReportProblem {
  /** What was to be told: `the tracking issue of role:web`. */
  readonly what: string;
  readonly code: string;
  readonly message: string;
  readonly hint: string;
}

/** Rows of each list; the artifact has all. */
const MAX = 100;

export function mergeSummary(view: MergeView): string {
  const { generation, commit, standing, todo, rows, pullRequests, notes } = view;
  const place =
    generation === null || commit === null ? "" : ` · generation ${generation} at ${markdownCode(commit.slice(0, 12))}`;
  const merges = pullRequests.map(({ number, url }) => `[#${number}](${url})`).join(", ");
  return [
    `### rollcall reconcile${place}`,
    "",
    `**${markdownText(standing)}**`,
    ...(todo.length === 0 ? [] : ["", ...todo.map((line) => `- next: ${markdownCode(line)}`)]),
    ...escalationLines(view),
    ...(rows.length === 0 ? [] : ["", ...table(rows)]),
    ...rows.flatMap(failures),
    ...overrideLines(rows),
    ...movedLines(view),
    ...(merges === "" ? [] : ["", `Merged: ${merges}`]),
    ...(notes.length === 0 ? [] : ["", ...bounded(notes).map((note) => `- ${markdownText(note)}`)]),
    ...problemLines(view),
    "",
  ].join("\n");
}

function table(rows: readonly MergeRow[]): readonly string[] {
  return [
    "| unit | status | wave | applied | failed | |",
    "|---|---|--:|--:|--:|---|",
    ...rows.slice(0, MAX).map((row) => {
      const wave = row.wave === null ? "" : `${row.wave} of ${row.waves}`;
      const cells = [
        markdownCode(row.unit),
        `**${STATUS_LABELS[row.standing]}**`,
        wave,
        `${row.applied} of ${row.targets}`,
        String(row.failed.length),
        markdownText(cut(row.detail, 300)),
      ];
      return `| ${cells.join(" | ")} |`;
    }),
    ...(rows.length > MAX ? ["", `and ${rows.length - MAX} more units`] : []),
  ];
}

function failures({ unit, failed }: MergeRow): readonly string[] {
  if (failed.length === 0) return [];
  return ["", `${markdownCode(unit)} failed on:`, "", ...bounded(failed.map(failureLine))];
}

export function failureLine({ node, outcome, message }: MergeRow["failed"][number]): string {
  return `- ${markdownCode(node)} **${markdownText(outcome)}** ${markdownText(cut(message, 400))}`.trimEnd();
}

function overrideLines(rows: readonly MergeRow[]): readonly string[] {
  const told = rows.flatMap(({ unit, escapes }) =>
    escapes.map(
      ({ gate, reason, by }) =>
        `- **OVERRIDE** ${markdownCode(unit)} past ${markdownText(gate)}: "${markdownText(cut(reason, 400))}" (${markdownText(by)})`,
    ),
  );
  return told.length === 0 ? [] : ["", ...bounded(told)];
}

export function escalationLines({
  escalations,
  accepted,
}: Pick<MergeView, "escalations" | "accepted">): readonly string[] {
  if (escalations.length === 0) return [];
  const head = accepted === null ? "Not reviewed:" : `Not reviewed, accepted: "${markdownText(cut(accepted, 400))}"`;
  const lines = escalations.map(
    ({ code, unit, nodes, text }) =>
      `- **${code}**${unit === "" ? "" : ` ${markdownCode(unit)}`}: ${markdownText(cut(text, 400))}${nodes.length === 0 ? "" : ` (${markdownCode(abbreviateList(nodes, 8, " "))})`}`,
  );
  return ["", head, "", ...bounded(lines)];
}

function movedLines({ moved }: MergeView): readonly string[] {
  if (moved.length === 0) return [];
  const lines = moved.map(
    ({ unit, node, subject, text }) =>
      `- ${markdownCode(unit)} ${markdownCode(node)} ${markdownCode(cut(subject, 200))}: ${markdownText(cut(text, 200))}`,
  );
  return ["", "Changed since the review:", "", ...bounded(lines)];
}

function problemLines({ problems }: MergeView): readonly string[] {
  if (problems.length === 0) return [];
  const lines = problems.map(
    ({ what, code, message, hint }) =>
      `> ${markdownText(what)}: **${code}** ${markdownText(cut(message, 300))}. ${markdownText(hint)}`,
  );
  return [
    "",
    "> [!WARNING]",
    "> Some updates to GitHub failed; the run itself is not affected.",
    ...bounded(lines, "> "),
  ];
}

function bounded(lines: readonly string[], lead = ""): readonly string[] {
  const more = lines.length - MAX;
  return more <= 0 ? lines : [...lines.slice(0, MAX), `${lead}and ${more} more, see the artifact`];
}
