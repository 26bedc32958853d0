import type { DesiredState } from "../../desired/desired-state.ts";
import { sha256Hex } from "../../kit/digest.ts";
import type { Advice, NextStep } from "../../model/next-step.ts";
import { discarding, rollBackParcelStep, withdrawStep } from "../../model/next-step.ts";
import { rolloutId, unitId } from "../../model/unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { DEFAULT_BATCH_POLICY } from "../../strategies/batches.ts";
import type { Unit } from "../../units/contract.ts";
import { isParcel } from "../../units/unit-predicates.ts";
import { foldRollout } from "./fold-rollout.ts";
import type { Rollout } from "./rollout.ts";

type NodeStates = Pick<ObservedState, "states">;

/**
 * Turns a parcel into its own rollback after `rollback parcel:ID`: every node that started it gets its previous state
 * back, whatever the hour. Only a compatible upgrade goes on after a failure, because its old version is known to work.
 */
export function rolledBackUnit(unit: Unit, rollout: Rollout | null, observedState: NodeStates): Unit {
  if (rollout === null || rollout.rolledBack === null || !isParcel(unit)) return unit;

  const targets = unit.targets.map((target) => {
    if (!isToRollBack(target.node, unit.kind, rollout, observedState)) return target;
    const digest = sha256Hex(`release ${unit.id} ${target.digest}`);
    return { ...target, action: "release" as const, digest };
  });

  const pace = { ...unit.pace, hours: null, interrupts: true };
  const back = { ...unit, targets, pace, overwritesEdits: rollout.forced };
  if (unit.kind === "upgrade" && !unit.isBreaking) {
    const policy = { ...unit.policy, batch: { ...DEFAULT_BATCH_POLICY, force: true } };
    return { ...back, strategy: "all_at_once", policy };
  }

  const policy = { canary: null, concurrent: false, failureThreshold: 0, stopsAtFailure: true } as const;
  return { ...back, strategy: "waves", policy };
}

/** Returns whether the request covers a node, and the parcel may have changed it. */
export function isToRollBack(
  node: string,
  kind: Unit["kind"],
  { unit, rolledBack }: Pick<Rollout, "unit" | "rolledBack">,
  { states }: NodeStates,
): boolean {
  const { markers = [], formerly = [] } = states.get(node) ?? {};
  const named = rolledBack?.nodes ?? [];
  if (named.length > 0 && ![node, ...formerly].some((name) => named.includes(name))) return false;

  const marker = markers.find((candidate) => candidate.unit === unit);
  if (marker === undefined || marker.result === "released") return false;
  const wasAlreadyTrue = marker.result === "converged" && marker.proved?.grade === "already-true";
  return kind !== "command" || !wasAlreadyTrue;
}

/** Returns the ids of the command parcels that are still to be rolled back on some node. */
export function listReturningParcels({ parcels, nodes }: DesiredState, observedState: ObservedState): string[] {
  return [...parcels.values()].flatMap(({ id, digest, change }) => {
    if (change.kind !== "command") return [];
    const rollout = foldRollout(observedState.rollouts.get(rolloutId(unitId("parcel", id), digest)) ?? NO_EVENTS);
    if (rollout === null || rollout.rolledBack === null) return [];
    return nodes.some(({ name }) => isToRollBack(name, "command", rollout, observedState)) ? id : [];
  });
}

const NO_EVENTS = [] as const;

/** Returns the command that rolls a parcel back everywhere. */
export function rollBackStep(unit: Unit): NextStep {
  if (unit.kind !== "upgrade") return rollBackParcelStep(unit.id);
  if (!unit.isBreaking) return { do: "rollback", unit: unit.id, effect: "undoes the upgrade" };
  const effect = "starts the old version on data that it may not read";
  return { do: "rollback", unit: unit.id, allowsIrreversible: true, needsReason: true, effect };
}

/** Returns the two ways to resolve a rolled-back unit that main still declares: withdraw it, or start it again. */
export function recoveryAdvice({ id, kind }: Unit): Advice {
  const effect = `ends the rollback, and ${kind === "upgrade" ? "upgrades" : "applies it"} again`;
  return [withdrawStep(id), { do: "start", unit: id, ...discarding(effect) }];
}
