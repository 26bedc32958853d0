import type { IgnoredDrift } from "../../desired/desired-state.ts";
import type { Proof } from "../../model/observed/marker.ts";
import type { NodeReport } from "../../model/observed/node-record.ts";
import { type RecordedItem, unitOfItem } from "../../observed/recorded-items.ts";
import { isDueOnlyFor } from "../keep/manual-change.ts";

/**
 * Returns the `drift.ignore` entry that covers a node's resource or drift item, or undefined if none does. An entry also
 * covers the restarts and commands that only the repair of ignored resources would cause.
 */
export type DriftIgnoreMatcher = (
  node: string,
  item: RecordedItem | Pick<RecordedItem, "resource">,
) => IgnoredDrift | undefined;

/** Builds a matcher for the `drift.ignore` entries that have not expired. */
export function driftIgnoreMatcher(entries: readonly IgnoredDrift[], now: Date): DriftIgnoreMatcher {
  const live = entries.filter((entry) => !isExpiredIgnore(entry, now));
  return (node, item) => {
    const own = live.filter(({ host }) => host === node);
    return (
      own.find(({ resource }) => resource === item.resource.id) ??
      ("action_to_apply" in item ? findIgnoredCause(item, own) : undefined)
    );
  };
}

function findIgnoredCause(item: RecordedItem, entries: readonly IgnoredDrift[]): IgnoredDrift | undefined {
  const { because } = item.action_to_apply.params ?? {};
  const causes = entries.filter(({ resource }) => Array.isArray(because) && because.includes(resource));
  const ids = causes.map(({ resource }) => resource);
  return isDueOnlyFor(item, ids) ? causes[0] : undefined;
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
