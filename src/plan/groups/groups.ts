import type { DesiredState } from "../../desired/desired-state.ts";
import type { RolloutEventBody } from "../../model/observed/rollout-event.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { Unit } from "../../units/contract.ts";
import { unitBlocker } from "../fleet/blocker.ts";
import type { NextUnitAction, UnitPlan } from "../fleet/fleet-plan.ts";
import type { Rollout } from "../rollout/rollout.ts";

interface Surroundings {
  /** The rollout of each unit's declared version. */
  readonly current: ReadonlyMap<string, Rollout>;
  readonly state: DesiredState;
  readonly observedState: ObservedState;
  /** For each group, the first unfinished component among those planned so far. */
  readonly unfinished: Map<string, string>;
}

/**
 * Makes a component of an upgrade group wait for earlier unfinished components or, during a rollback, for later ones
 * that are still installed. Call it for every unit, in run order.
 */
export function applyGroupOrder(unit: Unit, next: NextUnitAction, context: Surroundings): NextUnitAction {
  if (unit.kind !== "upgrade" || unit.group === undefined) return next;

  const { id, group } = unit;
  const isBack = (unit: string) => (context.current.get(unit)?.rolledBack ?? null) !== null;
  const first = isBack(id)
    ? group.components
        .slice(group.index + 1)
        .find((component) => isBack(component.unit) && isThere(component.unit, context))?.unit
    : context.unfinished.get(group.id);

  const isSkipped = next.kind === "no-node" && (context.current.get(id)?.skipped.size ?? 0) > 0;
  if (first === undefined && next.kind !== "nothing" && !isSkipped) context.unfinished.set(group.id, id);
  if (next.kind !== "start") return next;
  if (first !== undefined)
    return { kind: "waiting", on: [unitBlocker(first)], nodes: next.targets.map(({ node }) => node) };

  const later = group.components.slice(group.index + 1).map(({ name }) => name);
  if (isBack(id) || later.length === 0) return next;

  const mixed = `its nodes run it with the old ${later.join(", ")} until ${group.id} is through`;
  return { ...next, reasons: { ...next.reasons, warnings: [...next.reasons.warnings, mixed] } };
}

/**
 * Returns whether a unit is still installed on a reachable node. Unreachable nodes do not delay a rollback.
 * Neither does one whose restored service is down, because it may need the earlier components in their old versions.
 */
function isThere(unit: string, { observedState: { states, heartbeats }, current }: Surroundings): boolean {
  const { failures, skipped, digest } = current.get(unit) ?? {};
  const isGivenUp = (node: string): boolean => {
    const failure = failures?.get(node);
    return skipped?.has(node) === true || (failure?.outcome === "failed-rollback" && failure.digest !== digest);
  };

  return [...states].some(
    ([node, { markers }]) =>
      (heartbeats.get(node)?.failing_since ?? null) === null &&
      !isGivenUp(node) &&
      markers.some((marker) => marker.unit === unit && marker.result !== "released"),
  );
}

export interface GroupRollbackSignal {
  readonly unit: string;
  readonly digest: string;
  readonly event: Extract<RolloutEventBody, { event: "signal" }>;
}

/**
 * Implements `rollback_all`: once a component fails, returns rollback signals for all started components, last first.
 */
export function groupRollbackSignals(plans: readonly UnitPlan[]): readonly GroupRollbackSignal[] {
  return plans.flatMap(({ unit: failed, next }) => {
    if (failed.kind !== "upgrade") return [];

    const { id, group, isStep } = failed;
    // Other nodes have long gone past this upgrade, and one that catches up must not roll them back.
    if (isStep) return [];
    if (group?.policy !== "rollback_all" || next.kind !== "stopped" || next.state !== "failed") return [];

    const reason = `${id} failed`;
    const event = { event: "signal", signal: "rollback", reason, accept_already_true: false } as const;
    return plans
      .filter(({ unit }) => unit.kind === "upgrade" && unit.group?.id === group.id && !unit.isStep)
      .filter(({ rollout }) => rollout !== null && rollout.rolledBack === null)
      .reverse()
      .map(({ unit }) => ({
        unit: unit.id,
        digest: unit.digest,
        event: { ...event, nodes: [], group: group.id },
      }));
  });
}
