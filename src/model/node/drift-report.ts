import type { DriftAction, DriftItem, ResourceTypeName, Severity } from "./drift-item.ts";

/** The drift of one node, as returned by both `check` and `apply`. */
export interface DriftReport {
  /** The report's id, in the form `<run_id>/<host>`. */
  readonly drift_report_id: string;
  readonly run_id: string;
  readonly host: string;
  /** The start time by the controller's clock, in RFC 3339 format and UTC. */
  readonly started_at: string;
  readonly finished_at: string;
  readonly dry_run: boolean;
  /** Whether the report was made before or after the changes. Only `apply` sets it. */
  readonly stage?: "before" | "after";
  readonly items: readonly DriftItem[];
  readonly stats: DriftStats;
}

export interface DriftStats {
  readonly by_severity: Readonly<Partial<Record<Severity, number>>>;
  readonly by_verb: Readonly<Partial<Record<DriftAction, number>>>;
  readonly by_resource_type: Readonly<Partial<Record<ResourceTypeName, number>>>;
}

export function driftStats(items: readonly DriftItem[]): DriftStats {
  return {
    by_severity: count(items.map((item) => item.severity)),
    by_verb: count(items.map((item) => item.action_to_apply.verb)),
    by_resource_type: count(items.map((item) => item.resource.type)),
  };
}

/**
 * Returns whether there is no `drift` or `error` item. Warnings, such as that for a non-idempotent command, do not
 * count.
 */
export function isConverged(items: readonly DriftItem[]): boolean {
  return items.every((item) => item.severity === "warn");
}

function count<Key extends string>(keys: readonly Key[]): Partial<Record<Key, number>> {
  const counts: Partial<Record<Key, number>> = {};
  for (const key of keys) counts[key] = (counts[key] ?? 0) + 1;
  return counts;
}

/** The nodes and roles that a partial run did not check. Both lists are empty after a full run. */
export interface UncheckedScope {
  /** The names of the nodes that were not checked. */
  readonly nodes: readonly string[];
  /** The names of the roles that were skipped on the checked nodes. */
  readonly roles: readonly string[];
}
