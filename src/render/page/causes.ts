import { groupBy } from "../../kit/group-by.ts";
import { plural } from "../../kit/text.ts";
import type { Board, BoardUnit, PendingNode } from "../../model/document/board.ts";
import { behindWords, boardBlock, forAll, reasonWords, withoutCode } from "../board/board-view.ts";
import { STATUS_LABELS } from "../board/status-labels.ts";
import { type GroupWords, sameWords } from "../text/node-groups.ts";
import { nodeNames } from "../text/node-names.ts";
import type { PageView } from "./page-view.ts";
import { number } from "./words.ts";

/** One thing that a person has to do, however many nodes and units it is about. */
export interface Cause {
  /** `web-03`, or `role:edge` where it is about the unit as a whole. */
  readonly subject: string;
  /** `changed on the node`. */
  readonly what: string;
  /** That wait for it; none where the subject says it. */
  readonly units: readonly string[];
  /** RFC 3339; null: not known. */
  readonly since: string | null;
  readonly why: readonly string[];
  /** The command that moves it on, as every other answer prints it; empty: none does. */
  readonly hint: string;
}

/** How a pending node is drawn: it waits for its turn, it needs somebody, or the node is silent. */
export type Sign = "waits" | "you" | "silent";

const BY_THE_NEXT_RUN = "rollcall reconcile";
const SILENT = new Set(["unreachable", "stale", "never-reported", "down"]);
/** Nothing is wrong with the node itself. */
const WAITS = new Set([
  ...["due", "waiting", "paused", "canceled", "leaving"],
  ...["unfinished", "unread", "secret-changed", "other-digest"],
]);

export function signOf({ reason, hint }: Pick<PendingNode, "reason" | "hint">): Sign {
  if (hint === BY_THE_NEXT_RUN || WAITS.has(reason)) return "waits";
  return SILENT.has(reason) ? "silent" : "you";
}

/** What a person has to do, units first, then silent nodes: one entry a cause, and each command once. */
export function causesOf({ board, silent }: Pick<PageView, "board" | "silent">): readonly Cause[] {
  const units = board.units.filter(({ enforced }) => enforced).flatMap(causesOfUnit);
  const byCommand = groupBy(units, (cause) => (cause.hint === "" ? cause : cause.hint));
  return [...[...byCommand.values()].map(merged), ...silence(silent), ...damage(board)];
}

/** Removes the error messages that the list of causes already shows, so that the page gives each of them once. */
export function withoutRepeats(text: string, causes: readonly Cause[]): string {
  for (const { why } of causes)
    for (const line of why) if (text.endsWith(` ${line}`)) return text.slice(0, -line.length).replace(/:? $/, "");
  return text;
}

/** Units that the next run moves on. */
export function movingOn({ units }: Board): readonly BoardUnit[] {
  return units.filter(({ enforced, next }) => enforced && next.hint === BY_THE_NEXT_RUN);
}

function causesOfUnit(unit: BoardUnit): readonly Cause[] {
  const stuck = unit.pending.filter((one) => signOf(one) === "you");
  const words = stuck.map(({ node, reason, since, detail, hint }) => ({
    node,
    kind: reason,
    since,
    hint: nameless(hint, node),
    what: withoutCode(reason, detail),
  }));
  const groups = sameWords(words);
  const causes = groups.flatMap(({ nodes, kind, since, what, hint }): readonly Cause[] =>
    hint === ""
      ? []
      : [
          {
            ...about(nodes, what),
            what: reasonWords(kind),
            units: [unit.unit],
            since,
            hint: forAll(hint, nodes, unit.unit),
          },
        ],
  );
  const held = groups.filter(({ hint }) => hint === "");
  const isTold = unit.next.hint === "" ? held.length === 0 : causes.some(({ hint }) => hint === unit.next.hint);
  const isOther = unit.standing === "silent" || unit.next.hint === BY_THE_NEXT_RUN;
  return isTold || isOther ? causes : [wholeUnit(unit, held), ...causes];
}

/** What stops all of its nodes: a failure that others wait for, an operator, a secret that is missing. */
function wholeUnit(unit: BoardUnit, held: readonly GroupWords[]): Cause {
  const { standing, next, pending } = unit;
  const stopped = pending.filter(({ reason }) => reason === standing);
  const moments = (held.length > 0 ? held : stopped).flatMap(({ since }) => since ?? []);
  const isFailed = standing === "failed" && held.length > 0;
  const reasons = isFailed ? held.slice(0, MAX_REASONS).map(({ what }) => what) : [next.detail];
  const others = pending.length - held.reduce((sum, { nodes }) => sum + nodes.length, 0);
  return {
    subject: unit.unit,
    what: isFailed ? boardBlock(unit, true).standing : STATUS_LABELS[standing],
    units: [],
    since: moments.sort()[0] ?? null,
    why: [...new Set(reasons), others === 0 ? "" : `${plural(others, isFailed ? "more node" : "node")} pending`].filter(
      (one) => one !== "",
    ),
    hint: next.hint,
  };
}

const MAX_REASONS = 3;

function merged(causes: readonly Cause[]): Cause {
  const [first] = causes as readonly [Cause, ...Cause[]];
  const all = <Item>(of: (cause: Cause) => readonly Item[]): readonly Item[] => [...new Set(causes.flatMap(of))];
  return {
    ...first,
    what: all(({ what }) => [what]).join(", "),
    units: all(({ units }) => units),
    why: all(({ why }) => why),
  };
}

/** Said once, however many units wait for these nodes. */
function silence(unreachable: PageView["silent"]): readonly Cause[] {
  const words = unreachable.map(({ node, reason, since, detail, hint, behind }) => {
    const through = behind.length === 0 ? [] : [`cuts off ${behindWords(behind)}`];
    return { node, kind: reason, since, what: [detail, ...through].join("; "), hint: nameless(hint, node) };
  });
  return sameWords(words).map(({ nodes, since, what, hint }) => ({
    ...about(nodes, what),
    what: what === "" ? "not checked lately" : nodes.length === 1 ? "does not answer" : "do not answer",
    units: [],
    since,
    // One of many tells what is wrong with all.
    hint: forAll(hint, nodes.length <= MAX_NAMED ? nodes : nodes.slice(0, 1), ""),
  }));
}

/** Of a few nodes the names, of more how many they are. */
function about(nodes: readonly string[], detail: string): Pick<Cause, "subject" | "why"> {
  const why = detail === "" ? [] : [detail];
  if (nodes.length <= FEW) return { subject: nodeNames(nodes), why };
  return { subject: `${number(nodes.length)} nodes`, why: [...why, nodeNames(nodes)] };
}

const FEW = 3;

/** So that the same command for another node is the same. */
function nameless(hint: string, node: string): string {
  return hint
    .split(" ")
    .map((word) => (word === node ? "NODE" : word))
    .join(" ");
}

const MAX_NAMED = 8;

function damage({ damaged }: Board): readonly Cause[] {
  if (damaged.length === 0) return [];
  const why = damaged.slice(0, MAX_REASONS).map(({ path, message }) => `${path}: ${message}`);
  const what = `${plural(damaged.length, "file")} cannot be read and ${damaged.length === 1 ? "is" : "are"} ignored`;
  return [{ subject: "the observed state", what, units: [], since: null, why, hint: "" }];
}
