import type { CheckQuery } from "../../model/node/node-query.ts";
import { CHECK_TIMEOUT_SECONDS } from "../../model/node/node-query.ts";
import { renderStepCall, STEP_FUNCTIONS } from "../functions/steps.ts";

/**
 * Returns shell that retries each check until it passes or the shared timeout expires. The queries that follow report
 * the result.
 */
export function awaitChecks(checks: readonly CheckQuery[], timeoutMs: number): string {
  if (checks.length === 0) return ":";
  const loops = checks.map(
    ({ step }) => `until { ${renderStepCall(step, String(CHECK_TIMEOUT_SECONDS))}
} >/dev/null 2>&1 3>&-; do
  [ "$(date +%s)" -lt "$rc_deadline" ] || break
  sleep 1
done`,
  );
  return [STEP_FUNCTIONS, `rc_deadline=$(($(date +%s) + ${Math.ceil(timeoutMs / 1000)}))`, ...loops].join("\n");
}
