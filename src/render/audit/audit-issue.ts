import { formatTimestamp } from "../../kit/format-timestamp.ts";
import { abbreviateList, plural } from "../../kit/text.ts";
import { itemName } from "../../model/node/resource-name.ts";
import { describeSecretChange, rotatedSecrets } from "../../observed/recorded-items.ts";
import type { KeepOffer } from "../../plan/keep/keep-refusals.ts";
import { describeManualChange, type ManualChange } from "../../plan/keep/manual-change.ts";
import type { NodeFinding } from "../../plan/status/excluded-findings.ts";
import { staleFacts } from "../../plan/status/stale-facts.ts";
import { unmanagedLogins } from "../../plan/trust/unmanaged-logins.ts";
import { countUnreachable, describeUnreachable } from "../board/board-view.ts";
import { markdownAdvice } from "../github/comment-advice.ts";
import { markdownCode, markdownText } from "../text/markdown-text.ts";
import { reasonList } from "../text/reason-list.ts";
import { truncateText } from "../text/truncate-text.ts";
import { type AuditView, nextCommands, otherWarnings, overdueCertificates } from "./audit.ts";
import { isUnhealthy, type Suspect, suspectLine, unhealthyMarkLines, unhealthyTitle } from "./suspects.ts";

/** The hidden marker on the first line of the audit's GitHub issue. */
export const AUDIT_ISSUE_MARKER = "<!-- rollcall:audit -->";

export interface AuditIssueContext {
  /** The URL of the workflow run, or null if there is none. */
  readonly run: string | null;
  readonly at: Date;
  /** The exit code of the audit. */
  readonly exitCode: number;
  /** What `keep` can do about each manual change. */
  readonly keepOffers: ReadonlyMap<NodeFinding, KeepOffer>;
  readonly suspects?: readonly Suspect[];
}

interface Detail {
  /** The maximum number of lines in each list. */
  readonly lines: number;
  /** The maximum length of each untrusted text. */
  readonly characters: number;
}

/** The levels of detail to try, from the fullest to one that always fits. */
const STAGES: readonly Detail[] = [
  { lines: 5000, characters: 1000 },
  { lines: 1000, characters: 300 },
  { lines: 300, characters: 200 },
  { lines: 100, characters: 160 },
  { lines: 30, characters: 120 },
  { lines: 8, characters: 80 },
  { lines: 0, characters: 80 },
];

/**
 * Returns true if the audit found something to report: drift, failed jobs, drained or unreachable nodes, overdue certificates,
 * outdated down marks, damage or an empty result.
 */
export function needsAuditIssue(view: AuditView): boolean {
  const { corrective, intentional, hadObservedState, unreachable, verdicts, damaged, unread, nothing } = view;
  return (
    corrective.length > 0 ||
    (view.revoked?.length ?? 0) > 0 ||
    view.drained.length > 0 ||
    view.failedJobs.length > 0 ||
    (view.behind?.length ?? 0) > 0 ||
    overdueCertificates(view).length > 0 ||
    (!hadObservedState && intentional.length > 0) ||
    unreachable.length > 0 ||
    unread.length > 0 ||
    nothing !== null ||
    damaged.length > 0 ||
    verdicts.some(({ standing }) => standing !== "down")
  );
}

export function auditTitle(view: AuditView, suspects: readonly Suspect[] = []): string {
  const drifted = new Set(view.corrective.filter((one) => !isUnhealthy(one)).map(({ node }) => node)).size;
  const drained = new Set(view.drained.map(({ node }) => node)).size;
  const behind = new Set(view.behind?.map(({ node }) => node)).size;
  const overdue = overdueCertificates(view).length;
  const revoked = new Set(view.revoked?.map(({ node }) => node)).size;
  const parts = [
    ...unhealthyTitle(view.corrective, suspects),
    ...(revoked === 0 ? [] : [`revoked access still works on ${plural(revoked, "node")}`]),
    ...(drained === 0 ? [] : [`${plural(drained, "node")} out of service`]),
    ...(view.failedJobs.length === 0 ? [] : [plural(view.failedJobs.length, "failed job")]),
    ...(behind === 0 ? [] : [`${plural(behind, "node")} behind on upgrades`]),
    ...(overdue === 0 ? [] : [`${plural(overdue, "certificate")} not renewed`]),
    ...(drifted === 0 ? [] : [`${plural(drifted, "node")} changed`]),
    ...(view.hadObservedState || view.intentional.length === 0 ? [] : ["nodes differ, no earlier run to compare with"]),
    ...(view.unreachable.length === 0 ? [] : [`${countUnreachable(view.unreachable)} not responding`]),
    ...(view.unread.length > countUnreachable(view.unreachable) ? [`${view.unread.length} not read`] : []),
    ...(view.damaged.length === 0 ? [] : ["the observed state is unreadable"]),
  ];
  return `Audit: ${parts.length === 0 ? (view.nothing ?? "needs attention") : parts.join(", ")}`;
}

/** Renders the body of the audit's GitHub issue, shortening its lists until it fits into `limit` characters. */
export function auditIssue(view: AuditView, frame: AuditIssueContext, limit: number): string {
  let text = "";
  for (const detail of STAGES) {
    text = withDetail(view, frame, detail);
    if (text.length <= limit) return text;
  }
  throw new Error(`no stage of the audit's issue fits into ${limit} characters: ${text.length}`);
}

/** Renders the body with which the audit's issue is closed. */
export function closedAuditIssueBody(view: AuditView, { run, at }: AuditIssueContext): string {
  const where = run === null ? "" : ` ([run](${run}))`;
  const words = `The audit of ${formatTimestamp(at.toISOString())}${where} found all ${plural(view.outcomes.length, "node")} in order.`;
  return [AUDIT_ISSUE_MARKER, words, ""].join("\n");
}

function withDetail(
  view: AuditView,
  { run, at, keepOffers, suspects = [] }: AuditIssueContext,
  detail: Detail,
): string {
  const {
    corrective,
    intentional,
    unreachable,
    verdicts,
    damaged,
    expiredIgnores,
    nothing,
    recorded,
    hadObservedState,
  } = view;
  const facts = [
    `Audit of ${formatTimestamp(at.toISOString())}`,
    `generation ${view.generation}`,
    plural(view.outcomes.length, "node"),
    ...(run === null ? [] : [`[run](${run}), with the full reports`]),
  ];
  const stale = verdicts.filter(({ standing }) => standing !== "down");
  const text = (words: string): string => markdownText(truncateText(words, detail.characters));
  return [
    AUDIT_ISSUE_MARKER,
    ...unhealthyMarkLines(corrective),
    facts.join(" · "),
    ...(nothing === null ? [] : ["", `**${text(nothing)}**`]),
    ...(recorded.ok === false
      ? ["", `> [!WARNING]\n> Not recorded: **${recorded.code}** ${text(recorded.message)}. ${text(recorded.hint)}`]
      : []),
    ...section("Last changes of the unhealthy roles, newest first", suspects, detail, suspectLine),
    ...section("Failing health checks", corrective.filter(isUnhealthy), detail, finding),
    ...section(
      "Revoked access that still works",
      view.revoked ?? [],
      detail,
      (one) => `${markdownCode(one.node)} ${markdownCode(one.unit)}: ${text(one.detail)}`,
    ),
    ...section(
      "Out of service",
      view.drained,
      detail,
      (one) => `${markdownCode(one.node)} ${markdownCode(one.unit)}: ${text(one.detail)}`,
    ),
    ...section(
      "Failed jobs",
      view.failedJobs,
      detail,
      (one) => `${markdownCode(one.node)} ${markdownCode(one.unit)}: ${text(one.detail)}`,
    ),
    ...section(
      "Behind on upgrades",
      view.behind ?? [],
      detail,
      (one) => `${markdownCode(one.node)} ${markdownCode(one.unit)}: ${text(one.detail)}`,
    ),
    ...section("Certificates not renewed", overdueCertificates(view), detail, (one) => text(one.text)),
    ...section(
      "Changed on the node. Undo: comment `/rollcall apply NODE` here",
      corrective.filter((one) => !isUnhealthy(one)),
      detail,
      (one) => {
        const offer = keepOffers.get(one);
        if (offer === undefined) return finding(one);
        const line = keepLine(one, offer);
        return line.length > detail.characters + 200 ? finding(one) : `${finding(one)}\n${line}`;
      },
    ),
    ...section(
      hadObservedState
        ? "Waiting for rollout or promotion"
        : "Differs from the repository (no earlier run to compare with)",
      intentional,
      detail,
      finding,
    ),
    ...section(
      "Logins that differ from the repository",
      unmanagedLogins(view.reports),
      detail,
      (login) => `${markdownCode(login.account)} on ${markdownCode(abbreviateList(login.nodes))}: ${text(login.text)}`,
    ),
    ...section(
      "Stale facts",
      staleFacts(view.reports),
      detail,
      (one) => `${markdownCode(one.node)}: ${text(one.detail)}`,
    ),
    ...section(
      "Warnings",
      otherWarnings(view),
      detail,
      (one) => `${markdownCode(one.resource)} on ${markdownCode(one.node)}: ${text(one.detail)}`,
    ),
    ...section(
      "Not responding",
      unreachable,
      detail,
      (one) =>
        `${markdownCode(one.node)} ${text(describeUnreachable(one, false))}. To let runs skip it: ${markdownCode(`/rollcall down ${one.node} --reason "…"`)}`,
    ),
    ...section(
      "Marked down, but outdated",
      stale,
      detail,
      ({ node, standing, reason, by, message, advice }) =>
        `${markdownCode(node)} **${text(standing)}** "${text(reason)}" (${text(by)}): ${text(message)}, next: ${markdownAdvice(advice)}`,
    ),
    ...section(
      "No longer ignored: expired",
      expiredIgnores,
      detail,
      ({ host, resource, reason, until }) =>
        `${markdownCode(host)} ${markdownCode(truncateText(resource, detail.characters))} "${text(reason)}" until ${text(until)}`,
    ),
    ...section(
      "Unreadable in the observed state",
      damaged,
      detail,
      ({ path, message }) => `${markdownCode(truncateText(path, detail.characters))} ${text(message)}`,
    ),
    "",
    ...([...keepOffers.values()].some((offer) => offer.kind === "offered" && offer.change.has("content"))
      ? ["To read an edit before you decide, comment `/rollcall check NODE`.", ""]
      : []),
    ...commandLines(view),
    "<sub>Updated by each audit, closed by the first one that finds everything in order.</sub>",
    "",
  ].join("\n");

  function keepLine({ node, item }: NodeFinding, offer: KeepOffer): string {
    if (offer.kind === "offered") return keepOfferLine(node, item, offer.change);
    return offer.kind === "adopted"
      ? "  - Already kept: a merged change declares this edit, and waits for its rollout"
      : `  - Cannot be kept: ${text(offer.why)}`;
  }

  function finding({ node, unit, item }: NodeFinding): string {
    const { action_to_apply: action, discovered_at: since } = item;
    const codes = [...reasonList(item), ...rotatedSecrets([item]).map(describeSecretChange)];
    const reasons = codes.length > 0 ? ` (${text(codes.join(", "))})` : "";
    const seen = since === undefined ? "" : `, since ${formatTimestamp(since)}`;
    return `${markdownCode(node)} ${markdownCode(unit)} ${markdownCode(truncateText(itemName(item), detail.characters))}: ${action.verb}${reasons}${seen}`;
  }
}

/** Renders the line that offers to keep a manual change. `/rollcall keep` takes only what such a line shows. */
export function keepOfferLine(node: string, item: Parameters<typeof itemName>[0], change: ManualChange): string {
  const name = itemName(item);
  const command = `/rollcall keep ${node} ${/^[\w.:@/+-]+$/.test(name) ? name : JSON.stringify(name)}`;
  return `  - Keep: comment ${markdownCode(command)} <sub>${markdownCode(describeManualChange(change))}</sub>`;
}

function commandLines(view: AuditView): readonly string[] {
  const commands = nextCommands(view);
  return commands.length === 0 ? [] : [...commands.map((command) => `- next: ${markdownAdvice(command)}`), ""];
}

function section<Row>(
  title: string,
  rows: readonly Row[],
  { lines }: Detail,
  line: (row: Row) => string,
): readonly string[] {
  if (rows.length === 0) return [];
  const more = rows.length - lines;
  const rest =
    more > 0 ? [`- ${lines === 0 ? "" : "and "}${more}${lines === 0 ? "" : " more"}, see the run's artifact`] : [];
  return ["", `#### ${title} (${rows.length})`, "", ...rows.slice(0, lines).map((row) => `- ${line(row)}`), ...rest];
}
