import { plural } from "../../kit/text.ts";
import type { Board, BoardUnit, PendingNode } from "../../model/document/board.ts";
import { GRADES } from "../../model/observed/marker.ts";
import { isCounted } from "../../plan/fleet/board.ts";
import { commandFor } from "../../plan/fleet/unit-status.ts";
import type { PendingReason } from "../../plan/status/cell.ts";
import { GRADE_WORDS } from "../text/grade-words.ts";
import { type GroupWords, type NodeWords, sameWords } from "../text/node-groups.ts";
import { nodeNames } from "../text/node-names.ts";
import { STATUS_LABELS } from "./status-labels.ts";

/** One of the four states of a unit, or what is to be said loudly beside them: as words, for a terminal or a page. */
export interface BoardRow {
  readonly label: "applied" | "claimed" | "pending" | "observed" | "not for me";
  readonly count: number;
  /** None: nobody is in that state. */
  readonly lines: readonly BoardLine[];
}

export interface BoardLine {
  /** `web-01`, or `web-01 … web-12`. */
  readonly names: string;
  /** How many these are. */
  readonly nodes: number;
  readonly what: string;
  /** The command that moves it on; may be empty. */
  readonly hint: string;
}

export interface BoardBlock {
  readonly unit: BoardUnit;
  /** `role:edge v8`. */
  readonly name: string;
  readonly targets: string;
  /** Where it stands, in a few words. */
  readonly standing: string;
  readonly rows: readonly BoardRow[];
  /** Escapes, warnings, ignored signals: never folded. */
  readonly loud: readonly { readonly label: "OVERRIDE" | "warning" | "ignored"; readonly text: string }[];
  /** The command that moves the whole unit on; empty: none, or a row has it. */
  readonly next: string;
}

/** More lines than this in one state are only counted. */
const MAX_LINES = 12;

/**
 * `lasting`: only what stays the same while nothing changes its meaning, for a page that is committed (DESIGN §4). What a node
 * said at the last attempt and when a fact was read again is news each time.
 */
export function boardBlock(unit: BoardUnit, lasting: boolean): BoardBlock {
  const rows: BoardRow[] = [
    { label: "applied", count: unit.applied.length, lines: appliedLines(unit, lasting) },
    { label: "claimed", count: unit.claimed.length, lines: folded(unit.unit, unit.claims.map(claimWords)) },
    {
      label: unit.enforced ? "pending" : "observed",
      count: unit.pending.length,
      lines: folded(unit.unit, unit.pending.map(pendingWords(unit, lasting))),
    },
    { label: "not for me", count: unit.not_for_me.length, lines: folded(unit.unit, unit.not_for_me.map(declineWords)) },
  ];
  return {
    unit,
    name: unit.version === null ? unit.unit : `${unit.unit} v${unit.version}`,
    targets: plural(unit.targets, "target"),
    standing: statusOf(unit),
    rows,
    loud: loudOf(unit),
    next: rows.some(({ lines }) => lines.some(({ hint }) => hint === unit.next.hint)) ? "" : unit.next.hint,
  };
}

/** `2 of 3 units applied.` */
export function boardSummary({ units, silent }: Board): string {
  const wanted = units.filter(isCounted);
  if (wanted.length === 0) return "Nothing to apply: no unit is enforced on any node.";
  const applied = wanted.filter((unit) => !unit.behind).length;
  const away = silent.length === 0 ? "" : ` ${plural(countUnreachable(silent), "node")} without a current answer.`;
  return `${applied} of ${plural(wanted.length, "unit")} applied.${away}`;
}

/** Of whom no row says it already: what was applied there stays applied. */
export function unreachableNote({ units, silent }: Board): Board["silent"] {
  if (silent.length === 0) return [];
  const rows = units.flatMap(({ pending }) => pending.filter(({ reason }) => IS_SILENT.has(reason)));
  const named = new Set(rows.map(({ node }) => node));
  const applied = new Set(units.flatMap((unit) => unit.applied));
  return silent.filter(({ node, hint, behind }) => {
    const own = [node, ...behind];
    return !own.every((one) => named.has(one)) && (hint !== "" || own.some((one) => applied.has(one)));
  });
}

const IS_SILENT: ReadonlySet<string> = new Set(["unreachable", "stale", "never-reported", "cut-off"]);

/** Those behind a silent jump host among them. */
export function countUnreachable(unreachable: readonly { readonly behind: readonly string[] }[]): number {
  return unreachable.reduce((count, { behind }) => count + 1 + behind.length, 0);
}

/** Who is silent, and since when (DESIGN §3.3); without a failed attempt nobody has asked. `lasting`: without what was said at the last one. */
export function describeUnreachable({ since, detail, behind }: Readonly<UnreachableWords>, lasting: boolean): string {
  const what = detail === "" ? "not checked" : "no answer";
  const when = since === null ? "never answered" : `${what} since ${shortMoment(since)}`;
  const through = behind.length === 0 ? "" : `; cuts off ${behindWords(behind)}`;
  return `${when}${through}${lasting || detail === "" ? "" : `: ${detail}`}`;
}

interface UnreachableWords {
  readonly since: string | null;
  readonly detail: string;
  readonly behind: readonly string[];
}

/** `3 nodes behind it (n2 n3 n4)`. */
export function behindWords(behind: readonly string[]): string {
  return `${plural(behind.length, "node")} behind it (${nodeNames(behind)})`;
}

function appliedLines({ applied, grades, oldest_read }: BoardUnit, lasting: boolean): readonly BoardLine[] {
  if (applied.length === 0) return [];
  const graded = GRADES.flatMap((grade) => (grades[grade] === 0 ? [] : `${grades[grade]} ${GRADE_WORDS[grade]}`));
  const read = lasting || oldest_read === null ? [] : [`last verified ${shortMoment(oldest_read)}`];
  const what = [...(graded.length === 0 ? [] : [graded.join(", ")]), ...read].join("; ");
  return [{ names: nodeNames(applied), nodes: applied.length, what, hint: "" }];
}

function claimWords({ node, note, by, at }: BoardUnit["claims"][number]): NodeWords {
  return { node, kind: "claimed", since: null, what: `"${note}" (${by}, ${at.slice(0, 10)})`, hint: "" };
}

function declineWords({ node, reason, by }: BoardUnit["not_for_me"][number]): NodeWords {
  return { node, kind: "declined", since: null, what: `"${reason}" (${by})`, hint: "" };
}

/** What the node or the network said at the last attempt. */
const SAID_ANEW = new Set(["unreachable", "stale"]);
/** What the unit's own line says once for all. */
const SAID_OF_ALL = new Set(["paused", "canceled"]);

/** Nothing is due of what is only observed: how it was seen says it all. */
const OBSERVED = "";

function pendingWords({ next, enforced }: BoardUnit, lasting: boolean): (pending: PendingNode) => NodeWords {
  return ({ node, reason, since, detail, hint }) => {
    if (!enforced && reason === "due") return { node, kind: OBSERVED, since, what: detail, hint };
    if (next.kind === "stopped" && SAID_OF_ALL.has(reason)) return { node, kind: reason, since, what: "", hint: "" };
    const said = lasting && SAID_ANEW.has(reason) ? "" : detail;
    return { node, kind: reason, since, what: withoutCode(reason, said), hint };
  };
}

function folded(unit: string, words: readonly NodeWords[]): readonly BoardLine[] {
  const groups = sameWords(words);
  const shown = groups.length > MAX_LINES ? groups.slice(0, MAX_LINES - 1) : groups;
  const rest = groups.slice(shown.length);
  return [...shown.map((group) => lineOf(group, unit)), ...(rest.length === 0 ? [] : [restLine(rest)])];
}

function lineOf(group: GroupWords, unit: string): BoardLine {
  const { nodes, kind, what } = group;
  const hint = forAll(group.hint, nodes, unit);
  const who = { names: nodeNames(nodes), nodes: nodes.length };
  if (kind === OBSERVED || kind === "claimed" || kind === "declined") return { ...who, what, hint };
  return {
    ...who,
    what: [`${reasonWords(kind)}${sinceOf(group)}`, what].filter((part) => part !== "").join(": "),
    hint,
  };
}

/** One command for all nodes of a group, which runs as it is printed. */
export function forAll(hint: string, nodes: readonly string[], unit: string): string {
  if (!/ NODE$/.test(hint)) return hint.replace(" NODE ", ` ${nodes[0]} `);
  return commandFor(hint.slice(0, -" NODE".length), nodes, unit);
}

function sinceOf({ since, andLater, what }: GroupWords): string {
  if (since === null || what.includes(since)) return "";
  return ` since ${shortMoment(since)}${andLater ? " or later" : ""}`;
}

function restLine(groups: readonly GroupWords[]): BoardLine {
  const kinds = new Map<string, number>();
  for (const { kind, nodes } of groups) kinds.set(kind, (kinds.get(kind) ?? 0) + nodes.length);
  const all = [...kinds.values()].reduce((sum, count) => sum + count, 0);
  const what = [...kinds].map(([kind, count]) => `${count} ${reasonWords(kind) || "only observed"}`).join(", ");
  return { names: "and more", nodes: all, what, hint: "rollcall board --json" };
}

const TELLING: ReadonlySet<BoardUnit["next"]["kind"]> = new Set(["start", "stopped", "waiting", "out-of-hours"]);

/** Of what is left on some nodes their own rows say more. */
function statusOf({ standing, next, pending }: BoardUnit): string {
  const failed = pending.filter(({ reason }) => reason === "failed" || reason === "cut-off").map(({ node }) => node);
  if (standing === "failed" && failed.length > 0) return `failed on ${nodeNames(failed)}`;
  const why = TELLING.has(next.kind) ? next.detail : "";
  return [STATUS_LABELS[standing], why].filter((part) => part !== "").join(": ");
}

function loudOf(unit: BoardUnit): BoardBlock["loud"] {
  return [
    ...unit.escapes.map(({ gate, reason, by, at }) => ({
      label: "OVERRIDE" as const,
      text: `${gate}: "${reason}" (${by}, ${at.slice(0, 10)})`,
    })),
    ...unit.warnings.map((text) => ({ label: "warning" as const, text })),
    ...unit.ignored.map(({ event, why }) => ({ label: "ignored" as const, text: `${event}: ${why}` })),
  ];
}

/** Reasons whose code says too little; of the others it is the words. */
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
  leaving: "to be released",
} satisfies Partial<Record<PendingReason | "waiting", string>>;

export function reasonWords(code: string): string {
  return REASONS[code] ?? code.replaceAll("-", " ");
}

/** Why a unit is pending on one node, in one line. */
export function whyPending({ reason, detail }: Pick<PendingNode, "reason" | "detail">): string {
  return [reasonWords(reason), withoutCode(reason, detail)].filter((part) => part !== "").join(": ");
}

/** What a node said begins with its outcome, which may be the reason itself. */
export function withoutCode(reason: string, detail: string): string {
  return detail.startsWith(`${reason}: `) ? detail.slice(reason.length + 2) : detail;
}

/** Without fractions of a second, which nobody reads. */
export function shortMoment(moment: string): string {
  return moment.replace(/(:\d{2})\.\d+/, "$1");
}
