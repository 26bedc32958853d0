import type { CheckQuery } from "../../model/node/node-query.ts";
import { CHECK_TIMEOUT_SECONDS } from "../../model/node/node-query.ts";
import { renderStepCall, STEP_FUNCTIONS } from "../functions/steps.ts";

/**
 * Returns shell that retries each check until it passes, `rc_deadline` has come, or a service has failed for good.
 * The queries that follow report the result.
 */
export function awaitChecks(checks: readonly CheckQuery[]): string {
  if (checks.length === 0) return ":";
  const loops = checks.map(
    (check) => `until [ -n "$rc_culprit" ] || ${silently(check)}; do rc_may_retry "$rc_deadline" || break; done`,
  );
  return [STEP_FUNCTIONS, ...loops, '[ -n "$rc_culprit" ] || rc_look'].join("\n");
}

/** Returns a condition that tries each check once. */
export function anyCheckFails(checks: readonly CheckQuery[]): string {
  return checks.length === 0 ? "false" : `{ ${STEP_FUNCTIONS}\n! { ${checks.map(silently).join(" && ")}; }; }`;
}

function silently({ step }: CheckQuery): string {
  return `{ ${renderStepCall(step, String(CHECK_TIMEOUT_SECONDS))}\n} >/dev/null 2>&1 3>&-`;
}
