import { abbreviateList } from "../../kit/text.ts";
import type { PlanCounts, PlanDocument, PlannedItem, PlannedUnit } from "../../model/document/plan-document.ts";
import { restartKindOf } from "../../plan/document/blast-radius.ts";

/** The maximum number of node names to list. The rest are only counted. */
const MAX_NAMES = 12;

export function formatNames(names: readonly string[]): string {
  return abbreviateList(names, MAX_NAMES, " ");
}

const COUNTED: Readonly<Record<keyof PlanCounts, string>> = {
  create: "to create",
  change: "to change",
  unknown: "unknown",
  remove: "to remove",
  restart: "to restart",
  keep: "to keep",
  obstacle: "not possible",
};

/** Formats the non-zero counts, as in `4 to create · up to 2 to remove`. `unread` comes from {@link countUnverifiedRemovals}. */
export function formatCounts(counts: PlanCounts, unread = 0): string {
  const kinds = ["create", "change", "unknown", "remove", "restart", "keep", "obstacle"] as const;
  const parts = kinds
    .filter((kind) => counts[kind] > 0)
    .map((kind) => `${kind === "remove" && unread > 0 ? "up to " : ""}${counts[kind]} ${COUNTED[kind]}`);
  return parts.length === 0 ? "nothing to change" : parts.join(" · ");
}

/** Counts the planned removals of resources that are not known to exist on their nodes. */
export function countUnverifiedRemovals(units: readonly Pick<PlannedUnit, "groups">[]): number {
  let count = 0;
  for (const { nodes, items } of units.flatMap(({ groups }) => groups))
    count += nodes.length * items.filter(({ kind, basis }) => kind === "remove" && basis === "unknown").length;
  return count;
}

export function formatGeneration({ base, head, blocks }: Pick<PlanDocument, "base" | "head" | "blocks">): string {
  const to = head.generation === null ? "unreadable" : `${head.generation}${head.provisional ? " (provisional)" : ""}`;
  if (base === null) return blocks.length > 0 ? `generation ${to}` : `generation ${to}, first run`;
  return String(base.generation) === to ? `generation ${to}` : `generation ${base.generation} → ${to}`;
}

/** Formats a unit with its version change, such as `role:edge 7 → 8`. */
export function formatUnit({ unit, version }: Pick<PlannedUnit, "unit" | "version">): string {
  return version === null ? unit : `${unit} ${formatVersionChange(version)}`;
}

export function formatVersionChange({ from, to }: NonNullable<PlannedUnit["version"]>): string {
  if (from === null) return `${to}, new`;
  return from === to ? `${to}` : `${from} → ${to}`;
}

/** Describes what the next run will do with a unit. */
export function describeNextAction({ next }: Pick<PlannedUnit, "next">): string {
  switch (next.kind) {
    case "start":
      return BECAUSE[next.because ?? "first"];
    case "stopped":
      return [next.state ?? "stopped", next.detail].filter((part) => part !== "").join(": ");
    case "no-node":
    case "out-of-hours":
      return next.detail;
    case "waiting":
      return `waits for ${next.waiting_on.join(", ")}`;
    case "observe":
      return "only observed, not changed";
    case "nothing":
      return "nothing to do";
  }
}

const BECAUSE: Readonly<Record<NonNullable<PlannedUnit["next"]["because"]>, string>> = {
  first: "new rollout",
  changed: "desired state changed",
  joined: "for nodes not verified yet",
  heal: "repairs drift",
  leaving: "released from nodes that no longer declare it",
};

/** Describes the state of a rollout that a newer version is about to supersede. */
export function describeSupersededState(state: string): string {
  return state === "running" || state === "pending" ? "not finished" : state;
}

export function describeSecondCanary(reasons: PlannedUnit["reasons"]): string {
  if (reasons === null || reasons.second_canary.why === "") return "";
  return `${reasons.second_canary.missing ? "none: " : ""}${reasons.second_canary.why}`;
}

export function durationLine({ expected_ms, worst_wait_ms }: PlannedUnit["duration"]): string {
  const expected = expected_ms === null ? "unknown, no earlier run" : `about ${formatRoundedDuration(expected_ms)}`;
  if (worst_wait_ms === null) return expected;
  return `${expected}; if the run hits its time limit, the next one continues within ${formatRoundedDuration(worst_wait_ms)}`;
}

export function formatRollback({ how, tier }: PlannedUnit["rollback"]): string {
  return tier === "none" ? `none: ${how}` : how;
}

/** Formats milliseconds as a rounded duration, such as `2 min` for 90000. */
export function formatRoundedDuration(ms: number): string {
  if (ms < 60_000) return `${Math.max(1, Math.round(ms / 1000))} s`;
  if (ms < 5_400_000) return `${Math.round(ms / 60_000)} min`;
  return `${(ms / 3_600_000).toFixed(1)} h`;
}

/** Describes an item's action, adding any restart or reload in parentheses. */
export function formatItemAction(item: PlannedItem): string {
  const restart = restartKindOf(item);
  if (item.kind === "restart" && restart !== null) return restart;
  if (item.kind === "keep") return "keep";
  if (item.kind === "obstacle") return "cannot";
  return restart === null ? item.verb : `${item.verb} (${restart})`;
}

/**
 * Lists an item's reason codes. It omits restart reasons for a service that is only being started, and all reasons for
 * an unverified removal.
 */
export function formatItemReasons(item: PlannedItem): string {
  const { kind, basis, verb, reasons } = item;
  if (kind === "remove" && basis === "unknown") return "";
  const starts = verb === "start" && restartKindOf(item) === null;
  return reasons.filter((reason) => !(starts && (reason === "restart-due" || reason === "reload-due"))).join(", ");
}

/**
 * Describes the impact of a unit that declares no restarts. Commands may still restart services, which a plan cannot
 * know.
 */
export function describeRestartRisk({
  blast_radius,
  groups,
}: Pick<PlannedUnit, "blast_radius" | "groups">): readonly string[] {
  const first = new Set(blast_radius.nodes);
  const here = groups.filter(({ nodes }) => nodes.some((node) => first.has(node)));
  const runs = here.some(({ items }) => items.some(({ verb }) => verb === "run"));
  if (runs) return ["commands run, which may restart services"];
  return blast_radius.reboots ? [] : ["nothing restarts"];
}

export function describeReboots({ blast_radius }: Pick<PlannedUnit, "blast_radius">): readonly string[] {
  return blast_radius.reboots ? ["nodes reboot where their system asks for it after the change"] : [];
}
