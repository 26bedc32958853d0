import { formatCommand } from "../next-step.ts";
import type { FailureCause } from "./failure-cause.ts";
import type { OutcomeCode } from "./node-outcome.ts";
import type { UnitName } from "./node-query.ts";

/** What a node saves when a visit fails, before anything is undone. It saves once for each unit and run. */
export interface FailureLogs {
  /** The units whose failure it is: the visited one, and one that it follows. */
  readonly units: readonly string[];
  readonly services: readonly UnitName[];
  readonly stacks: readonly string[];
  /** The keys of the health checks whose last output is saved if they failed. */
  readonly checks: readonly string[];
  /** The references of the secrets whose values the logs may contain. */
  readonly secrets: readonly string[];
  /** Set if the controller has found the failure. Otherwise the node saves only after a failed step. */
  readonly isDue?: true;
}

/** How many failures a node keeps, and how many lines of each log. */
export const FAILURES_KEPT = 5;
export const SAVED_LINES = 500;

/** After these outcomes, the node may have saved logs that say why. */
export const LOGGED_FAILURES: ReadonlySet<string> = new Set<OutcomeCode>([
  "failed",
  "not-converged",
  "rolled-back",
  "failed-rollback",
  "health-unknown",
]);

export function failedLogsCommand(unit: string, node: string): string {
  return formatCommand("logs", unit, node, "--failed");
}

/** Returns the command that shows the logs of the first of these failures that has any, or null. */
export function offerFailedLogs(
  unit: string,
  failures: readonly { readonly node: string; readonly outcome: string; readonly cause?: FailureCause | undefined }[],
): string | null {
  // A drain command saves nothing, and its message already quotes its output.
  const first = failures.find(({ outcome, cause }) => LOGGED_FAILURES.has(outcome) && cause?.kind !== "drain");
  return first === undefined ? null : failedLogsCommand(unit, first.node);
}
