import type { ResourceTypeName } from "../../model/node/drift-item.ts";
import type { Finding } from "../../resources/contract.ts";
import { resourceType } from "../../resources/index.ts";

/** What an agent's difference is called (DESIGN §3.6), in the order of their weight. */
export const AGENT_CODES = [
  "ownership-mismatch",
  "unsafe-path",
  "disabled-running",
  "unexpected-session",
  "missing-session",
  "projection-drift",
  "boot-drift",
  "unmanaged",
] as const;
export type AgentCode = (typeof AGENT_CODES)[number];

/** Of a resource that says no code itself: services are only enabled or not, all else is written from the roster. */
export function driftCode(type: ResourceTypeName): (finding: Finding) => AgentCode {
  const { guards, unit } = resourceType(type);
  return ({ verb, reasons }) => {
    const named = AGENT_CODES.find((code) => reasons.includes(code));
    if (named !== undefined) return named;
    if (reasons.includes("overridden")) return "ownership-mismatch";
    // An agent's session is the resource that guards it.
    if (guards) return "missing-session";
    return unit === undefined ? "projection-drift" : verb === "start" ? "missing-session" : "boot-drift";
  };
}
