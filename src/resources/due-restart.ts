import type { ResourceFinding } from "./contract.ts";

/** The reason codes for a resource that matches its declaration, but must react to a change in another resource. */
export const TRIGGERED_REASONS: ReadonlySet<string> = new Set([
  "restart-due",
  "reload-due",
  "run-due",
  "enablement-due",
  "daemon-reload-needed",
]);

const DOWN: ReadonlySet<string> = new Set(["not-found", "inactive", "failed", "condition-not-met"]);

/**
 * Returns whether a change restarts or reloads a running service, or null. Starting a stopped service interrupts
 * nothing.
 */
export function serviceInterruptionOf({ verb, params, reasons }: Pick<ResourceFinding, "verb" | "reasons" | "params">) {
  if (verb !== "start" || reasons.some((reason) => DOWN.has(reason))) return null;
  if (params.restart === true) return "restart";
  return params.reload === true ? "reload" : null;
}
