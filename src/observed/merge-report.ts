import type { NodeProxies, NodeReport } from "../model/observed/node-record.ts";
import type { StackReading } from "../model/observed/stack-reading.ts";
import { withLastKnownBackups } from "./last-known-backups.ts";
import { itemKey, meaningOf, type RecordedItem, recordedItems, rotatedSecrets, unitOfItem } from "./recorded-items.ts";

/** A report from one check of a node, with a predicate for the units that the check covered. */
export interface NewReport {
  readonly report: NodeReport;
  readonly isCompared: (unit: string) => boolean;
  readonly proxies?: NodeProxies | undefined;
  readonly stacks?: StackReading | undefined;
}

/**
 * Merges a new report into a node's previous one. Unchanged items keep their `discovered_at`, so that unchanged drift
 * serializes identically. Units that were not compared keep their old items, unless the machine was replaced.
 */
export function mergedReport(previous: NodeReport | undefined, newReport: NewReport): NodeReport {
  return withLastKnownBackups(mergeItems(previous, newReport), previous);
}

function mergeItems(previous: NodeReport | undefined, { report: next, isCompared }: NewReport): NodeReport {
  const items = recordedItems(next.items);
  if (previous === undefined || previous.machine_id !== next.machine_id) return { ...next, items };

  const before = recordedItems(previous.items);
  const known = new Map(before.map((item) => [itemKey(item), item]));
  const kept = before.filter((item) => !isCompared(unitOfItem(item)));
  const fresh = items
    .filter((item) => isCompared(unitOfItem(item)))
    .map((item) => withFirstSight(item, known.get(itemKey(item))));

  const merged = (old: Readonly<Record<string, string>>, own: Readonly<Record<string, string>>) =>
    Object.fromEntries([
      ...Object.entries(old).filter(([unit]) => !isCompared(unit)),
      ...Object.entries(own).filter(([unit]) => isCompared(unit)),
    ]);

  return {
    ...next,
    digests: merged(previous.digests, next.digests),
    against: merged(previous.against, next.against),
    items: recordedItems([...kept, ...fresh]),
  };
}

function withFirstSight(item: RecordedItem, before: RecordedItem | undefined): RecordedItem {
  if (before?.discovered_at === undefined || before.discovered_at === item.discovered_at) return item;
  const old = rotatedSecrets([before]).join();
  const now = rotatedSecrets([item]).join();
  // A new value of a secret is one finding, whichever version of the resource it is compared with.
  return old === now && (now !== "" || meaningOf(before) === meaningOf(item))
    ? { ...item, discovered_at: before.discovered_at }
    : item;
}
