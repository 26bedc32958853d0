import type { IgnoredDrift } from "../../desired/desired-state.ts";
import type { Proof } from "../../model/observed/marker.ts";
import type { NodeReport } from "../../model/observed/node-record.ts";
import { ignoredCausesOf, isSecretChange, type RecordedItem, unitOfItem } from "../../observed/recorded-items.ts";

/**
 * Returns the `drift.ignore` entry that covers a node's resource or drift item, or undefined if none does. An entry also
 * covers the restarts and commands that only the repair of ignored resources would cause. It never covers a secret's new
 * value, which is a change that the node lacks.
 */
export type DriftIgnoreMatcher = (
  node: string,
  item: RecordedItem | Pick<RecordedItem, "resource">,
) => IgnoredDrift | undefined;

/** Builds a matcher for the unexpired entries. */
export function driftIgnoreMatcher(entries: readonly IgnoredDrift[], now: Date): DriftIgnoreMatcher {
  const live = entries.filter((entry) => !isExpiredIgnore(entry, now));
  return (node, item) => {
    if ("action_to_apply" in item && isSecretChange(item)) return undefined;
    const entryOf = (id: string): IgnoredDrift | undefined =>
      live.find((drift) => drift.host === node && drift.resource === id);
    const causes = "action_to_apply" in item ? ignoredCausesOf(item).map(entryOf) : [];
    // An entry may have expired or been removed since the item was stored.
    return entryOf(item.resource.id) ?? (causes.includes(undefined) ? undefined : causes[0]);
  };
}

/**
 * Lists the ids of the ignored resources that a repair of a unit would reset on a node. The report lacks an edit that
 * followed it, and the proof lacks resources that own nothing, such as an absent file, so both are read.
 */
export function listIgnoredResources(
  { unit, node, proof }: { readonly unit: string; readonly node: string; readonly proof: Proof | null },
  report: NodeReport | undefined,
  ignores: DriftIgnoreMatcher,
): readonly string[] {
  const isReset = (item: RecordedItem): boolean => unitOfItem(item) === unit && item.action_to_apply.verb !== "noop";
  const reported = report?.items.filter(isReset).map(({ resource }) => resource) ?? [];
  const candidates = [...reported, ...(proof?.resources ?? [])];
  return [...new Set(candidates.flatMap((resource) => ignores(node, { resource })?.resource ?? []))];
}

/** Warns of what a repair resets, or returns an empty string if nothing is ignored. */
export function describeIgnoredResources(ids: readonly string[]): string {
  return ids.length === 0 ? "" : `a repair also resets the ignored ${ids.join(", ")}`;
}

/** Returns whether an ignore entry has expired. A plain date lasts until the end of that day in UTC. */
export function isExpiredIgnore({ until }: IgnoredDrift, now: Date): boolean {
  const end = Date.parse(until) + (/T/.test(until) ? 0 : DAY_MS);
  return end <= now.getTime();
}

const DAY_MS = 86_400_000;
