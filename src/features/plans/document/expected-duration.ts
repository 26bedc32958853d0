import type { DesiredState } from "../../../desired/desired-state.ts";
import type { PlannedGroup } from "../../../model/document/plan-document.ts";
import { guessServer, provesItsReload } from "../../../model/node/servers.ts";
import type { RolloutEvent } from "../../../model/observed/rollout-event.ts";
import { parseUnit } from "../../../model/unit.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import { attemptedWaves } from "../../../plan/fleet/attempts.ts";
import type { UnitPlan } from "../../../plan/fleet/fleet-plan.ts";
import { waveConcurrency } from "../../../plan/waves/wave-concurrency.ts";
import { isHealthCheck } from "../../../resources/health-check.ts";
import { resourceType } from "../../../resources/index.ts";
import { assignmentsOf } from "../../../units/index.ts";

/** Returns the median time in milliseconds that each unit has taken per node. */
export function nodeDurations({ rollouts }: ObservedState): ReadonlyMap<string, number> {
  const taken = new Map<string, number[]>();
  for (const [id, events] of rollouts) {
    const unit = id.slice(0, id.lastIndexOf("@"));
    if (parseUnit(unit) === undefined) continue;
    taken.set(unit, [...(taken.get(unit) ?? []), ...durationsIn(events)]);
  }
  return new Map([...taken].flatMap(([unit, values]) => (values.length === 0 ? [] : [[unit, median(values)]])));
}

/**
 * Estimates a rollout's duration from its number of batches. Each takes the recorded time per node, and at least the
 * health wait. Returns null if neither is known, or if a resource with unknown effects has never been timed.
 */
export function expectedDuration(
  plan: UnitPlan,
  groups: readonly PlannedGroup[],
  perNode: number | undefined,
  state: DesiredState,
): number | null {
  const { unit } = plan;
  const waves = attemptedWaves(plan);
  const first = state.nodes.find(({ name }) => name === waves[0]?.[0]);
  const assignment = first && assignmentsOf(first, state).find((candidate) => candidate.unit === unit.id);
  const hasChecks = assignment?.resources.some(({ spec }) => isHealthCheck(spec));
  const waits = groups.some(({ items }) => hasChecks || items.some(isWatched));
  const waitMs = waits ? (assignment?.healthWaitMs ?? 0) : 0;
  const isOpaque = assignment?.resources.some(({ spec }) => resourceType(spec.type).sideEffects?.areUnknown);
  if (perNode === undefined && (waitMs === 0 || isOpaque)) return null;

  const fresh = new Set(
    groups.flatMap(({ nodes, items }) =>
      items.some(({ verb, basis }) => verb === "start" && basis === "unknown") ? nodes : [],
    ),
  );

  const { limit, groupOf, max } = waveConcurrency([unit], state.fleet.rollout.parallel, (node) => !fresh.has(node));
  const turns = waves.map((wave) =>
    Math.max(
      wave.length / limit,
      ...[...Map.groupBy(wave, (node) => groupOf({ node }))].map(
        ([group, nodes]) => nodes.length / Math.max(1, max(group)),
      ),
    ),
  );
  return turns.reduce((sum, count) => sum + Math.ceil(count), 0) * Math.max(perNode ?? 0, waitMs);
}

function isWatched({ verb, params, resource }: PlannedGroup["items"][number]): boolean {
  return verb === "start" && (params.reload !== true || !provesItsReload(guessServer(resource)));
}

function durationsIn(events: readonly RolloutEvent[]): number[] {
  const begun = new Map<string, number>();
  return events.flatMap((event) => {
    if (event.event === "node-started") begun.set(event.node, Date.parse(event.at));
    if (event.event !== "node-succeeded" && event.event !== "node-failed") return [];
    const from = begun.get(event.node);
    begun.delete(event.node);
    if (event.event === "node-failed") return [];
    const took = from === undefined ? Number.NaN : Date.parse(event.at) - from;
    return took >= 0 ? [took] : [];
  });
}

function median(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b);
  return sorted[Math.floor(sorted.length / 2)] ?? 0;
}
