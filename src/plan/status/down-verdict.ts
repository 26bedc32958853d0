import type { DownDeclaration, Node } from "../../desired/desired-state.ts";
import type { Heartbeat } from "../../model/observed/node-record.ts";
import type { ObservedState } from "../../observed/observed-state.ts";

/** The number of days after which a node's down mark expires, so that it cannot outlive its evidence. */
export const DOWN_DAYS = 30;
const DAY_MS = 86_400_000;

export type DownStatus =
  | { readonly standing: "none" }
  /** The node counts as down until `until` (RFC 3339). Only this status keeps a node out of waves. */
  | { readonly standing: "down"; readonly until: string }
  /** The down mark has expired. `until` is null if its date is invalid, in which case it never counted. */
  | { readonly standing: "expired"; readonly until: string | null }
  /** The node's recheck passed at `at` (RFC 3339), after it was marked as down. */
  | { readonly standing: "recovered"; readonly until: string; readonly at: string };

/**
 * Returns whether a node's down mark is still in effect. In doubt it is not, so the node is attempted and any failure
 * is visible.
 */
export function downStatus(down: DownDeclaration | null, heartbeat: Heartbeat | undefined, now: Date): DownStatus {
  if (down === null) return { standing: "none" };
  const since = Date.parse(down.since);
  // Allow a date up to one day in the future, because of time zones. Anything later is invalid.
  if (Number.isNaN(since) || since - now.getTime() > DAY_MS) return { standing: "expired", until: null };
  const until = new Date(since + DOWN_DAYS * DAY_MS).toISOString();
  const passed = lastPass(down, heartbeat);
  const markedAt = /^\d{4}-\d{2}-\d{2}$/.test(down.since) ? since + DAY_MS : since;
  if (passed !== null && Date.parse(passed) > markedAt) return { standing: "recovered", until, at: passed };
  return Date.parse(until) <= now.getTime() ? { standing: "expired", until } : { standing: "down", until };
}

/** Returns whether a node counts as down. Only this may be asked of a mark, because a written one can have lapsed. */
export function isMarkedDown(
  { name, down }: Pick<Node, "name" | "down">,
  { heartbeats }: Pick<ObservedState, "heartbeats">,
  now: Date,
): boolean {
  return downStatus(down, heartbeats.get(name), now).standing === "down";
}

/**
 * Returns when a down node's latest recheck passed, or null if it failed. For `reachable`, any successful read counts.
 */
function lastPass(down: DownDeclaration, heartbeat: Heartbeat | undefined): string | null {
  if (heartbeat === undefined || down.recheck === "never") return null;
  if (heartbeat.recheck !== null) return heartbeat.recheck.passed ? heartbeat.recheck.at : null;
  return down.recheck === "reachable" && heartbeat.failing_since === null ? heartbeat.observed_at : null;
}
