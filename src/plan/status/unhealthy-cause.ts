import { some } from "../../kit/text.ts";
import { isHealthCheck } from "../../resources/health-check.ts";
import type { PendingCause } from "./behind.ts";
import type { ProofStanding } from "./proof-standing.ts";

/** A failing health check alone is not a change on the node, and no apply repairs it. */
export function orUnhealthy(cause: PendingCause, proof: ProofStanding, node: string): PendingCause {
  if (cause.reason !== "proof-lost" || proof.kind !== "lost") return cause;
  const resources = proof.items.map(({ resource }) => resource);
  if (!resources.every(isHealthCheck)) return cause;
  return {
    ...cause,
    reason: "unhealthy",
    detail: `${some(resources.map(({ id }) => id))} failed`,
    hint: `rollcall audit ${node}`,
  };
}
