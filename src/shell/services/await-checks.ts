import type { CheckQuery } from "../../model/node/node-query.ts";
import { CHECK_TIMEOUT_SECONDS } from "../../model/node/node-query.ts";
import { keepFailure, withOutputFile } from "../functions/check-output.ts";
import { renderStepCall, STEP_FUNCTIONS } from "../functions/steps.ts";

/**
 * Returns shell that retries each check until it passes, `rc_deadline` has come, or a service has failed for good.
 * The queries that follow report the result. A check that has failed until then is not tried again, because it may hang
 * while the site is down. The checks whose keys are in `slower` have until `rc_later_deadline`.
 */
export function awaitChecks(checks: readonly CheckQuery[], slower: readonly string[] = []): string {
  if (checks.length === 0) return ":";

  const loops = checks.map(
    (check) => `until [ -n "$rc_culprit" ] || ${attempt(check, '"$rc_my_said"')}; do
rc_my_status=$?
rc_may_retry "${slower.includes(check.key) ? "$rc_later_deadline" : "$rc_deadline"}" && continue
[ -z "$rc_culprit" ] || ${keepFailure(check)}
break
done`,
  );
  return [STEP_FUNCTIONS, withOutputFile(loops), '[ -n "$rc_culprit" ] || rc_look'].join("\n");
}

/** Returns a condition that tries each check once. */
export function anyCheckFails(checks: readonly CheckQuery[]): string {
  const attempts = checks.map((check) => attempt(check, "/dev/null"));
  return checks.length === 0 ? "false" : `{ ${STEP_FUNCTIONS}\n! { ${attempts.join(" && ")}; }; }`;
}

function attempt({ step }: CheckQuery, output: string): string {
  return `{ ${renderStepCall(step, String(CHECK_TIMEOUT_SECONDS))}\n} >${output} 2>&1 3>&-`;
}
