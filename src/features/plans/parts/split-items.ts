import { stableJson } from "../../../kit/stable-json.ts";
import type { PlannedItem } from "../../../model/document/plan-document.ts";
import { plannedContainers } from "../../../model/node/planned-container.ts";
import { isOverwriting } from "../../../plan/document/planned-item.ts";
import { changedLinesOf, linesWithSign, MIXED_TITLE, withoutLines } from "../document/diff-lines.ts";
import { comparable } from "../document/item-groups.ts";

/** The items of one node that is behind main, by their origin. */
export interface SplitItems {
  /** What the node does because of the change. */
  readonly own: readonly PlannedItem[];
  /** What the change does to resources that earlier work changes too. */
  readonly combined: readonly PlannedItem[];
  /** What the change does to main, although the node already has the result. */
  readonly inPlace: readonly PlannedItem[];
  readonly earlier: readonly PlannedItem[];
}

/** Splits what a node does by comparing it with `proposed`, which is what it would do if it had main's tip. */
export function splitItems(whole: readonly PlannedItem[], proposed: readonly PlannedItem[]): SplitItems {
  const counterparts = new Map(proposed.map((item) => [keyOf(item), item]));
  const own: PlannedItem[] = [];
  const combined: PlannedItem[] = [];
  const earlier: PlannedItem[] = [];

  for (const item of whole) {
    const counterpart = counterparts.get(keyOf(item));
    counterparts.delete(keyOf(item));
    if (counterpart === undefined) {
      earlier.push(withDiffTitle(item, "earlier changes"));
    } else if (doesTheSame(item, counterpart)) {
      own.push(item);
    } else {
      combined.push(withDiffBase(counterpart));
      earlier.push(withoutOwnLines(item, counterpart));
    }
  }
  return { own, combined, earlier, inPlace: [...counterparts.values()].map(withDiffBase) };
}

/** Returns whether the change replaces each line that this earlier work has changed, so that none of it reaches the node. */
export function isReplaced(earlier: PlannedItem, proposed: readonly PlannedItem[]): boolean {
  const { content } = proposed.find((item) => keyOf(item) === keyOf(earlier)) ?? {};
  if (earlier.content?.status !== "text" || content?.status !== "text") return false;

  const { diff } = earlier.content;
  const hasSameAdditions = linesWithSign(diff, "+").join("\n") === linesWithSign(content.diff, "+").join("\n");
  return hasSameAdditions && linesWithSign(diff, "-").length <= linesWithSign(content.diff, "-").length;
}

function keyOf({ role, resource, id }: PlannedItem): string {
  return `${role} ${resource} ${id}`;
}

/** A service is restarted once, whichever changes ask for it. */
function doesTheSame(item: PlannedItem, proposed: PlannedItem): boolean {
  if (proposed.kind === "restart" && item.kind === "restart" && plannedContainers(item).length === 0) return true;
  return (isOverwriting(item) && isOverwriting(proposed)) || actionOf(item) === actionOf(proposed);
}

function actionOf(item: PlannedItem): string {
  const { verb, params, runs, content } = comparable(item);
  const { because: _causes, ...settings } = params;
  return stableJson([verb, settings, runs, content]);
}

/** If the change's lines cannot be told apart, as when it edits a line again, the diff stays whole and says so. */
function withoutOwnLines(item: PlannedItem, proposed: PlannedItem): PlannedItem {
  if (item.content?.status !== "text" || proposed.content?.status !== "text") return item;

  const diff = withoutLines(item.content.diff, changedLinesOf(proposed.content.diff));
  if (diff === null || changedLinesOf(diff).length === 0) return withDiffTitle(item, MIXED_TITLE);
  return withDiffTitle({ ...item, content: { status: "text", diff } }, "earlier changes");
}

function withDiffTitle(item: PlannedItem, title: string): PlannedItem {
  return withDiffHeader(item, /^(--- .*\n\+\+\+ .*\t)this change$/m, title);
}

/** Corrects the header of a diff that starts from main's tip, which the node does not have. */
export function withDiffBase(item: PlannedItem): PlannedItem {
  return withDiffHeader(item, /^(--- .*\t)last applied$/m, "main");
}

function withDiffHeader(item: PlannedItem, header: RegExp, words: string): PlannedItem {
  if (item.content?.status !== "text") return item;
  return { ...item, content: { status: "text", diff: item.content.diff.replace(header, `$1${words}`) } };
}
