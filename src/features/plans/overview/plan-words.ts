import { abbreviateList, plural } from "../../../kit/text.ts";
import { affectedNodes } from "../../../model/document/affected-nodes.ts";
import type { PlanDocument, PlannedItem, PlannedUnit, PlannedWork } from "../../../model/document/plan-document.ts";
import { plannedContainers } from "../../../model/node/planned-container.ts";
import { parseUnit } from "../../../model/unit.ts";
import { restartKindOf } from "../../../plan/document/blast-radius.ts";
import { isUnderway } from "../parts/performed-work.ts";
import { effectsOf } from "./effects.ts";
import type { ShownUnit } from "./shown-units.ts";

/** The maximum number of node names to list. The rest are only counted. */
const MAX_NAMES = 12;

export function formatNames(names: readonly string[]): string {
  return abbreviateList(names, MAX_NAMES, " ");
}

/** Returns an item's kind, but tells a reload from a restart, and a parcel's step from an unknown state. */
export function itemKindWord(item: PlannedItem): PlannedItem["kind"] | "reload" | "run" {
  if (item.kind === "unknown" && item.verb === "run" && parseUnit(item.role)?.kind === "parcel") return "run";
  return item.kind === "restart" && restartKindOf(item) === "reload" ? "reload" : item.kind;
}

const COUNTED: Readonly<Record<Exclude<ReturnType<typeof itemKindWord>, "warning">, string>> = {
  create: "to create",
  change: "to change",
  unknown: "unknown",
  remove: "to remove",
  restart: "to restart",
  reload: "to reload",
  run: "to run",
  keep: "to keep",
  obstacle: "not possible",
};

/** Counts the items on all nodes of all stages, as in `2 units on 4 of 9 nodes · 4 to create · up to 2 to remove`. */
export function formatTotals({ counts }: PlanDocument, units: readonly ShownUnit[]): string {
  const active = units.filter((unit) => affectedNodes(unit).length > 0);
  if (active.length === 0 && units.length > 0) return `${plural(units.length, "unit")}, on no node now`;

  const nodes = new Set(active.flatMap(affectedNodes)).size;

  const effects = units.flatMap((unit) => effectsOf(unit)).filter(isUnderway);
  const parts = Object.entries(COUNTED).flatMap(([kind, words]) => {
    const those = effects.filter(({ item }) => itemKindWord(item) === kind);
    const count = those.reduce((sum, effect) => sum + effect.nodes.length, 0);
    const isUncertain = kind === "remove" && those.some(({ item }) => item.basis === "unknown");
    return count === 0 ? [] : `${isUncertain ? "up to " : ""}${count} ${words}`;
  });
  return [`${plural(active.length, "unit")} on ${nodes} of ${plural(counts.of_nodes, "node")}`, ...parts].join(" · ");
}

/** Returns whether a failed change is rolled back without any condition, which needs no explanation. */
export function hasPlainRollback({ statements }: ShownUnit): boolean {
  return statements.every(
    ({ kind, certainty }) =>
      kind !== "stays" && kind !== "risks-ssh" && (kind !== "rolls-back" || certainty === "certain"),
  );
}

export function formatGeneration({ base, head, blocks }: Pick<PlanDocument, "base" | "head" | "blocks">): string {
  const to = head.generation === null ? "unreadable" : `${head.generation}${head.provisional ? " (provisional)" : ""}`;
  if (base === null) return blocks.length > 0 ? `generation ${to}` : `generation ${to}, first run`;
  const isBehind = blocks.length === 0 && head.generation !== null && head.generation < base.generation;
  if (isBehind) return `generation ${to}, behind the applied generation ${base.generation}`;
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
  leaving: "taken off nodes that no longer declare it",
};

/** Describes the state of a rollout that a newer version is about to supersede. */
export function describeSupersededState(state: string): string {
  return state === "running" || state === "pending" ? "not finished" : state;
}

/** The reason speaks of the first stage as if it were all targets, so it is left out if that has only one wave. */
export function describeSecondCanary({ reasons, stages, waves }: PlannedUnit): string {
  if (reasons === null || reasons.second_canary.why === "") return "";
  if (stages !== undefined && waves.length < 2) return "";
  return `${reasons.second_canary.missing ? "none: " : ""}${reasons.second_canary.why}`;
}

export function durationLine({ expected_ms, worst_wait_ms }: PlannedUnit["duration"]): string {
  const expected = expected_ms === null ? "unknown, no earlier run" : `about ${formatRoundedDuration(expected_ms)}`;
  if (worst_wait_ms === null) return expected;
  return `${expected}; if the run hits its time limit, the next one continues within ${formatRoundedDuration(worst_wait_ms)}`;
}

export function formatRollback(rollback: PlannedUnit["rollback"]): string {
  return rollback.tier === "none" ? `none: ${rollback.how}` : rollback.how + formatRollbackCondition(rollback);
}

export function formatRollbackCondition({ may_convert_data }: PlannedUnit["rollback"]): string {
  return may_convert_data ? " (only if the earlier release can use the new data)" : "";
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
  if (item.kind === "keep" || item.kind === "warning") return item.kind;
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
 * Describes the impact of a unit that declares no restarts. A plan cannot know what commands restart, or which
 * containers run on a node whose state is unknown.
 */
export function describeRestartRisk({
  blast_radius,
  groups,
}: Pick<PlannedUnit, "blast_radius" | "groups">): readonly string[] {
  const first = new Set(blast_radius.nodes);
  const here = groups.filter(({ nodes }) => nodes.some((node) => first.has(node)));
  const runs = here.some(({ items }) => items.some(({ verb }) => verb === "run"));
  if (runs) return ["commands run, which may restart services"];
  if (here.some(({ items }) => items.some(mayFindContainers))) return ["running containers may be recreated"];
  return blast_radius.reboots ? [] : ["nothing restarts"];
}

function mayFindContainers(item: PlannedItem): boolean {
  return item.basis === "unknown" && plannedContainers(item).length > 0;
}

export function describeReboots({ blast_radius }: Pick<PlannedUnit, "blast_radius">): readonly string[] {
  return blast_radius.reboots ? ["nodes reboot where their system asks for it after the change"] : [];
}

/** Waves and canaries say nothing about a change that reaches one node. */
export function reachesOneNode(unit: PlannedUnit): boolean {
  return affectedNodes(unit).length === 1;
}

export function describeReach(unit: PlannedUnit): readonly string[] {
  return reachesOneNode(unit) ? [] : [`${plural(unit.blast_radius.nodes.length, "node")} before the first gate`];
}

const PART_LABELS = { released: "released by this merge", "due-anyway": "due anyway" } as const;
const TIME_LABELS = { held: "when the wait ends", down: "on return" } as const;

/** Says how work differs from the usual, which is a part of this change that the rollout brings to the nodes. */
export function describeWork({ part, when, combined }: PlannedWork): readonly string[] {
  return [
    ...(part === "released" || part === "due-anyway" ? [PART_LABELS[part]] : []),
    ...(when === "held" || when === "down" ? [TIME_LABELS[when]] : []),
    ...(combined ? ["combined with earlier work"] : []),
  ];
}
