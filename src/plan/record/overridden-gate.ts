import { rolloutId } from "../../model/unit.ts";
import type { Unit } from "../../units/contract.ts";
import type { Logs } from "./logged-visits.ts";

/** The gate that `rollout start --allow-irreversible` overrides. */
export const IRREVERSIBLE_GATE = "irreversible";

/** The gate that `rollout start --reason` overrides for a role whose new secret waits for another role. */
export const ROTATION_GATE = "rotation";

/** Returns whether an operator has let a rollout pass a gate. For each node, that ends once it has the change. */
export function isGateOverridden(
  gate: string,
  node: string,
  { id, digest }: Pick<Unit, "id" | "digest">,
  { rollouts }: Logs,
): boolean {
  const last = rollouts.get(rolloutId(id, digest))?.findLast((event) => {
    if (event.event === "escape") return event.gate === gate;
    return event.event === "completed" || (event.event === "node-succeeded" && event.node === node);
  });
  return last?.event === "escape";
}
