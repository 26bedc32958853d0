import type { ResourceTypeName } from "../../model/node/drift-item.ts";
import type { ResourceFinding } from "../../resources/contract.ts";
import { resourceType } from "../../resources/index.ts";

/** The codes for an agent's drift, most serious first. */
export const AGENT_DRIFT_CODES = [
  "ownership-mismatch",
  "unsafe-path",
  "disabled-running",
  "unexpected-session",
  "missing-session",
  "projection-drift",
  "boot-drift",
  "unmanaged",
] as const;
export type AgentDriftCode = (typeof AGENT_DRIFT_CODES)[number];

/**
 * Returns a function that maps a finding to an agent drift code, falling back on the resource type if no reason is a
 * code.
 */
export function driftCode(type: ResourceTypeName): (finding: ResourceFinding) => AgentDriftCode {
  const { sequence, service } = resourceType(type);
  return ({ verb, reasons }) => {
    const named = AGENT_DRIFT_CODES.find((code) => reasons.includes(code));
    if (named !== undefined) return named;
    if (reasons.includes("overridden")) return "ownership-mismatch";
    // Among an agent's resource types only `session` defines `guards`, so this item is about the session.
    if (sequence?.guards) return "missing-session";
    return service === undefined ? "projection-drift" : verb === "start" ? "missing-session" : "boot-drift";
  };
}
