import { abbreviateList } from "../../../kit/text.ts";
import type { UnitStatusCode } from "../../../model/document/unit-status-code.ts";
import type { Advice, Hint } from "../../../model/next-step.ts";
import type { FailureCause } from "../../../model/node/failure-cause.ts";
import { offerFailedLogs } from "../../../model/node/failure-logs.ts";
import { markdownAdvice } from "../../../output/markdown/comment-advice.ts";
import { markdownCode, markdownText } from "../../../output/markdown/markdown-text.ts";
import { truncateText } from "../../../output/text/truncate-text.ts";
import type { Escalation } from "../../../plan/document/escalation.ts";
import type { PackageList } from "../../../plan/stages/package-list.ts";
import type { GateOverride } from "../../../units/contract.ts";
import { labelStatus } from "../../board/status-labels.ts";
import type { PlanDifference } from "../../plans/document/plan-diff.ts";

/** A unit's row in the summary of a merge run. */
export interface MergeRow {
  readonly unit: string;
  readonly standing: UnitStatusCode;
  readonly isUnknown?: boolean | undefined;
  /** The one-based number of the current wave, or null if there are no waves. */
  readonly wave: number | null;
  readonly waves: number;
  readonly applied: number;
  readonly targets: number;
  readonly failed: readonly {
    readonly node: string;
    readonly outcome: string;
    readonly message: string;
    readonly cause?: FailureCause | undefined;
  }[];
  readonly detail: string;
  readonly advice: Advice;
  /** The nodes whose failures `detail` quotes. */
  readonly quotedNodes?: readonly string[];
  /** For a recurring parcel, when its next round is due. `detail` includes it. */
  readonly schedule?: string;
  /** Everything that a person can do, which includes `advice`. */
  readonly steps: Advice;
  readonly escapes: readonly GateOverride[];
  readonly packageLists?: readonly PackageList[] | undefined;
}

/** The data for the job summary of a running or finished merge run. */
export interface MergeView {
  readonly generation: number | null;
  readonly commit: string | null;
  /** A one-line description of the run's status or outcome. */
  readonly standing: string;
  /** The suggested next steps, if any. */
  readonly todo: readonly Hint[];
  readonly rows: readonly MergeRow[];
  readonly pullRequests: readonly { readonly number: number; readonly url: string }[];
  readonly escalations: readonly Escalation[];
  /** The reason for accepting the unreviewed changes, or null if there are none or they were not accepted. */
  readonly accepted: string | null;
  readonly moved: readonly PlanDifference[];
  /** Additional notes, each a full sentence. */
  readonly notes: readonly string[];
  readonly problems: readonly ReportProblem[];
}

/** An update that could not be posted to GitHub. */
export interface ReportProblem {
  /** A description of the update, such as `the tracking issue of role:web`. */
  readonly what: string;
  readonly code: string;
  readonly message: string;
  readonly hint: string;
}

/** The maximum number of rows in each list. The artifact has the complete data. */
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
    ...(todo.length === 0 ? [] : ["", ...todo.map((line) => `- next: ${markdownAdvice(line)}`)]),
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
        `**${labelStatus(row)}**`,
        wave,
        `${row.applied} of ${row.targets}`,
        String(row.failed.length),
        markdownText(truncateText(row.detail, 300)),
      ];
      return `| ${cells.join(" | ")} |`;
    }),
    ...(rows.length > MAX ? ["", `and ${rows.length - MAX} more units`] : []),
  ];
}

function failures({ unit, failed }: MergeRow): readonly string[] {
  if (failed.length === 0) return [];
  return [
    "",
    `${markdownCode(unit)} failed on:`,
    "",
    ...bounded(failed.map(failureLine)),
    ...savedLogsLines(unit, failed),
  ];
}

/** Logs may hold secrets and personal data, so GitHub gets only the command that reads them. */
export function savedLogsLines(unit: string, failed: MergeRow["failed"]): readonly string[] {
  const command = offerFailedLogs(unit, failed);
  return command === null ? [] : [`- Its logs, in a terminal: ${markdownCode(command)}`];
}

export function failureLine({ node, outcome, message }: MergeRow["failed"][number]): string {
  return `- ${markdownCode(node)} **${markdownText(outcome)}** ${markdownText(truncateText(message, 400))}`.trimEnd();
}

function overrideLines(rows: readonly MergeRow[]): readonly string[] {
  const overrides = rows.flatMap(({ unit, escapes }) =>
    escapes.map(
      ({ gate, reason, by }) =>
        `- **OVERRIDE** ${markdownCode(unit)} past ${markdownText(gate)}: "${markdownText(truncateText(reason, 400))}" (${markdownText(by)})`,
    ),
  );
  return overrides.length === 0 ? [] : ["", ...bounded(overrides)];
}

export function escalationLines({
  escalations,
  accepted,
}: Pick<MergeView, "escalations" | "accepted">): readonly string[] {
  if (escalations.length === 0) return [];
  const head =
    accepted === null ? "Not reviewed:" : `Not reviewed, accepted: "${markdownText(truncateText(accepted, 400))}"`;
  const lines = escalations.map(
    ({ code, unit, nodes, text }) =>
      `- **${code}**${unit === "" ? "" : ` ${markdownCode(unit)}`}: ${markdownText(truncateText(text, 400))}${nodes.length === 0 ? "" : ` (${markdownCode(abbreviateList(nodes, 8, " "))})`}`,
  );
  return ["", head, "", ...bounded(lines)];
}

function movedLines({ moved }: MergeView): readonly string[] {
  if (moved.length === 0) return [];
  const lines = moved.map(
    ({ unit, node, subject, text }) =>
      `- ${markdownCode(unit)} ${markdownCode(node)} ${markdownCode(truncateText(subject, 200))}: ${markdownText(truncateText(text, 200))}`,
  );
  return ["", "Changed since the review:", "", ...bounded(lines)];
}

function problemLines({ problems }: MergeView): readonly string[] {
  if (problems.length === 0) return [];

  const lines = problems.map(
    ({ what, code, message, hint }) =>
      `> ${markdownText(what)}: **${code}** ${markdownText(truncateText(message, 300))}. ${markdownText(hint)}`,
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
