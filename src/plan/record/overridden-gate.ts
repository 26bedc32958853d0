import type { RolloutEvent } from "../../model/observed/rollout-event.ts";
import { managedSecret } from "../../model/secret/managed-secret.ts";
import { rolloutId } from "../../model/unit.ts";
import type { Unit } from "../../units/contract.ts";
import type { Logs } from "./logged-visits.ts";

/** The gate that `rollout start --allow-irreversible` overrides. */
export const IRREVERSIBLE_GATE = "irreversible";

/** The gate that `rollout start --reason` overrides for a role whose new secret waits for another role. */
export const ROTATION_GATE = "rotation";

/** Nothing in the repository identifies the value of an outside secret, so a release could meet a later rotation. */
const OUTSIDE_RELEASE_HOURS = 24;

type GatedUnit = Pick<Unit, "id" | "digest">;

/** Returns whether an operator has let a rollout pass a gate. For each node, that ends once it has the change. */
export function isGateOverridden(gate: string, node: string, unit: GatedUnit, logs: Logs): boolean {
  return findOverride(gate, node, unit, logs) !== undefined;
}

/** Returns whether an operator has let a role set a secret's new value on a node, whatever its clients can do. */
export function isRotationReleased(
  { unit, node, secret }: { readonly unit: GatedUnit; readonly node: string; readonly secret: string },
  { observedState, now }: { readonly observedState: Logs; readonly now: Date },
): boolean {
  const override = findOverride(ROTATION_GATE, node, unit, observedState);
  if (override === undefined) return false;

  const ageHours = (now.getTime() - Date.parse(override.at)) / 3_600_000;
  return managedSecret(secret) !== null || ageHours <= OUTSIDE_RELEASE_HOURS;
}

function findOverride(gate: string, node: string, unit: GatedUnit, { rollouts }: Logs): RolloutEvent | undefined {
  const last = rollouts.get(rolloutId(unit.id, unit.digest))?.findLast((event) => {
    if (event.event === "escape") return event.gate === gate;
    return event.event === "completed" || (event.event === "node-succeeded" && event.node === node);
  });
  return last?.event === "escape" ? last : undefined;
}
