import { abbreviateList } from "../../kit/text.ts";
import { RECONCILE } from "../../model/next-step.ts";
import { staleSecretAdvice } from "../../model/secret/managed-secret.ts";
import { isStaleSecret, rotatedSecrets } from "../../observed/recorded-items.ts";
import { isHealthCheck } from "../../resources/health-check.ts";
import type { PendingCause } from "./pending-target-context.ts";
import type { ProofStatus } from "./proof-status.ts";

/** Reclassifies drift that is only a failing health check or a stale secret, since no apply repairs those. */
export function withUnrepairableCause(cause: PendingCause, proof: ProofStatus, node: string): PendingCause {
  if (cause.reason !== "proof-lost" || proof.kind !== "lost") return cause;

  const stale = proof.items.filter(isStaleSecret);
  if (stale.length > 0)
    return {
      since: cause.since,
      reason: "stale-secret",
      detail: staleSecretAdvice(rotatedSecrets(stale)),
      advice: [RECONCILE],
    };

  const resources = proof.items.map(({ resource }) => resource);
  if (!resources.every(isHealthCheck)) return cause;

  return {
    since: cause.since,
    reason: "unhealthy",
    detail: `${abbreviateList(resources.map(({ id }) => id))} failed`,
    advice: [{ do: "audit", nodes: [node] }],
  };
}
