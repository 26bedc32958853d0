import { sha256Hex } from "../../kit/digest.ts";
import type { Advice } from "../../model/next-step.ts";
import { discarding, withdrawStep } from "../../model/next-step.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { DEFAULT_BATCH_POLICY } from "../../strategies/batches.ts";
import type { Unit } from "../../units/contract.ts";
import type { Rollout } from "./rollout.ts";

/**
 * Turns a unit into its own rollback after `rollback parcel:ID`: every node that started it gets its previous state back.
 * This needs no canary, and neither failures nor `rollout.hours` stop it.
 */
export function rolledBackUnit(unit: Unit, rollout: Rollout | null, { states }: Pick<ObservedState, "states">): Unit {
  if (rollout === null || rollout.rolledBack === null) return unit;

  const targets = unit.targets.map((target) => {
    const marker = states.get(target.node)?.markers.find((candidate) => candidate.unit === unit.id);
    if (marker === undefined || marker.result === "released") return target;
    const digest = sha256Hex(`release ${unit.id} ${target.digest}`);
    return { ...target, action: "release" as const, digest };
  });

  const policy = { ...unit.policy, batch: { ...DEFAULT_BATCH_POLICY, force: true } };
  return {
    ...unit,
    targets,
    policy,
    ...(unit.kind === "upgrade" && { overwritesEdits: rollout.forced }),
    strategy: "all_at_once",
    pace: { ...unit.pace, hours: null, interrupts: true },
  };
}

/** Returns the two ways to resolve a rolled-back unit that main still declares: withdraw it, or start it again. */
export function recoveryAdvice(unit: string): Advice {
  return [withdrawStep(unit), { do: "start", unit, ...discarding("ends the rollback, and upgrades again") }];
}
