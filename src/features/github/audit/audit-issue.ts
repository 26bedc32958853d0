import { formatTimestamp } from "../../../kit/format-timestamp.ts";
import { plural } from "../../../kit/text.ts";
import { adviceOf } from "../../../model/next-step.ts";
import { itemName } from "../../../model/node/resource-name.ts";
import { markdownAdvice } from "../../../output/markdown/comment-advice.ts";
import { markdownCode } from "../../../output/markdown/markdown-text.ts";
import { agingLines, overdueByKind } from "../../../output/text/aging-lines.ts";
import { nodeNames, type Phrase, phrase, phraseMarkdown } from "../../../output/text/phrase.ts";
import type { KeepOffer } from "../../../plan/keep/keep-refusals.ts";
import { describeManualChange, type ManualChange } from "../../../plan/keep/manual-change.ts";
import { splitBrokenResources } from "../../../plan/status/broken-resources.ts";
import type { NodeFinding } from "../../../plan/status/excluded-findings.ts";
import { auditSections, DRIFT_TITLE, UNREACHABLE_TITLE } from "../../audit/report/audit-sections.ts";
import type { AuditCause, AuditSection, AuditView } from "../../audit/report/audit-view.ts";
import { nameResource } from "../../audit/report/describe-difference.ts";
import { unhealthyCauses } from "../../audit/report/drift-causes.ts";
import { isUnhealthy, type Suspect, unhealthyMarkLines, unhealthyTitle } from "../../audit/report/suspects.ts";
import { countUnreachable } from "../../board/board-view.ts";

/** The hidden marker on the first line of the audit's GitHub issue. */
export const AUDIT_ISSUE_MARKER = "<!-- rollcall:audit -->";

export interface AuditIssueContext {
  /** The URL of the workflow run, or null if there is none. */
  readonly run: string | null;
  readonly at: Date;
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
 * Returns true if the audit found something to report: drift, failed jobs, drained or unreachable nodes, overdue facts,
 * outdated down marks, damage or an empty result.
 */
export function needsAuditIssue(view: AuditView): boolean {
  const {
    corrective,
    intentional,
    hadObservedState,
    unreachable,
    verdicts,
    damaged,
    unread,
    nothing,
    leftovers = [],
  } = view;
  return (
    corrective.length > 0 ||
    (view.revoked?.length ?? 0) > 0 ||
    (view.exposedSecrets?.length ?? 0) > 0 ||
    view.drained.length > 0 ||
    view.broken.length > 0 ||
    leftovers.length > 0 ||
    (view.behind?.length ?? 0) > 0 ||
    view.aging.some(({ overdue }) => overdue) ||
    (!hadObservedState && intentional.length > 0) ||
    unreachable.length > 0 ||
    unread.length > 0 ||
    nothing !== null ||
    damaged.length > 0 ||
    verdicts.some(({ standing }) => standing !== "down")
  );
}

export function auditTitle(view: AuditView, suspects: readonly Suspect[] = []): string {
  const drifted = new Set(view.corrective.filter((finding) => !isUnhealthy(finding)).map(({ node }) => node)).size;
  const drained = new Set(view.drained.map(({ node }) => node)).size;
  const behind = new Set(view.behind?.map(({ node }) => node)).size;
  const revoked = new Set(view.revoked?.map(({ node }) => node)).size;

  const { jobs, others } = splitBrokenResources(view.broken);
  const unreachable = countUnreachable(view.unreachable);
  const parts = [
    ...unhealthyTitle(view.corrective, suspects),
    ...(revoked === 0 ? [] : [`revoked access still works on ${plural(revoked, "node")}`]),
    ...(view.exposedSecrets?.length ? ["secrets are exposed"] : []),
    ...(drained === 0 ? [] : [`${plural(drained, "node")} out of service`]),
    ...(jobs.length === 0 ? [] : [plural(jobs.length, "failed job")]),
    ...(others.length === 0 ? [] : [`${plural(others.length, "resource")} not working`]),
    ...(view.leftovers?.length ? [plural(view.leftovers.length, "unanswered leftover")] : []),
    ...(behind === 0 ? [] : [`${plural(behind, "node")} behind on upgrades`]),
    ...overdueByKind(view.aging).map(
      ({ kind, overdue }) => `${plural(agingLines(overdue).length, kind.noun)} ${kind.lapse}`,
    ),
    ...(unreachable === 0 ? [] : [`${plural(unreachable, "node")} not responding`]),
    ...(drifted === 0
      ? []
      : [`${plural(drifted, "node")} ${drifted === 1 ? "differs" : "differ"} from the repository`]),
    ...(view.hadObservedState || view.intentional.length === 0 ? [] : ["nodes differ, no earlier run to compare with"]),
    ...(view.unread.length > unreachable ? [`${view.unread.length} not read`] : []),
    ...(view.damaged.length === 0 ? [] : ["the observed state is unreadable"]),
  ];
  return `Audit: ${parts.length === 0 ? (view.nothing ?? "needs attention") : parts.join(", ")}`;
}

/** Renders the body of the audit's GitHub issue, shortening its lists until it fits into `limit` characters. */
export function auditIssue(view: AuditView, frame: AuditIssueContext, limit: number): string {
  const sections = auditSections(view, frame.suspects);
  let text = "";
  for (const detail of STAGES) {
    text = withDetail(view, sections, frame, detail);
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

/** A section shows this many causes, and folds the rest. */
const MAX_OPEN_CAUSES = 6;
const DAY_MS = 86_400_000;

function withDetail(
  view: AuditView,
  sections: readonly AuditSection[],
  frame: AuditIssueContext,
  detail: Detail,
): string {
  const { nothing, recorded } = view;
  const { run, at } = frame;
  const markdown = (words: Phrase): string => phraseMarkdown(words, detail);
  const linesOf = ({ kind, causes }: AuditSection): readonly string[] =>
    limited(causes, detail, (cause) => causeLine(cause, kind, at, detail));
  const notes = sections.filter(({ kind }) => kind === "note");

  // Each fold follows the section whose findings it concerns.
  const folds = new Map([
    [UNREACHABLE_TITLE, fold("To let runs skip a node that stays down", downLines(view, detail))],
    [DRIFT_TITLE, fold("To read an edit first, or to keep it", keepLines(frame, detail))],
  ]);

  const facts = [
    `Audit of ${plural(view.outcomes.length, "node")} at ${formatTimestamp(at.toISOString())}`,
    `generation ${view.generation}`,
    ...(run === null ? [] : [`[full reports](${run})`]),
    "Each audit updates this issue, and closes it when all is in order.",
  ];

  return [
    AUDIT_ISSUE_MARKER,
    ...unhealthyMarkLines(view.corrective),
    ...(nothing === null ? [] : [markdown(phrase`**${nothing}**`), ""]),
    ...(recorded.ok === false
      ? [
          "> [!WARNING]",
          markdown(phrase`> Not recorded: **${recorded.code}** ${recorded.message}. ${recorded.hint}`),
          "",
        ]
      : []),
    ...sections
      .filter(({ kind }) => kind !== "note")
      .flatMap((section) => {
        const lines = linesOf(section);
        const rest = fold(`${section.causes.length - MAX_OPEN_CAUSES} more`, lines.slice(MAX_OPEN_CAUSES));
        return [
          `#### ${capitalized(section.title)}`,
          "",
          ...lines.slice(0, MAX_OPEN_CAUSES),
          "",
          ...rest,
          ...(folds.get(section.title) ?? []),
        ];
      }),
    ...[...folds].flatMap(([title, lines]) => (sections.some((section) => section.title === title) ? [] : lines)),
    ...fold(
      `Notes: ${notes.map(({ title }) => title).join("; ")}`,
      notes.flatMap((section) => [`**${capitalized(section.title)}**`, "", ...linesOf(section), ""]),
    ),
    `<sub>${facts.join(" · ")}</sub>`,
    "",
  ].join("\n");
}

/** Renders failing health checks with their steps, as the issue lists them. */
export function unhealthyLines(
  findings: readonly NodeFinding[],
  suspects: readonly Suspect[],
  at: Date,
): readonly string[] {
  const causes = unhealthyCauses(findings, suspects, (unit) => [{ do: "show-status", unit }]);
  const detail = { lines: 50, characters: 300 };
  return [
    "#### Failing health checks",
    "",
    ...limited(causes, detail, (cause) => causeLine(cause, "problem", at, detail)),
  ];
}

/** A problem has its step on a line of its own. A change takes one line, and leaves other ways to its pull request. */
function causeLine(cause: AuditCause, kind: AuditSection["kind"], at: Date, detail: Detail): string {
  const { words, advice, purpose, since, pullRequest } = cause;
  const isOld = typeof since === "string" && at.getTime() - Date.parse(since) > DAY_MS / 2;
  const line = `- ${phraseMarkdown(words, detail)}${isOld ? ` (first seen ${formatTimestamp(since)})` : ""}`;
  if (advice.length === 0) return line;

  const steps = kind === "problem" ? advice : adviceOf(advice).slice(0, 1);
  const step = markdownAdvice(steps, pullRequest ? ` on #${pullRequest}` : "");
  const next = [...(step.startsWith("`/") ? ["comment"] : []), step, steps.at(-1)?.effect === undefined ? purpose : ""];
  return `${line}${kind === "problem" ? "\n  **next:**" : " · next:"} ${next.filter(Boolean).join(" ")}`;
}

function keepLines({ keepOffers }: AuditIssueContext, detail: Detail): readonly string[] {
  const offers = [...keepOffers];
  const readable = offers.find(([, offer]) => offer.kind === "offered" && offer.change.has("content"));
  const check =
    readable && `To read the edits on a node, comment ${markdownCode(`/rollcall check ${readable[0].node}`)}.`;

  const alike = Map.groupBy(offers, ([{ node, item }, offer]) =>
    JSON.stringify([itemName(item), offer.kind === "offered" ? node : offer]),
  );
  const lines = limited([...alike.values()], detail, (those) => {
    const [[{ node, item }, offer]] = those as [[NodeFinding, KeepOffer]];
    const nodes = nodeNames(those.map(([finding]) => finding.node));
    const edit = phraseMarkdown(phrase`- ${nameResource(item)} on ${nodes}`, detail);
    if (offer.kind === "adopted")
      return `${edit}\n  - Already kept: a merged change declares this edit, and waits for its rollout`;
    if (offer.kind === "refused") return `${edit}\n  - Cannot be kept: ${phraseMarkdown(phrase`${offer.why}`, detail)}`;
    const line = keepOfferLine(node, item, offer.change);
    return line.length > detail.characters + 200 ? edit : `${edit}\n${line}`;
  });
  return [...(check ? [check, ""] : []), ...lines];
}

function downLines({ unreachable }: AuditView, detail: Detail): readonly string[] {
  return limited(unreachable, detail, ({ node }) => `- Comment ${markdownAdvice([{ do: "mark-down", node }])}`);
}

/** Renders the line that offers to keep a manual change. `/rollcall keep` takes only what such a line shows. */
export function keepOfferLine(node: string, item: Parameters<typeof itemName>[0], change: ManualChange): string {
  const name = itemName(item);
  const command = `/rollcall keep ${node} ${/^[\w.:@/+-]+$/.test(name) ? name : JSON.stringify(name)}`;
  return `  - Keep: comment ${markdownCode(command)} <sub>${markdownCode(describeManualChange(change))}</sub>`;
}

function limited<Row>(rows: readonly Row[], { lines }: Detail, line: (row: Row) => string): readonly string[] {
  const more = lines === 0 ? `${rows.length}` : `and ${rows.length - lines} more`;
  return [...rows.slice(0, lines).map(line), ...(rows.length > lines ? [`- ${more}, see the run's artifact`] : [])];
}

function fold(summary: string, lines: readonly string[]): readonly string[] {
  return lines.length === 0 ? [] : [`<details><summary>${summary}</summary>`, "", ...lines, "", "</details>", ""];
}

function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}
