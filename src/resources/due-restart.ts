import type { Finding } from "./contract.ts";

/** Reasons that lie elsewhere: it is as declared, and what it reads is not, or was not. */
export const DUE_REASONS: ReadonlySet<string> = new Set([
  "restart-due",
  "reload-due",
  "run-due",
  "enablement-due",
  "daemon-reload-needed",
]);

const DOWN: ReadonlySet<string> = new Set(["not-found", "inactive", "failed", "condition-not-met"]);

/** Only what runs can be away for a while. */
export function dueRestart({ verb, params, reasons }: Pick<Finding, "verb" | "reasons" | "params">) {
  if (verb !== "start" || reasons.some((reason) => DOWN.has(reason))) return null;
  if (params.restart === true) return "restart";
  return params.reload === true ? "reload" : null;
}
