import type { NodeTarget } from "../../model/node/node.ts";
import { CHECK_TIMEOUT_SECONDS, type NodeQueries } from "../../model/node/node-query.ts";

const ORDINARY_READING_MS = 60_000;

interface ReadingLimits {
  readonly idleTimeoutMs: number;
  readonly longestMs: number;
}

/** Returns the time limits for reading a node. Checks and slow probes extend them, and an upload may take the whole visit. */
export function readingLimits(
  { checks, probes = [], payloads }: NodeQueries,
  { stepTimeoutMs, visitTimeoutMs }: Pick<NodeTarget, "stepTimeoutMs" | "visitTimeoutMs">,
): ReadingLimits {
  const checksMs = checks.reduce((sum, { timeoutSeconds = CHECK_TIMEOUT_SECONDS }) => sum + 1000 * timeoutSeconds, 0);
  const probesMs = probes.reduce((sum, { timeoutMs = 0 }) => sum + timeoutMs, 0);
  const neededMs = payloads.length > 0 ? visitTimeoutMs : ORDINARY_READING_MS + checksMs;

  return { idleTimeoutMs: Math.max(stepTimeoutMs, probesMs), longestMs: Math.min(neededMs, visitTimeoutMs) + probesMs };
}
