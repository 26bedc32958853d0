import { rolloutId } from "../../model/unit.ts";
import type { Unit } from "../../units/contract.ts";
import type { Logs } from "./logged-visits.ts";

/** The gate that `rollout start --allow-irreversible` overrides. */
export const IRREVERSIBLE_GATE = "irreversible";

/** Returns whether an operator has allowed a rollout to go below a node's data. That ends once the node has the release. */
export function isReturnAccepted(
  node: string,
  { id, digest }: Pick<Unit, "id" | "digest">,
  { rollouts }: Logs,
): boolean {
  const last = rollouts.get(rolloutId(id, digest))?.findLast((event) => {
    if (event.event === "escape") return event.gate === IRREVERSIBLE_GATE;
    return event.event === "completed" || (event.event === "node-succeeded" && event.node === node);
  });
  return last?.event === "escape";
}
