import { cached } from "../../../kit/cached.ts";
import type { PlannedItem } from "../../../model/document/plan-document.ts";
import type { PlanPart, WorkTime } from "../../../model/document/plan-statement.ts";
import type { NodeRepair } from "./node-repair.ts";
import type { PredictedChange } from "./predict-change.ts";
import type { ProposedChange } from "./proposed-change.ts";
import { isReplaced, type SplitItems, splitItems, withDiffBase } from "./split-items.ts";
import { isRunning, isSooner, type Timing } from "./timings.ts";

type Items = readonly PlannedItem[];

/** One unit on one node. */
export interface Target {
  readonly unit: string;
  readonly node: string;
  /** All that the node does when it gets the unit, if the plan has that. */
  readonly whole: Items;
  readonly repair: NodeRepair | undefined;
}

/** Some of a target's items, and where they belong. */
export interface Placement {
  readonly part: PlanPart;
  readonly when: WorkTime;
  readonly items: Items;
  readonly isCombined?: true;
  readonly isRepair?: true;
}

export const NO_WORK: Items = [];

/** Decides to which parts of the plan the work on one node belongs. */
export function placeWork(target: Target, predicted: PredictedChange): readonly Placement[] {
  const { unit, node, whole, repair } = target;
  const { change, timings, tip } = predicted;
  const timing = timings.get(unit)?.get(node);
  if (timing === "skipped") return [];

  const repaired = (part: PlanPart): readonly Placement[] =>
    repair === undefined ? [] : [{ part, when: "now", items: repair.items, isRepair: true }];
  if (change === null) return [...repaired("this-change"), ...placeOnMain(whole, timing)];

  // A node that joins a waiting stage gets what the stage runs. The newer version is the backlog of the whole stage.
  if (repair !== undefined && change.assigns(unit, node) && !change.promotes(unit))
    return [...repaired("this-change"), ...(timing === undefined ? [] : [backlog(timing)])];

  const onReturn = timing === "down" ? predicted.onReturn.get(node)?.get(unit) : undefined;
  if (onReturn !== undefined) {
    const proposed = predicted.proposed.get(node)?.get(unit) ?? NO_WORK;
    return placeSplit(split(onReturn, proposed), "released", "down", change.affects(unit, node));
  }

  const isRepairDue = tip?.repairs.get(unit)?.has(nameAtTip(node, change)) === true;
  const place = change.affects(unit, node) ? placeOwnWork : placeEarlierWork;
  return [...repaired(isRepairDue ? "due-anyway" : "this-change"), ...place(target, timing, change, predicted)];
}

function placeOnMain(whole: Items, timing: Timing | undefined): readonly Placement[] {
  if (timing === "down") return [backlog(timing)];
  if (timing === undefined || (timing === "held" && whole.length === 0)) return [];
  return [{ part: "this-change", when: timeOf(timing), items: whole }];
}

function placeOwnWork(
  { unit, node, whole, repair }: Target,
  timing: Timing | undefined,
  change: ProposedChange,
  predicted: PredictedChange,
): readonly Placement[] {
  const part = "this-change";
  const proposed = predicted.proposed.get(node)?.get(unit);
  if (timing === undefined) return proposed?.length ? [{ part, when: "in-place", items: fromMain(proposed) }] : [];

  const when = timeOf(timing);
  const lacked = predicted.tip === null ? [] : change.lackedBy(node);
  if (!isRunning(timing) && lacked.includes(unit))
    return [{ part, when, items: fromMain(proposed ?? NO_WORK) }, backlog(timing)];
  if (!isRunning(timing)) return [{ part, when, items: proposed ?? NO_WORK }];
  if (proposed === undefined || lacked.length === 0) return [{ part, when, items: whole }];

  const items = split(whole, proposed);
  const isHotfix = change.isRolledBack(unit) && items.earlier.every((item) => isReplaced(item, proposed));
  if (isHotfix && items.earlier.length > 0) return [{ part, when, items: whole }];

  // A repair to main's version leaves no earlier change in that version's resources. Others may come from a role that waits.
  const isRestored =
    change.isTipVersion(unit, node, repair?.digest) &&
    items.earlier.every(({ resource }) => change.isDeclaredAtTip(unit, node, resource));
  if (isRestored) return placeSplit(items, part, when, true);

  const origins = change.originsOf(unit, node);
  const isDue = origins.every((origin) => compareWithTip(origin, node, "now", change, predicted) !== "sooner");

  return placeSplit(items, timing === "now" && isDue ? "due-anyway" : "released", when, true);
}

/** A change that affects the node has its place there even without items. */
function placeSplit(
  items: SplitItems,
  earlierPart: PlanPart,
  when: WorkTime,
  isAffected: boolean,
): readonly Placement[] {
  const part = "this-change";
  const others: readonly Placement[] = [
    { part, when, items: items.combined, isCombined: true },
    { part, when: "in-place", items: items.inPlace },
    { part: earlierPart, when, items: items.earlier },
  ];
  const own: readonly Placement[] = isAffected ? [{ part, when, items: items.own }] : [];
  return [...own, ...others.filter((placement) => placement.items.length > 0)];
}

function placeEarlierWork(
  { unit, node, whole }: Target,
  timing: Timing | undefined,
  change: ProposedChange,
  predicted: PredictedChange,
): readonly Placement[] {
  if (timing === undefined) return [];
  if (!isRunning(timing)) return change.lackedBy(node).includes(unit) ? [backlog(timing)] : [];

  const placed = (part: PlanPart): readonly Placement[] => [{ part, when: timeOf(timing), items: whole }];
  switch (compareWithTip(unit, node, timing, change, predicted)) {
    // The unit is the same, but the node is not: it has another address or machine, or no longer declines the unit.
    case "not-due":
      return placed("this-change");
    case "sooner":
      return placed("released");
    case "not-sooner":
      if (timing === "now") return placed("due-anyway");
      return change.promotes(unit) ? placed("released") : [backlog(timing)];
  }
}

/** Compares a timing with that of main's tip, both if every node answers and if the unreachable ones stay so. */
function compareWithTip(
  unit: string,
  node: string,
  timing: Timing,
  change: ProposedChange,
  { tip }: PredictedChange,
): "not-due" | "sooner" | "not-sooner" {
  const name = nameAtTip(node, change);
  const before = tip?.timings.get(unit)?.get(name);
  if (before === undefined || before === "skipped") return "not-due";

  const withMerge = tip?.whileUnreachable?.result.get(unit)?.get(node) ?? "skipped";
  const without = tip?.whileUnreachable?.tip.get(unit)?.get(name) ?? "now";
  return isSooner(timing, before) || isSooner(withMerge, without) ? "sooner" : "not-sooner";
}

function nameAtTip(node: string, { formerNames }: ProposedChange): string {
  return formerNames.get(node) ?? node;
}

function backlog(timing: Timing): Placement {
  return { part: "not-now", when: timeOf(timing), items: NO_WORK };
}

function timeOf(timing: Timing): WorkTime {
  if (timing === "now" || timing === "down") return timing;
  return isRunning(timing) ? "later" : "held";
}

/** Nodes of one kind share their lists of items, and must share what is derived from them. */
const splits = new WeakMap<Items, WeakMap<Items, SplitItems>>();
const itemsFromMain = new WeakMap<Items, Items>();

function split(whole: Items, proposed: Items): SplitItems {
  const ofWhole = cached(splits, whole, () => new WeakMap<Items, SplitItems>());
  return cached(ofWhole, proposed, () => splitItems(whole, proposed));
}

function fromMain(items: Items): Items {
  return cached(itemsFromMain, items, () => items.map(withDiffBase));
}
