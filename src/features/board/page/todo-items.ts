import { plural } from "../../../kit/text.ts";
import { adviceForNodes, isLeftToNextRun, isSameAdvice, MAX_NAMED_NODES } from "../../../model/combine-advice.ts";
import type { Board, BoardUnit, PendingNode } from "../../../model/document/board.ts";
import { type Advice, formatAdvice } from "../../../model/next-step.ts";
import { groupNodeMessages, type NodeGroupMessage } from "../../../output/text/node-groups.ts";
import { formatNodeNames } from "../../../output/text/node-names.ts";
import { listBackupTodos } from "../backup-todos.ts";
import { boardBlock, describeNodesBehind, pendingReasonLabel } from "../board-view.ts";
import { listBrokenTodos } from "../broken-todos.ts";
import { STATUS_LABELS } from "../status-labels.ts";
import type { PageView } from "./page-view.ts";
import { formatCount } from "./words.ts";

/** One item on the board page's to-do list. It may cover several nodes and units. */
export interface TodoItem {
  /** The affected node or unit, such as `web-03` or `role:edge`. */
  readonly subject: string;
  /** A short description of the problem, such as `changed on the node`. */
  readonly what: string;
  /** The units that are blocked by this problem. It is empty if the subject is the unit. */
  readonly units: readonly string[];
  /** When the problem began (RFC 3339), or null if that is unknown. */
  readonly since: string | null;
  readonly why: readonly string[];
  readonly advice: Advice;
}

/** The symbol for a pending node: waiting for its turn, needing an operator, or unreachable. */
export type PendingSymbol = "waits" | "you" | "silent";

const SILENT = new Set(["unreachable", "stale", "never-reported", "down"]);
/** The pending reasons that do not indicate a problem with the node. */
const WAITS = new Set([
  ...["due", "waiting", "paused", "canceled", "leaving"],
  ...["unfinished", "unread", "secret-changed", "other-digest"],
]);

export function pendingSymbolOf({ reason, advice }: Pick<PendingNode, "reason" | "advice">): PendingSymbol {
  if (isLeftToNextRun(advice) || WAITS.has(reason)) return "waits";
  return SILENT.has(reason) ? "silent" : "you";
}

/** Builds the to-do list, with units before unreachable nodes. Items that need the same command are merged. */
export function todoItemsOf({ board, silent }: Pick<PageView, "board" | "silent">): readonly TodoItem[] {
  const units = board.units.filter(({ enforced }) => enforced).flatMap(causesOfUnit);
  const byCommand = Map.groupBy(units, (cause) => formatAdvice(cause.advice) || cause);
  const others = [...listBrokenTodos(board), ...listBackupTodos(board)].map((todo) => ({
    ...todo,
    units: [],
    since: null,
  }));
  return [...[...byCommand.values()].map(merged), ...silence(silent), ...others, ...damage(board)];
}

/** Removes the error messages that the list of causes already shows, so that the page gives each of them once. */
export function stripRepeatedErrors(text: string, causes: readonly TodoItem[]): string {
  for (const { why } of causes)
    for (const line of why) if (text.endsWith(` ${line}`)) return text.slice(0, -line.length).replace(/:? $/, "");
  return text;
}

/** Returns the units that the next run will advance. */
export function unitsDueNextRun({ units }: Board): readonly BoardUnit[] {
  return units.filter(({ enforced, next }) => enforced && isLeftToNextRun(next.advice));
}

function causesOfUnit(unit: BoardUnit): readonly TodoItem[] {
  const stuck = unit.pending.filter((node) => pendingSymbolOf(node) === "you");
  const words = stuck.map(({ node, reason, since, detail, shortDetail, advice }) => ({
    node,
    kind: reason,
    since,
    advice,
    what: shortDetail ?? detail,
  }));

  const groups = groupNodeMessages(words, true);
  const causes = groups.flatMap(({ nodes, kind, since, what, advice }): readonly TodoItem[] =>
    advice.length === 0
      ? []
      : [
          {
            ...about(nodes, what),
            what: pendingReasonLabel(kind),
            units: [unit.unit],
            since,
            advice: adviceForNodes(advice, nodes, unit.unit),
          },
        ],
  );

  const held = groups.filter(({ advice }) => advice.length === 0);
  const isTold =
    unit.next.advice.length === 0
      ? held.length === 0
      : causes.some(({ advice }) => isSameAdvice(advice, unit.next.advice));
  const isOther = unit.standing === "silent" || isLeftToNextRun(unit.next.advice);
  return isTold || isOther ? causes : [wholeUnit(unit, held), ...causes];
}

/** Builds the to-do item for a problem that blocks a whole unit, such as a failure, a pause or a missing secret. */
function wholeUnit(unit: BoardUnit, held: readonly NodeGroupMessage[]): TodoItem {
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
      (part) => part !== "",
    ),
    advice: next.advice,
  };
}

const MAX_REASONS = 3;

function merged(causes: readonly TodoItem[]): TodoItem {
  const [first] = causes as readonly [TodoItem, ...TodoItem[]];
  const all = <Item>(of: (cause: TodoItem) => readonly Item[]): readonly Item[] => [...new Set(causes.flatMap(of))];
  return {
    ...first,
    what: all(({ what }) => [what]).join(", "),
    units: all(({ units }) => units),
    why: all(({ why }) => why),
  };
}

/** Builds the to-do items for unreachable nodes, listing each node once however many units it blocks. */
function silence(unreachable: PageView["silent"]): readonly TodoItem[] {
  const words = unreachable.map(({ node, reason, since, detail, advice, behind }) => {
    const through = behind.length === 0 ? [] : [`cuts off ${describeNodesBehind(behind)}`];
    return { node, kind: reason, since, what: [detail, ...through].join("; "), advice };
  });
  return groupNodeMessages(words, true).map(({ nodes, since, what, advice }) => ({
    ...about(nodes, what),
    what: what === "" ? "not checked lately" : nodes.length === 1 ? "does not answer" : "do not answer",
    units: [],
    since,
    // For a large group the command names only one node, which is enough to diagnose them all.
    advice: adviceForNodes(advice, nodes.length <= MAX_NAMED_NODES ? nodes : nodes.slice(0, 1), ""),
  }));
}

/** Names a few nodes in the subject, or gives their count if there are many. */
function about(nodes: readonly string[], detail: string): Pick<TodoItem, "subject" | "why"> {
  const why = detail === "" ? [] : [detail];
  if (nodes.length <= FEW) return { subject: formatNodeNames(nodes), why };
  return { subject: `${formatCount(nodes.length)} nodes`, why: [...why, formatNodeNames(nodes)] };
}

const FEW = 3;

function damage({ damaged }: Board): readonly TodoItem[] {
  if (damaged.length === 0) return [];
  const why = damaged.slice(0, MAX_REASONS).map(({ path, message }) => `${path}: ${message}`);
  const what = `${plural(damaged.length, "file")} cannot be read and ${damaged.length === 1 ? "is" : "are"} ignored`;
  return [{ subject: "the observed state", what, units: [], since: null, why, advice: [] }];
}
