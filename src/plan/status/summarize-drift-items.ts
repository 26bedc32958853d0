import { itemName } from "../../model/node/resource-name.ts";
import type { RecordedItem } from "../../observed/recorded-items.ts";

/**
 * Summarizes drift items, as in `file:/etc/edge (write) and 3 more`. Items that an apply cannot fix show their reasons
 * instead.
 */
export function summarizeDriftItems(items: readonly RecordedItem[]): string {
  const descriptions = items
    .slice(0, 2)
    .map((item) => `${itemName(item)} (${isUnfixableByApply(item) ? why(item) : describeRepair(item)})`);
  return `${descriptions.join(", ")}${items.length > 2 ? ` and ${items.length - 2} more` : ""}`;
}

function describeRepair(item: RecordedItem): string {
  return verb(item) === "start" ? "needs a start" : verb(item);
}

/** Returns the earliest discovery time (RFC 3339) among the items, or null if none has one. */
export function earliestDiscovery(items: readonly RecordedItem[]): string | null {
  const seen = items.flatMap(({ discovered_at }) => discovered_at ?? []);
  return seen.sort((a, b) => Date.parse(a) - Date.parse(b))[0] ?? null;
}

/** Returns whether an apply cannot fix this item, as with a crash-looping service or a directory in the way. */
export function isUnfixableByApply(item: RecordedItem): boolean {
  return verb(item) === "noop";
}

function verb({ action_to_apply: { verb: word } }: RecordedItem): string {
  return word;
}

function why({ action_to_apply: { verb: word, params } }: RecordedItem): string {
  return Array.isArray(params?.reasons) ? params.reasons.join(", ") : word;
}
