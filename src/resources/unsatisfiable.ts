import type { Finding } from "./contract.ts";

/**
 * Creates an error finding for a resource that cannot be read or cannot reach its declared state. It is reported but
 * never applied.
 */
export function unsatisfiable(...reasons: readonly [string, ...string[]]): Finding {
  return { verb: "noop", severity: "error", reasons, params: {} };
}
