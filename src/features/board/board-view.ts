import { shortTimestamp } from "../../kit/format-timestamp.ts";
import { plural } from "../../kit/text.ts";
import { AGING_KINDS, readAgingLists } from "../../model/aging/aging-facts.ts";
import { adviceForNodes, isSameAdvice } from "../../model/combine-advice.ts";
import type { Board, BoardUnit, PendingNode } from "../../model/document/board.ts";
import { type Advice, recommendCommand } from "../../model/next-step.ts";
import { VERIFICATION_GRADES } from "../../model/observed/marker.ts";
import { agingLines } from "../../output/text/aging-lines.ts";
import { GRADE_LABELS } from "../../output/text/grade-words.ts";
import { groupNodeMessages, type NodeGroupMessage, type NodeMessage } from "../../output/text/node-groups.ts";
import { formatNodeNames } from "../../output/text/node-names.ts";
import { countsOnBoard } from "../../plan/fleet/board.ts";
import { describePackageList } from "../../plan/stages/package-list.ts";
import type { PendingReason } from "../../plan/status/cell.ts";
import { labelStatus, STATUS_LABELS, UNKNOWN_RESULT } from "./status-labels.ts";

/** One of a unit's states with the nodes that are in it, as text for a terminal or page. */
export interface BoardRow {
  readonly label: "applied" | "claimed" | "pending" | "observed" | "declined";
  readonly count: number;
  /** The lines that describe the nodes. The list is empty if no node is in this state. */
  readonly lines: readonly BoardLine[];
}

export interface BoardLine {
  /** The node names, such as `web-01` or `web-01 … web-12`. */
  readonly names: string;
  /** The number of nodes that the line covers. */
  readonly nodes: number;
  readonly what: string;
  readonly advice: Advice;
}

export interface BoardBlock {
  readonly unit: BoardUnit;
  /** The unit and its version, such as `role:edge v8`. */
  readonly name: string;
  readonly targets: string;
  /** A short description of the unit's status. */
  readonly standing: string;
  readonly rows: readonly BoardRow[];
  /** Overrides, warnings and ignored signals, which are always shown in full. */
  readonly loud: readonly {
    readonly label: string;
    /** Set for a line that only informs. */
    readonly isQuiet?: boolean;
    readonly text: string;
  }[];
  /** The suggested next command for the whole unit. It is empty if there is none or a row already shows it. */
  readonly next: Advice;
}

/** The maximum number of lines for one state. The rest are only counted. */
const MAX_LINES = 12;

/**
 * Builds the display block for one unit. `stableOnly` omits volatile details such as check times, for a page that is
 * committed.
 */
export function boardBlock(unit: BoardUnit, stableOnly: boolean): BoardBlock {
  const rows: BoardRow[] = [
    { label: "applied", count: unit.applied.length, lines: appliedLines(unit, stableOnly) },
    { label: "claimed", count: unit.claimed.length, lines: folded(unit.unit, unit.claims.map(claimWords)) },
    {
      label: unit.enforced ? "pending" : "observed",
      count: unit.pending.length,
      lines: folded(unit.unit, unit.pending.map(pendingWords(unit, stableOnly))),
    },
    { label: "declined", count: unit.not_for_me.length, lines: folded(unit.unit, unit.not_for_me.map(declineWords)) },
  ];
  return {
    unit,
    name: nameOf(unit),
    targets: plural(unit.targets, "target"),
    standing: statusOf(unit),
    rows,
    loud: loudOf(unit),
    next: rows.some(({ lines }) => lines.some(({ advice }) => isSameAdvice(advice, unit.next.advice)))
      ? []
      : unit.next.advice,
  };
}

function nameOf({ unit, version, schedule }: BoardUnit): string {
  if (typeof schedule?.round === "number") return `${unit} round ${schedule.round}`;
  return version === null ? unit : `${unit} v${version}`;
}

/** Returns the board's summary line, such as `2 of 3 units applied.` */
export function boardSummary({ units, silent }: Board): string {
  const wanted = units.filter(countsOnBoard);
  if (wanted.length === 0 && units.some(({ standing }) => standing === "scheduled")) return "No round is due.";
  if (wanted.length === 0) return "Nothing to apply: no unit is enforced on any node.";
  const applied = wanted.filter((unit) => !unit.behind).length;
  const away = silent.length === 0 ? "" : ` ${plural(countUnreachable(silent), "node")} without a current answer.`;
  return `${applied} of ${plural(wanted.length, "unit")} applied.${away}`;
}

/** Returns the unreachable nodes that no pending row mentions, because their units still count as applied. */
export function unlistedUnreachableNodes({ units, silent }: Board): Board["silent"] {
  if (silent.length === 0) return [];
  const rows = units.flatMap(({ pending }) => pending.filter(({ reason }) => IS_SILENT.has(reason)));
  const named = new Set(rows.map(({ node }) => node));
  const applied = new Set(units.flatMap((unit) => unit.applied));
  return silent.filter(({ node, advice, behind }) => {
    const own = [node, ...behind];
    return !own.every((node) => named.has(node)) && (advice.length > 0 || own.some((node) => applied.has(node)));
  });
}

const IS_SILENT: ReadonlySet<string> = new Set(["unreachable", "stale", "never-reported", "cut-off"]);

/** Counts unreachable nodes, including those behind an unreachable jump host. */
export function countUnreachable(unreachable: readonly { readonly behind: readonly string[] }[]): number {
  return unreachable.reduce((count, { behind }) => count + 1 + behind.length, 0);
}

/** Describes since when a node has been unreachable or unchecked. `stableOnly` omits the error from the last attempt. */
export function describeUnreachable(
  { since, detail, behind }: Readonly<UnreachableWords>,
  stableOnly: boolean,
): string {
  const what = detail === "" ? "not checked" : "no answer";
  const when = since === null ? "never answered" : `${what} since ${shortTimestamp(since)}`;
  const through = behind.length === 0 ? "" : `; cuts off ${describeNodesBehind(behind)}`;
  return `${when}${through}${stableOnly || detail === "" ? "" : `: ${detail}`}`;
}

interface UnreachableWords {
  readonly since: string | null;
  readonly detail: string;
  readonly behind: readonly string[];
}

/** Describes the nodes behind a jump host, as in `3 nodes behind it (n2 n3 n4)`. */
export function describeNodesBehind(behind: readonly string[]): string {
  return `${plural(behind.length, "node")} behind it (${formatNodeNames(behind)})`;
}

function appliedLines({ applied, grades, oldest_read }: BoardUnit, stableOnly: boolean): readonly BoardLine[] {
  if (applied.length === 0) return [];
  const graded = VERIFICATION_GRADES.flatMap((grade) =>
    grades[grade] === 0 ? [] : `${grades[grade]} ${GRADE_LABELS[grade]}`,
  );
  const read = stableOnly || oldest_read === null ? [] : [`last verified ${shortTimestamp(oldest_read)}`];
  const what = [...(graded.length === 0 ? [] : [graded.join(", ")]), ...read].join("; ");
  return [{ names: formatNodeNames(applied), nodes: applied.length, what, advice: [] }];
}

function claimWords({ node, note, by, at }: BoardUnit["claims"][number]): NodeMessage {
  return { node, kind: "claimed", since: null, what: `"${note}" (${by}, ${at.slice(0, 10)})`, advice: [] };
}

function declineWords({ node, reason, by }: BoardUnit["not_for_me"][number]): NodeMessage {
  return { node, kind: "declined", since: null, what: `"${reason}" (${by})`, advice: [] };
}

/** Pending reasons whose detail comes from the last connection attempt, and so changes between runs. */
const VOLATILE_REASONS = new Set(["unreachable", "stale"]);
/** Pending reasons that the unit's heading already states for all nodes. */
const UNIT_WIDE_REASONS = new Set(["paused", "canceled"]);

/** The empty reason used for observe-only nodes, for which only the detail is shown. */
const OBSERVED = "";

function pendingWords({ next, enforced }: BoardUnit, stableOnly: boolean): (pending: PendingNode) => NodeMessage {
  return ({ node, reason, since, detail, shortDetail = detail, advice }) => {
    if (!enforced && reason === "due") return { node, kind: OBSERVED, since, what: detail, advice };
    if (next.kind === "stopped" && UNIT_WIDE_REASONS.has(reason))
      return { node, kind: reason, since, what: "", advice: [] };
    const what = stableOnly && VOLATILE_REASONS.has(reason) ? "" : shortDetail;
    return { node, kind: reason, since, what, advice };
  };
}

function folded(unit: string, words: readonly NodeMessage[]): readonly BoardLine[] {
  const groups = withInstructionsOnce(groupNodeMessages(words));
  const shown = groups.length > MAX_LINES ? groups.slice(0, MAX_LINES - 1) : groups;
  const rest = groups.slice(shown.length);
  return [...shown.map((group) => lineOf(group, unit)), ...(rest.length === 0 ? [] : [restLine(rest)])];
}

/** A few nodes get a line each, for their `claim` commands, but all have the same instructions. */
function withInstructionsOnce(groups: readonly NodeGroupMessage[]): readonly NodeGroupMessage[] {
  const first = groups.find(({ kind }) => kind === "by-hand");
  return groups.map((group) => (group.kind === "by-hand" && group !== first ? { ...group, what: "as above" } : group));
}

function lineOf(group: NodeGroupMessage, unit: string): BoardLine {
  const { nodes, kind, what } = group;
  const advice = adviceForNodes(group.advice, nodes, unit);
  const who = { names: formatNodeNames(nodes), nodes: nodes.length };
  if (kind === OBSERVED || kind === "claimed" || kind === "declined") return { ...who, what, advice };
  return {
    ...who,
    what: [`${pendingReasonLabel(kind)}${sinceOf(group)}`, what].filter((part) => part !== "").join(": "),
    advice,
  };
}

function sinceOf({ since, andLater, what }: NodeGroupMessage): string {
  if (since === null || what.includes(since)) return "";
  return ` since ${shortTimestamp(since)}${andLater ? " or later" : ""}`;
}

function restLine(groups: readonly NodeGroupMessage[]): BoardLine {
  const kinds = new Map<string, number>();
  for (const { kind, nodes } of groups) kinds.set(kind, (kinds.get(kind) ?? 0) + nodes.length);
  const all = [...kinds.values()].reduce((sum, count) => sum + count, 0);
  const what = [...kinds].map(([kind, count]) => `${count} ${pendingReasonLabel(kind) || "only observed"}`).join(", ");
  return { names: "and more", nodes: all, what, advice: [recommendCommand("board", "--json")] };
}

const TELLING: ReadonlySet<BoardUnit["next"]["kind"]> = new Set(["start", "stopped", "waiting", "out-of-hours"]);

/** Returns the status text for a unit's heading. Details about single nodes are left to the rows. */
function statusOf(unit: BoardUnit): string {
  const { standing, next, schedule } = unit;
  if (schedule === undefined) return rolloutStatusOf(unit);
  const isBetweenRounds = standing === "scheduled" || (standing === "paused" && !TELLING.has(next.kind));
  const status = isBetweenRounds ? `${STATUS_LABELS[standing]}: ${next.detail}` : rolloutStatusOf(unit);
  return status.includes(schedule.detail) ? status : `${status}; ${schedule.detail}`;
}

function rolloutStatusOf({ standing, next, pending }: BoardUnit): string {
  const nodesWith = (code: string): readonly string[] =>
    pending.filter(({ reason }) => reason === code).map(({ node }) => node);
  const failed = nodesWith("failed");
  const cutOff = nodesWith("cut-off");
  if (standing === "failed" && failed.length > 0) return `failed on ${formatNodeNames(failed)}`;
  if (standing === "failed" && cutOff.length > 0) return `${UNKNOWN_RESULT} on ${formatNodeNames(cutOff)}`;

  const why = TELLING.has(next.kind) ? next.detail : "";
  const awaitsData = pending.some(({ reason }) => reason === "data-missing");
  return [labelStatus({ standing, awaitsData }), why].filter((part) => part !== "").join(": ");
}

function loudOf(unit: BoardUnit): BoardBlock["loud"] {
  return [
    ...unit.escapes.map(({ gate, reason, by, at }) => ({
      label: "OVERRIDE",
      text: `${gate}: "${reason}" (${by}, ${at.slice(0, 10)})`,
    })),
    ...unit.warnings.map((text) => ({ label: "warning", text })),
    ...(unit.packages ?? []).map((list) => ({ label: "packages", text: describePackageList(list) })),
    ...agingLines(readAgingLists(unit)).map(({ kind, overdue, text }) => ({
      label: overdue ? "warning" : AGING_KINDS[kind].label,
      isQuiet: !overdue,
      text,
    })),
    ...unit.ignored.map(({ event, why }) => ({ label: "ignored", text: `${event}: ${why}` })),
  ];
}

/** Labels for pending reasons whose code is not self-explanatory. Other codes are shown with spaces for hyphens. */
const REASONS: Readonly<Record<string, string>> = {
  "unsupported-os": "unsupported system",
  disabled: "disabled",
  down: "marked down",
  "never-reported": "never answered",
  stale: "not observed lately",
  "waits-for-secret": "missing secret",
  "proof-lost": "changed on the node",
  "other-machine": "another machine",
  unread: "to be checked",
  "other-digest": "outdated",
  waiting: "waiting for its wave",
  leaving: "to be taken off",
} satisfies Partial<Record<PendingReason | "waiting", string>>;

export function pendingReasonLabel(code: string): string {
  return REASONS[code] ?? code.replaceAll("-", " ");
}

/** Describes in one line why a unit is pending on a node. */
export function describePending({
  reason,
  detail,
  shortDetail = detail,
}: Pick<PendingNode, "reason" | "detail" | "shortDetail">): string {
  return [pendingReasonLabel(reason), shortDetail].filter((part) => part !== "").join(": ");
}
