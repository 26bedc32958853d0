import type { DriftAction } from "../model/node/drift-item.ts";
import type { ResourceFinding } from "./contract.ts";

/** Creates a finding for drift that `apply` repairs. Undefined parameters are omitted. */
export function driftFinding(
  verb: DriftAction,
  reasons: readonly string[],
  params: ResourceFinding["params"] = {},
): ResourceFinding {
  const stated = Object.entries(params).filter(([, value]) => value !== undefined);
  return { verb, severity: "drift", reasons, params: Object.fromEntries(stated) };
}
