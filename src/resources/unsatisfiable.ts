import type { ResourceFinding } from "./contract.ts";

/**
 * Creates an error finding for a resource that cannot be read or cannot reach its declared state. It is reported but
 * never applied.
 */
export function unsatisfiableFinding(...reasons: readonly [string, ...string[]]): ResourceFinding {
  return { verb: "noop", severity: "error", reasons, params: {} };
}
