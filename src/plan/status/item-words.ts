import { itemName } from "../../model/node/resource-name.ts";
import type { RecordedItem } from "../../observed/recorded-items.ts";

/** `file:/etc/edge (write), unit:edge.service (start) and 3 more`; why, where nothing can be done about it. */
export function itemsWords(items: readonly RecordedItem[]): string {
  const told = items.slice(0, 2).map((item) => `${itemName(item)} (${isBeyondApply(item) ? why(item) : verb(item)})`);
  return `${told.join(", ")}${items.length > 2 ? ` and ${items.length - 2} more` : ""}`;
}

/** When the first of them was seen first (RFC 3339); null: none says so. */
export function firstSeen(items: readonly RecordedItem[]): string | null {
  const seen = items.flatMap(({ discovered_at }) => discovered_at ?? []);
  return seen.sort((a, b) => Date.parse(a) - Date.parse(b))[0] ?? null;
}

/** An apply does nothing about it: a service that crashes again and again, a directory that stands in the way. */
export function isBeyondApply(item: RecordedItem): boolean {
  return verb(item) === "noop";
}

function verb({ action_to_apply: { verb: word } }: RecordedItem): string {
  return word;
}

function why({ action_to_apply: { verb: word, params } }: RecordedItem): string {
  return Array.isArray(params?.reasons) ? params.reasons.join(", ") : word;
}
