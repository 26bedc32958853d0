import { stableJson } from "../kit/stable-json.ts";
import type { NodeReport } from "../model/observed/node-record.ts";
import { itemKey, type RecordedItem, recordedItems, unitOfItem } from "./recorded-items.ts";

/** One look at a node, and of which units it says something, whether the node has them or not. */
export interface NewReport {
  readonly report: NodeReport;
  readonly isCompared: (unit: string) => boolean;
}

/**
 * What a node's report is after another look (DESIGN §4). An item that says the same as before keeps its `discovered_at`, so
 * that drift that did not change gives the same text. Of units that the look says nothing of the previous report still holds,
 * unless another machine stands there now.
 */
export function mergedReport(previous: NodeReport | undefined, { report: next, isCompared }: NewReport): NodeReport {
  const items = recordedItems(next.items);
  if (previous === undefined || previous.machine_id !== next.machine_id) return { ...next, items };
  const before = recordedItems(previous.items);
  const known = new Map(before.map((item) => [itemKey(item), item]));
  const seen = items.map((item) => withFirstSight(item, known.get(itemKey(item))));
  const kept = before.filter((item) => !isCompared(unitOfItem(item)));
  const news = seen.filter((item) => isCompared(unitOfItem(item)));
  const merged = (old: Readonly<Record<string, string>>, own: Readonly<Record<string, string>>) =>
    Object.fromEntries([
      ...Object.entries(old).filter(([unit]) => !isCompared(unit)),
      ...Object.entries(own).filter(([unit]) => isCompared(unit)),
    ]);
  return {
    ...next,
    digests: merged(previous.digests, next.digests),
    against: merged(previous.against, next.against),
    items: recordedItems([...kept, ...news]),
  };
}

function withFirstSight(item: RecordedItem, before: RecordedItem | undefined): RecordedItem {
  if (before?.discovered_at === undefined || meaning(before) !== meaning(item)) return item;
  return { ...item, discovered_at: before.discovered_at };
}

function meaning({ declared, observed, action_to_apply }: RecordedItem): string {
  return stableJson([declared, observed, action_to_apply.verb]);
}
