import { formatTimestamp } from "../../../kit/format-timestamp.ts";
import { abbreviateList, plural } from "../../../kit/text.ts";
import { FORGE_BODY_LIMIT } from "../../../model/github/forge.ts";
import type { Hint } from "../../../model/next-step.ts";
import type { Freeze } from "../../../observed/freeze.ts";
import { markdownAdvice } from "../../../output/markdown/comment-advice.ts";
import { freezeAlert } from "../../../output/markdown/freeze-alert.ts";
import { markdownCode, markdownText } from "../../../output/markdown/markdown-text.ts";
import { formatNodeNames } from "../../../output/text/node-names.ts";
import { truncateText } from "../../../output/text/truncate-text.ts";
import { failuresFirst, isSettledStatus } from "../../../plan/fleet/unit-status.ts";
import { labelStatus } from "../../board/status-labels.ts";
import { PLAN_COMMENT_MARKER } from "../../plans/comment/plan-mark.ts";
import type { HeldChange } from "../../plans/overview/held-changes.ts";
import type { PromotionView } from "../../rollouts/signals/promotion-scope.ts";
import { carriedParagraph, describeUnready, promotionCommands } from "../comments/promotion-view.ts";
import { failureLine, type MergeRow, savedLogsLines } from "../merge/merge-summary.ts";
import { type Notified, notifiedLines, readNotified } from "../merge/notified.ts";
import { packageListsMarkdown } from "../merge/package-lists.ts";
import { heldParagraphs, type RollbackHoldView, rollbackParagraphs } from "./hold-paragraphs.ts";
import { describeUnreturned, type RunFindings, runFindingLines } from "./run-findings.ts";

/** One unit of a merged pull request. */
export interface MergeStatusRow extends MergeRow {
  /** The progress in each stage. A fleet without stages has one entry. */
  readonly stages: readonly {
    readonly name: string;
    readonly applied: number;
    readonly targets: number;
    readonly failed?: number;
    /** Whether one of its nodes may have run drain commands for another stage. */
    readonly hasDrained?: boolean;
  }[];
  /** Whether runs hold the unit until someone accepts a combined plan. */
  readonly isUnreviewed?: boolean;
  /** Names the changes whose rollback holds the unit, if this merge is not among them. */
  readonly heldBy?: string | undefined;
  /** The nodes that lack the unit and are marked down. */
  readonly down?: readonly string[];
}

/** What has become of a merged pull request. */
export interface MergeStatusView {
  /** The units that it has deleted, and that no node has any more. */
  readonly deleted?: readonly string[];
  readonly rows: readonly MergeStatusRow[];
  /** The units of earlier changes that its plan said it releases, and those that were due anyway. */
  readonly released?: readonly MergeStatusRow[];
  readonly due?: readonly MergeStatusRow[];
  /** The units that a later commit changed again. `pullRequest` is null for a direct push. */
  readonly replaced: readonly { readonly unit: string; readonly commit: string; readonly pullRequest: number | null }[];
  /** The units to which it only added nodes, or from which it took them, while an earlier merge rolls them out. */
  readonly shared?: readonly { readonly unit: string; readonly pullRequest: number }[];
  /** What a promotion would release, if a stage waits and that is known. */
  readonly promotion?: PromotionView | undefined;
  /** The issue that says why every run is refused, if there is one. */
  readonly blockedBy?: number | null;
  /** The changes of other merges that its units wait for. */
  readonly held?: readonly HeldChange[];
  readonly rollbacks?: readonly RollbackHoldView[];
  /** The Markdown that names what the merge stops declaring without removing it. */
  readonly leftovers?: readonly string[];
  readonly freeze?: Freeze | null;
  /** What the run that writes the status has found, once it has ended. */
  readonly findings?: RunFindings | undefined;
  /** True if main was invalid after the merge, so that no run applied it on its own. */
  readonly wasInvalid?: boolean;
  /** Why the run refused to apply the merge, or null if it did not. */
  readonly refusal: { readonly code: string; readonly message: string; readonly hint: Hint } | null;
  /** The URL of the workflow run that writes the status, or null if there is none. */
  readonly run: string | null;
}

/** What the status remembers between runs, in its hidden marker. */
export interface StatusMark {
  /** True once the rollout has ended. Later trouble with the same units is not this pull request's. */
  readonly isFinal: boolean;
  readonly notified: Notified;
}

const START = /^<!-- rollcall:status (open|final) notified=([0-9a-f,]*)(?: follows=[0-9,]*)? -->$/m;
const END = "<!-- rollcall:status-end -->";
const ACTION_COMMENT_MARKER = "<!-- rollcall:action -->";

const NO_CHANGE = "no node needs a change";

/** These limits keep the status to a small part of a comment. The run's summary has the rest. */
const MAX_ROWS = 30;
const MAX_PROBLEMS = 8;
const MAX_FAILURES = 3;

/** Splits a plan comment into its marker lines, its status if it has one, and the plan. */
export function readPlanCommentParts(body: string): {
  readonly head: string;
  readonly mark: StatusMark | null;
  readonly status: string;
  readonly plan: string;
} {
  const lines = body.split(/\r?\n/);
  const top = lines[1]?.startsWith("<!-- v=") ? 2 : 1;
  const head = lines.slice(0, top).join("\n");

  // Only this line can start a status, so that a diff in the plan cannot imitate one.
  const [, state, keys = ""] = START.exec(lines[top] ?? "") ?? [];
  const end = lines.indexOf(END, top);
  if (state === undefined || end === -1) return { head, mark: null, status: "", plan: lines.slice(top).join("\n") };

  const mark = {
    isFinal: state === "final",
    // Without the line of its notifications, a status still has their keys.
    notified: readNotified(lines[top + 1]) ?? { keys: keys.split(",").filter(Boolean), at: null, isReminded: false },
  };
  return { head, mark, status: lines.slice(top + 1, end).join("\n"), plan: lines.slice(end + 1).join("\n") };
}

/** Puts a status at the top of a plan comment, replacing an earlier one. `body` is null if there is no such comment. */
export function withMergeStatus(body: string | null, status: string, { isFinal, notified }: StatusMark): string {
  const { head, plan } = readPlanCommentParts(body ?? PLAN_COMMENT_MARKER);
  const start = `<!-- rollcall:status ${isFinal ? "final" : "open"} notified=${notified.keys.join(",")} -->`;
  const whole = [head, start, ...notifiedLines(notified), status, END, plan].join("\n");
  const cut = "\n… the rest of the plan is in the artifact of its run\n";
  return whole.length <= FORGE_BODY_LIMIT ? whole : whole.slice(0, FORGE_BODY_LIMIT - cut.length) + cut;
}

export function renderMergeStatus(view: MergeStatusView): string {
  const { rows, refusal, run } = view;
  // A revert resumes the rollout of an earlier version, so its overrides can be older than this pull request.
  const overrides = rows.flatMap(({ unit, escapes }) =>
    escapes.map(
      ({ gate, reason, by, at }) =>
        `- **OVERRIDE** ${markdownCode(unit)} past ${markdownText(gate)}: "${markdownText(truncateText(reason, 200))}" (${markdownText(by)}, ${markdownText(formatTimestamp(at))})`,
    ),
  );

  return paragraphs(
    [`### Rollout: ${statusHeadline(view)}`],
    ...rollbackParagraphs(view.rollbacks ?? []).map((text) => [text]),
    freezeAlert(
      view.freeze,
      rows.flatMap((row) => (isSettledStatus(row) ? [] : row.unit)),
    ),
    heldParagraphs(view.held ?? []),
    carriedLines(view),
    refusal === null ? [] : refusalLines(refusal),
    rows.length === 0 ? [] : table(rows),
    [...problemLines(rows), ...continuedLines(view), ...overrides.slice(-MAX_PROBLEMS)],
    otherPartLines(view),
    runFindingLines(view.findings),
    view.leftovers ?? [],
    packageListsMarkdown(rows.flatMap(({ packageLists = [] }) => packageLists)),
    nextLines(view),
    run === null ? [] : [`<sub>Updated by [this run](${run}).</sub>`],
    ["---"],
  );
}

/** Names the units whose rollout another pull request reports. */
function continuedLines({ replaced, shared = [] }: MergeStatusView): readonly string[] {
  const later = replaced
    .slice(0, MAX_ROWS)
    .map(
      ({ unit, commit, pullRequest }) =>
        `- ${markdownCode(unit)} was changed again by ${pullRequest === null ? commit : `#${pullRequest}`}, and continues there.`,
    );

  const earlier = shared
    .slice(0, MAX_ROWS)
    .map(
      ({ unit, pullRequest }) =>
        `- ${markdownCode(unit)} has a waiting change from #${pullRequest}, and continues there.`,
    );

  return [...later, ...earlier];
}

/** A merge is not done as a whole while another one may still have to deliver a part of it. */
function describeFinishedPart({ rows, replaced, shared = [] }: Omit<MergeStatusView, "run">): string {
  if (replaced.length + shared.length === 0) return "";
  return ` for ${abbreviateList(rows.map(({ unit }) => markdownCode(unit)))}`;
}

interface ActionContext {
  readonly isReminder?: boolean;
  /** The title of the rollout's issue, if the comment goes there and not to a pull request. */
  readonly issueTitle?: string;
}

/** Renders the comment that notifies people. `rows` holds only the units that need someone. */
export function renderActionComment(view: MergeStatusView, { isReminder, issueTitle }: ActionContext = {}): string {
  const { rows, refusal, run } = view;
  const subject = issueTitle === undefined ? "This merge" : markdownText(issueTitle);
  const needs = isReminder ? "has waited for two days" : "needs someone with write access";
  const place = issueTitle === undefined ? "the plan comment" : "this issue";

  return paragraphs(
    [ACTION_COMMENT_MARKER, `**${subject} ${needs}: ${headline({ rows, refusal, replaced: [] })}.**`],
    heldParagraphs(view.held ?? []),
    carriedLines(view),
    refusal === null ? problemLines(rows) : refusalLines(refusal),
    packageListsMarkdown(rows.flatMap(({ packageLists = [] }) => packageLists)),
    nextLines(view),
    [`<sub>The current status is at the top of ${place}.${run === null ? "" : ` [Run](${run})`}</sub>`],
  );
}

/** Renders the comment that says that a merge has reached its last stage. */
export function renderDoneComment(view: MergeStatusView): string {
  const { rows, run, leftovers = [] } = view;
  const stages = rows[0]?.stages ?? [];
  const last = stages.findLast((_, index) => rows.some((row) => (row.stages[index]?.targets ?? 0) > 0));
  const place = stages.length > 1 && last !== undefined ? ` in ${markdownText(last.name)}` : "";
  const missed = [...new Set([...downNodes(rows), ...rows.flatMap(({ failed }) => failed.map(({ node }) => node))])];
  const except = missed.length === 0 ? "" : `, except on ${markdownCode(formatNodeNames(missed))}`;
  const done = `**Done${place}${describeFinishedPart(view)}${except}.**`;
  return paragraphs(
    ["<!-- rollcall:done -->", `${done}${run === null ? "" : ` <sub>[Run](${run})</sub>`}`],
    [...problemLines(rows), ...continuedLines(view)],
    runFindingLines(view.findings),
    leftovers,
  );
}

/** Renders the last status of a merge that a later pull request has reverted. */
export function renderRevertedStatus(revert: number): string {
  return paragraphs(
    [`### Rollout: reverted by #${revert}`],
    ["A node that has this change keeps it until the revert reaches it. The status there shows the progress."],
    ["---"],
  );
}

/** Renders the comment that tells the author of a pull request that it was reverted along with others. */
export function renderRevertedComment(
  revert: number,
  others: readonly number[],
  merge: { readonly before: string | null; readonly after: string } | null,
): string {
  const range = merge?.before ? [merge.before, merge.after].map((commit) => commit.slice(0, 12)).join(" ") : null;
  const again =
    range === null
      ? "open it again"
      : `run ${markdownCode(`git diff --binary ${range} | git apply --3way`)} on a new branch`;
  return paragraphs([
    ACTION_COMMENT_MARKER,
    `**#${revert} has reverted this pull request together with ${abbreviateList(others.map((other) => `#${other}`))}.** If it was not at fault, ${again} to land it once more.`,
  ]);
}

/** Reports on the other three parts of the plan. A unit that has not finished is followed on its own pull request. */
function otherPartLines({ rows, released = [], due = [] }: MergeStatusView): readonly string[] {
  const progress = (row: MergeStatusRow): string => {
    const rest = isSettledStatus(row) ? "" : `, ${statusLabel(row)}, and continues where it was merged`;
    return `${markdownCode(row.unit)} is on ${row.applied} of ${plural(row.targets, "node")}${rest}`;
  };
  const down = downNodes([...rows, ...released, ...due]);
  const returns =
    down.length === 1
      ? "is marked down, and catches up when it returns"
      : "are marked down, and catch up when they return";

  return [
    ...(released.length === 0 ? [] : [`- **This merge releases** earlier work: ${released.map(progress).join("; ")}.`]),
    ...(due.length === 0 ? [] : [`- **Due anyway:** ${due.map(progress).join("; ")}.`]),
    ...(down.length === 0 ? [] : [`- **Not now:** ${markdownCode(formatNodeNames(down))} ${returns}.`]),
  ];
}

function downNodes(rows: readonly MergeStatusRow[]): readonly string[] {
  return [...new Set(rows.flatMap(({ down = [] }) => down))].sort();
}

/** Whoever promotes a later merge must know that it contains an earlier one, which nobody may have approved. */
function carriedLines({ promotion }: MergeStatusView): readonly string[] {
  return promotion?.carried.length ? [carriedParagraph(promotion.carried)] : [];
}

/** Says that no run changes a node until a refusal is resolved. */
export function describeBlockedRuns(issue: number): string {
  return `**Runs are refused because of a later merge, so nothing continues until #${issue} is resolved.**`;
}

function paragraphs(...blocks: readonly (readonly string[])[]): string {
  return `${blocks.flatMap((lines) => (lines.length === 0 ? [] : lines.join("\n"))).join("\n\n")}\n`;
}

function statusHeadline(view: MergeStatusView): string {
  const own = headline(view);
  const unreturned = describeUnreturned(view.findings);
  if (unreturned === null) return own;
  return own === NO_CHANGE ? unreturned : `${own}, but ${unreturned}`;
}

function headline(view: Omit<MergeStatusView, "run">): string {
  const { rows, replaced, shared = [], released = [], refusal, wasInvalid } = view;
  if (refusal !== null) return "not applied";
  if (wasInvalid) return "its files were not valid, and a later change corrected or reverted them";
  if (rows.length === 0 && shared.length > 0) return "continues with an earlier change";
  if (rows.length === 0 && replaced.length > 0) return "replaced by a later change";
  if (rows.length === 0 && view.deleted?.length) return "applied";
  if (rows.length === 0) return released.length === 0 ? NO_CHANGE : "releases earlier work";

  const failed = rows.flatMap((row) => (row.standing === "failed" ? row.failed : []));
  if (failed.length > 0) return describeFailures(failed, rows);

  const open = rows.filter((row) => !isSettledStatus(row));
  const shown = open.length > 0 ? open : rows.filter(({ standing }) => standing !== "applied");
  const labels = [...new Set(shown.map(statusLabel))];
  if (open.length > 0) return labels.join(", ");
  const part = describeFinishedPart(view);
  return labels.length === 0 ? `applied${part}` : `finished${part} (${labels.join(", ")})`;
}

/** Says how far a failure has reached, as in "failed on stg-01 (rolled back, production untouched)". */
function describeFailures(failed: MergeRow["failed"], rows: readonly MergeStatusRow[]): string {
  const [first = "", ...others] = new Set(failed.map(({ node }) => node));
  const last = rows.flatMap(({ stages }) => (stages.length > 1 ? stages.slice(-1) : []));
  const isUntouched =
    last.some(({ targets }) => targets > 0) &&
    last.every((stage) => stage.applied === 0 && stage.failed === 0 && !stage.hasDrained);
  const limits = [
    ...(failed.every(({ outcome }) => outcome === "rolled-back") ? ["rolled back"] : []),
    ...(isUntouched ? [`${markdownText(last[0]?.name ?? "")} untouched`] : []),
  ];
  return `failed on ${markdownCode(first)}${others.length > 0 ? " and others" : ""}${limits.length === 0 ? "" : ` (${limits.join(", ")})`}`;
}

function statusLabel({ standing, isUnknown, isUnreviewed, heldBy }: MergeStatusRow): string {
  if (heldBy !== undefined) return `held by the rollback of ${heldBy}`;
  if (isUnreviewed) return "held for a review";
  if (standing === "due") return "in progress";
  return standing === "staged" ? "waiting for the next stage" : labelStatus({ standing, isUnknown });
}

function table(rows: readonly MergeStatusRow[]): readonly string[] {
  const names = rows[0]?.stages.map(({ name }) => markdownText(name)) ?? [];
  const line = (cells: readonly string[]): string => `| ${cells.join(" | ")} |`;
  const count = ({ applied, targets }: MergeStatusRow["stages"][number]): string =>
    targets === 0 ? "–" : `${applied} of ${targets}${applied === targets ? " ✓" : ""}`;

  return [
    line(["unit", ...names, "status"]),
    line(["---", ...names.map(() => "--:"), "---"]),
    ...rows.slice(0, MAX_ROWS).map((row) => line([markdownCode(row.unit), ...row.stages.map(count), statusLabel(row)])),
    ...(rows.length > MAX_ROWS ? ["", `and ${rows.length - MAX_ROWS} more units`] : []),
  ];
}

function problemLines(rows: readonly MergeStatusRow[]): readonly string[] {
  const all = rows.filter(({ standing, detail }) => standing !== "due" && detail !== "");
  return [
    ...all.slice(0, MAX_PROBLEMS).flatMap(unitProblemLines),
    ...(all.length > MAX_PROBLEMS ? [`- and ${all.length - MAX_PROBLEMS} more units`] : []),
  ];
}

function unitProblemLines({
  unit,
  detail,
  failed,
  quotedNodes = [],
  schedule = "",
}: MergeStatusRow): readonly string[] {
  const repeatsFailure = failed.some(({ node, message }) => message !== "" && quotedNodes.includes(node));
  return [
    `- ${markdownCode(unit)}: ${repeatsFailure ? "failed on" : markdownText(truncateText(detail, 400))}`,
    ...failed.slice(0, MAX_FAILURES).map((failure) => `  ${failureLine(failure)}`),
    ...(failed.length > MAX_FAILURES ? [`  - and ${failed.length - MAX_FAILURES} more nodes`] : []),
    ...savedLogsLines(unit, failed).map((line) => `  ${line}`),
    ...(repeatsFailure && schedule !== "" ? [`- ${markdownCode(unit)}: ${markdownText(schedule)}`] : []),
  ];
}

/**
 * On the pull request itself, `promote` and `revert` need no unit, so one comment serves all of them. Reverting it whole
 * may conflict once a later change has replaced a part, so `revert` then keeps its unit.
 */
function nextLines({ rows, replaced, promotion, blockedBy }: MergeStatusView): readonly string[] {
  if (blockedBy != null && !rows.every(isSettledStatus)) return [describeBlockedRuns(blockedBy)];

  const lines = failuresFirst(rows).flatMap(({ steps, standing }) => {
    const commands = steps.flatMap((step) => {
      if (step.do === "promote" && promotion !== undefined)
        return promotionCommands(promotion, step.needsReason === true);
      const revertsFailure = step.do === "revert" && standing === "failed" && replaced.length === 0;
      const needsNoUnit = step.do === "promote" || revertsFailure;
      return markdownAdvice([needsNoUnit ? { ...step, unit: "" } : step]);
    });
    const advice = commands.join(", or ");
    if (standing === "due") return ["The run continues by itself. If none is active, comment `/rollcall reconcile`."];
    if (standing === "staged" && advice === "") return promotion === undefined ? [] : [describeUnready(promotion)];

    const isEarly = steps.some((step) => "needsReason" in step);
    const isOptional = standing === "out-of-hours" || (standing === "staged" && isEarly);
    if (isOptional) return [`The first scheduled run after that time continues. To continue now, comment ${advice}.`];
    if (standing === "staged") return [`**next:** someone with write access comments ${advice}`];
    return advice === "" ? [] : [`**next:** ${advice}`];
  });
  return [...new Set(lines)].slice(0, MAX_PROBLEMS).flatMap((line, index) => (index === 0 ? [line] : ["", line]));
}

function refusalLines({ code, message, hint }: NonNullable<MergeStatusView["refusal"]>): readonly string[] {
  return [
    `${markdownCode(code)}: ${markdownText(truncateText(message, 1000))}. No node was changed.`,
    "",
    `**next:** ${markdownAdvice(hint)}`,
  ];
}
