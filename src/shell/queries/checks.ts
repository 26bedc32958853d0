import { type CheckFact, maxOutputBytes } from "../../model/node/node-facts.ts";
import {
  CHECK_TIMEOUT_SECONDS,
  type CheckQuery,
  type NodeQueries,
  SAMPLE_MS,
  SAMPLE_RUNS,
} from "../../model/node/node-query.ts";
import type { Payload } from "../../model/node/step.ts";
import { EXCERPT_FUNCTION } from "../failures/excerpt.ts";
import { checkName, keepOutput, outputFile } from "../failures/save-logs.ts";
import { unlessKept, withOutputFile } from "../functions/check-output.ts";
import { payloadPresentCondition, prunePayloads, shipPayload } from "../functions/payloads.ts";
import { renderStepCall, STEP_FUNCTIONS } from "../functions/steps.ts";
import { latin1ToText } from "../text.ts";
import sampleCheck from "./sample-check.sh";

/**
 * Renders shell that runs each check and prints `check INDEX STATUS` (or `missing`), followed by its output indented by
 * a space. Output goes to a file, because a leftover child process would keep a pipe open and block the script.
 * With `keepsFailures`, the output of a failed health check is set aside for the logs of a failure.
 */
export function renderChecks(
  checks: readonly CheckQuery[],
  payloads: readonly Payload[],
  keepsFailures = false,
): string {
  const digests = checks.flatMap(({ step }) => step.payload?.digest ?? []);
  const ship = payloads.length === 0 ? [] : [prunePayloads(digests), ...payloads.map(shipPayload)];
  return [
    STEP_FUNCTIONS,
    ...(checks.some(({ isHealth }) => isHealth) ? [EXCERPT_FUNCTION] : []),
    ...ship,
    withOutputFile(checks.map((check, index) => renderCheck(check, index, keepsFailures))),
  ].join("\n");
}

/** Renders checks that run at the same time, each several times. They print `check INDEX STATUS passed COUNT`. */
export function renderSampledChecks(
  checks: readonly CheckQuery[],
  { pauseSeconds }: NonNullable<NodeQueries["sampling"]>,
): string {
  const jobs = checks.map(
    ({ step, timeoutSeconds = CHECK_TIMEOUT_SECONDS }, index) => `rc_check_${index}() {
${renderStepCall(step, String(timeoutSeconds))}
}
rc_sample_check ${index} ${SAMPLE_RUNS} ${SAMPLE_MS / 10} &`,
  );
  const pause = pauseSeconds === 0 ? [] : [`sleep ${pauseSeconds}`];
  return [STEP_FUNCTIONS, sampleCheck, ...pause, "(", ...jobs, "wait", ")"].join("\n");
}

/** A stack trace would fill the allowance before its cause. */
function printHealthOutput(check: CheckQuery, keepsFailures: boolean): string {
  const kept = outputFile("check", checkName(check.key));
  return `if [ "$rc_my_status" = 0 ]; then
head -c ${maxOutputBytes(check)} "$rc_my_said"
${keepsFailures ? `[ ! -s ${kept} ] || rm -f -- ${kept}` : ""}
else
head -c 65536 "$rc_my_said" | rc_excerpt 65536 | head -c ${maxOutputBytes(check)}
${keepsFailures ? keepOutput('"$rc_my_said"', kept) : ""}
fi | sed 's/^/ /'`;
}

function renderCheck(check: CheckQuery, index: number, keepsFailures: boolean): string {
  const { step, timeoutSeconds = CHECK_TIMEOUT_SECONDS } = check;
  const attempt = `{ ${renderStepCall(step, String(timeoutSeconds))}
} >"$rc_my_said" 2>&1
rc_my_status=$?`;
  const run = `${check.isHealth && keepsFailures ? unlessKept(check, attempt) : attempt}
printf 'check ${index} %s\\n' "$rc_my_status"
${check.isHealth ? printHealthOutput(check, keepsFailures) : `head -c ${maxOutputBytes(check)} "$rc_my_said" | sed 's/^/ /'`}
echo`;
  if (step.payload === null) return run;

  return `if ${payloadPresentCondition(step.payload)}; then
${run}
else echo 'check ${index} missing'
fi`;
}

export function parseChecks(section: string, checks: readonly CheckQuery[]): ReadonlyMap<string, CheckFact> {
  const facts = new Map<string, CheckFact>();
  for (const part of section.split(/^check /m).slice(1)) {
    const [, index, status, passes, printed = ""] =
      /^(\d{1,6}) (\d{1,3}|missing)(?: passed (\d{1,3}))?\n?([\s\S]*)$/.exec(part) ?? [];
    const key = index === undefined ? undefined : checks[Number(index)]?.key;
    if (key === undefined) continue;

    const output = printed.replace(/^ /gm, "").trim();
    facts.set(
      key,
      status === "missing"
        ? { kind: "payload-missing" }
        : {
            kind: "ran",
            exit: Number(status),
            output: latin1ToText(output),
            ...(passes && { passes: Number(passes) }),
          },
    );
  }
  return facts;
}
