import { formatTimestamp } from "../../../kit/format-timestamp.ts";
import { abbreviateList } from "../../../kit/text.ts";
import { FORGE_BODY_LIMIT } from "../../../model/github/forge.ts";
import type { Hint } from "../../../model/next-step.ts";
import { markdownAdvice } from "../../../output/markdown/comment-advice.ts";
import { markdownCode, markdownText } from "../../../output/markdown/markdown-text.ts";
import { truncateText } from "../../../output/text/truncate-text.ts";
import type { Escalation } from "../../../plan/document/escalation.ts";
import type { AllowedSignal } from "../../../plan/fleet/allowed-signals.ts";
import type { Rollout } from "../../../plan/rollout/rollout.ts";
import { labelStatus } from "../../board/status-labels.ts";
import { type OfferedPlan, offerMarker, renderOfferedPlan } from "../comments/offered-plan.ts";
import { escalationLines, failureLine, type MergeRow, savedLogsLines } from "./merge-summary.ts";
import { NOT_NOTIFIED, type Notified, notifiedLines } from "./notified.ts";
import { packageListsMarkdown } from "./package-lists.ts";

/** The text of a GitHub issue. `mark` is the hidden marker on the first line of the body. */
export interface IssueText {
  readonly mark: string;
  readonly title: string;
  readonly body: string;
}

export interface RolloutIssueView extends MergeRow {
  /** The rollout ID, such as `role:web@0123456789ab`. */
  readonly id: string;
  readonly title: string;
  /** How the rollout started, or null if it has not. */
  readonly start: Pick<Rollout, "generation" | "commit" | "createdBy" | "createdAt"> | null;
  /** The signals that an operator can send, in addition to those in `advice`. */
  readonly signals: readonly AllowedSignal[];
  /** The node names in each wave. */
  readonly wavesOf: readonly (readonly string[])[];
  /** The URL of the latest workflow run, or null if there is none. */
  readonly run: string | null;
}

/** The maximum number of lines in each list, which keeps an issue well below GitHub's size limit. */
const MAX = 50;

export function rolloutMark(id: string): string {
  return `<!-- rollcall:rollout id=${id} -->`;
}

/** Extracts the rollout ID from a tracking issue's marker, or returns undefined for another marker. */
export function readRolloutMark(mark: string): string | undefined {
  return /^<!-- rollcall:rollout id=(\S+) -->$/.exec(mark)?.[1];
}

/** Renders the GitHub issue that tracks a rollout. */
export function rolloutIssue(view: RolloutIssueView, notified: Notified = NOT_NOTIFIED): IssueText {
  const { id, title, start, detail } = view;
  const mark = rolloutMark(id);
  const facts = [
    `**${labelStatus(view)}**`,
    ...(start === null ? [] : startFacts(start)),
    ...(view.run === null ? [] : [`[newest run](${view.run})`]),
  ];

  const body = [
    mark,
    ...notifiedLines(notified),
    `${markdownCode(id)}: ${facts.join(" · ")}`,
    ...(detail === "" ? [] : ["", markdownText(truncateText(detail, 600))]),
    ...(view.packageLists?.length ? ["", ...packageListsMarkdown(view.packageLists)] : []),
    ...(view.steps.length === 0 ? [] : ["", `**next:** ${markdownAdvice(view.steps)}`]),
    ...(view.signals.length === 0 ? [] : ["", ...view.signals.map(signalLine)]),
    ...(view.steps.length + view.signals.length === 0 ? [] : ["", "Post a command as a comment here."]),
    "",
    `${view.applied} of ${view.targets} applied.`,
    "",
    ...view.wavesOf.slice(0, MAX).map((nodes, wave) => waveLine(nodes, wave, view)),
    ...(view.wavesOf.length > MAX ? [`- and ${view.wavesOf.length - MAX} more waves`] : []),
    ...(view.failed.length === 0 ? [] : ["", "Failed:", "", ...view.failed.slice(0, MAX).map(failureLine)]),
    ...(view.failed.length > MAX ? [`- and ${view.failed.length - MAX} more, see the artifact`] : []),
    ...savedLogsLines(id.replace(/@[0-9a-f]+$/, ""), view.failed),
    ...view.escapes
      .slice(-MAX)
      .map(
        ({ gate, reason, by }) =>
          `\n**OVERRIDE** past ${markdownText(gate)}: "${markdownText(truncateText(reason, 300))}" (${markdownText(by)})`,
      ),
    "",
  ].join("\n");
  return { mark, title, body };
}

function startFacts({ generation, commit, createdBy, createdAt }: NonNullable<RolloutIssueView["start"]>): string[] {
  return [
    `generation ${generation} at ${markdownCode(commit?.slice(0, 12) ?? "never merged")}`,
    `started by ${markdownText(truncateText(createdBy, 100))} ${formatTimestamp(createdAt)}`,
  ];
}

function signalLine({ step, effect }: AllowedSignal): string {
  return `- ${markdownAdvice([step])}: ${markdownText(effect)}`;
}

function waveLine(nodes: readonly string[], index: number, view: RolloutIssueView): string {
  return `- wave ${index + 1}${describeWave(index + 1, view)}: ${markdownCode(abbreviateList(nodes, 8, " "))}`;
}

/** A rollout that was ended has no next wave, and what an earlier one has done may be undone. */
function describeWave(number: number, { standing, wave }: RolloutIssueView): string {
  if (standing === "rolled-back" || standing === "canceled") return "";
  if (standing === "applied" || wave === null || number < wave) return ", done";
  return number === wave ? ", current or next" : ", later";
}

export interface Incident {
  readonly node: string;
  /** The kind of incident, such as `fenced`, `foreign-fleet` or `unrecorded`. */
  readonly code: string;
  readonly message: string;
  readonly todo: Hint;
}

export function incidentMark({ node, code }: Pick<Incident, "node" | "code">): string {
  return `<!-- rollcall:incident code=${code} node=${node} -->`;
}

export function readIncidentMark(mark: string): Pick<Incident, "node" | "code"> | undefined {
  const [, code, node] = /^<!-- rollcall:incident code=(\S+) node=(\S+) -->$/.exec(mark) ?? [];
  return code === undefined || node === undefined ? undefined : { node, code };
}

export function incidentIssue(incident: Incident, run: string | null): IssueText {
  const { node, code, message, todo } = incident;
  const mark = incidentMark(incident);
  const body = [
    mark,
    `${markdownCode(node)}: **${markdownText(code)}**`,
    "",
    markdownText(truncateText(message === "" ? code : message, 2000)),
    "",
    `next: ${markdownAdvice(todo)}`,
    ...(run === null
      ? []
      : ["", `[The run that found it](${run}). Closed by the first run that finds the node in order.`]),
    "",
  ].join("\n");
  return { mark, title: `${node}: ${code}`, body };
}

export interface RefusalView {
  readonly code: string;
  readonly message: string;
  readonly hint: Hint;
  readonly escalations: readonly Escalation[];
  readonly notes: readonly string[];
  readonly run: string | null;
  readonly offer?: OfferedPlan | undefined;
  /** The units that are held while the others continue. Absent if the whole run was refused. */
  readonly held?: readonly string[] | undefined;
}

export const REFUSAL_ISSUE_MARKER = "<!-- rollcall:refused -->";
/** The hidden marker of the pull request comment that reports unreviewed changes. */
export const ESCALATION_COMMENT_MARKER = "<!-- rollcall:escalation -->";

const HELD_MARKER = "<!-- rollcall:held -->";

/** Returns whether the issue of a refusal is about the whole run. Only its first lines are free of text from git. */
export function stopsWholeRun(body: string): boolean {
  return !body.split(/\r?\n/, 3).includes(HELD_MARKER);
}

/** Renders the GitHub issue that explains why merge runs are refused and what to do. */
export function refusalIssue(view: RefusalView): IssueText {
  const body = refusalBody(REFUSAL_ISSUE_MARKER, view);
  return { mark: REFUSAL_ISSUE_MARKER, title: `Merge not applied: ${view.code}`, body };
}

export function escalationComment(view: RefusalView): string {
  return refusalBody(ESCALATION_COMMENT_MARKER, view);
}

function refusalBody(marker: string, view: RefusalView): string {
  const { offer, run } = view;
  if (offer === undefined) return [marker, ...refusalLines(view), ""].join("\n");
  // The plan must fit, and the summary of the run has the full lists.
  const summary = truncateLines(refusalLines(view), MAX_SUMMARY);
  const start = [marker, offerMarker(offer), ...summary, "", ""].join("\n");
  return start + renderOfferedPlan(offer, run, FORGE_BODY_LIMIT - start.length);
}

/** The maximum number of characters before an offered plan. */
const MAX_SUMMARY = 6000;

function truncateLines(lines: readonly string[], limit: number): readonly string[] {
  const count = lines.findLastIndex((_, index) => lines.slice(0, index + 1).join("\n").length <= limit) + 1;
  return count === lines.length ? lines : [...lines.slice(0, count), "", "The summary of the run has the rest."];
}

/** Renders the text that replaces an issue or comment once its problem is resolved. */
export function renderResolvedNotice(mark: string, words: string, run: string | null): string {
  const where = run === null ? "" : ` ([run](${run}))`;
  return [mark, `${markdownText(truncateText(words, 1000))}${where}`, ""].join("\n");
}

function refusalLines({ code, message, hint, escalations, notes, run, held }: RefusalView): readonly string[] {
  const effect =
    held === undefined
      ? "No node was changed."
      : `Held: ${markdownCode(abbreviateList(held, 12))}. Other rollouts continue.`;
  return [
    ...(held === undefined ? [] : [HELD_MARKER]),
    `**Not applied: ${code}.** ${markdownText(truncateText(message, 1000))}. ${effect}`,
    ...escalationLines({ escalations: escalations.slice(0, MAX), accepted: null }),
    ...(escalations.length > MAX ? [`- and ${escalations.length - MAX} more`] : []),
    ...(notes.length === 0
      ? []
      : ["", ...notes.slice(0, 20).map((note) => `- ${markdownText(truncateText(note, 300))}`)]),
    "",
    `next: ${markdownAdvice(hint)}`,
    ...(run === null ? [] : ["", `[The run](${run})`]),
  ];
}
