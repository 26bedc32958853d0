import type { IgnoredDrift } from "../../desired/desired-state.ts";
import type { RecordedItem } from "../../observed/recorded-items.ts";

/** Returns the `drift.ignore` entry that matches a node's drift item, or undefined if none does. */
export type DriftIgnoreMatcher = (node: string, item: Pick<RecordedItem, "resource">) => IgnoredDrift | undefined;

/** Builds a matcher for the `drift.ignore` entries that have not expired. */
export function driftIgnoreMatcher(entries: readonly IgnoredDrift[], now: Date): DriftIgnoreMatcher {
  const live = entries.filter((entry) => !isExpiredIgnore(entry, now));
  return (node, { resource }) => live.find((entry) => entry.host === node && entry.resource === resource.id);
}

/** Returns whether an ignore entry has expired. A plain date lasts until the end of that day in UTC. */
export function isExpiredIgnore({ until }: IgnoredDrift, now: Date): boolean {
  const end = Date.parse(until) + (/T/.test(until) ? 0 : DAY_MS);
  return end <= now.getTime();
}

const DAY_MS = 86_400_000;
