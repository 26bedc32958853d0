import { sha256Hex } from "../../kit/digest.ts";
import { FAILURES_KEPT, SAVED_LINES } from "../../model/node/failure-logs.ts";
import { type ChangeRequest, stepName } from "../../model/node/node-operation.ts";
import { journalMatches } from "../logs.ts";
import { quote, quoteWords } from "../text.ts";
import script from "./save-logs.sh";

/** With these limits, a failure takes at most 4 MiB. */
const MAX_SOURCES = 32;
const BYTES_PER_SOURCE = 128 * 1024;
/** The time after which a reader of a log is killed. */
const READ_SECONDS = 4;
/** Nothing is saved with less free space than this, because the rollback may need it. */
const FREE_KILOBYTES = 16 * 1024;

/** Where the output of a step or health check waits until it is known whether the visit has failed. */
export function outputFile(kind: "step" | "check", index: number | string): string {
  return `"$rc_state/runs/$rc_run/${kind}-${index}"`;
}

/** Shell that sets the end of a file aside for {@link saveLogsFunctions}. */
export function keepOutput(file: string, to: string): string {
  return `(umask 077; tail -c ${BYTES_PER_SOURCE + 1} -- ${file} >${to}) 2>/dev/null`;
}

/** Defines `rc_keep_step_output INDEX`, and `rc_save_logs`, which saves the logs of a failure if the request has one. */
export function saveLogsFunctions({ failureLogs, steps }: ChangeRequest): string {
  if (failureLogs === undefined) return "rc_keep_step_output() { :; }\nrc_save_logs() { :; }";

  const { units, services, stacks, checks, secrets, isDue } = failureLogs;
  const oneLine = (text: string): string => quote(text.replace(/\s+/g, " ").slice(0, 80));
  const sources = [
    ...steps.map((step, index) => `rc_fl_save_output ${oneLine(stepName(step))} ${outputFile("step", index)}`),
    ...checks.map((key) => `rc_fl_save_output ${oneLine(key)} ${outputFile("check", checkName(key))}`),
    ...services.map((unit) => `rc_fl_save_service ${quoteWords(unit.name, ...journalMatches(unit))}`),
    ...services.flatMap(({ name, user }) => (user === null ? `rc_fl_save_log_files ${quote(name)}` : [])),
    ...stacks.map((stack) => `rc_fl_save_stack ${quote(stack)}`),
  ];

  return `rc_fl_kept=${FAILURES_KEPT} rc_fl_lines=${SAVED_LINES} rc_fl_most_sources=${MAX_SOURCES} rc_fl_bytes=${BYTES_PER_SOURCE}
rc_fl_seconds=${READ_SECONDS} rc_fl_free_kilobytes=${FREE_KILOBYTES}
rc_fl_units=${quote(units.join(" "))} rc_fl_secrets=${quote(secrets.join(" "))}
${script}
rc_fl_save_sources() {
${sources.join("\n") || ":"}
}
rc_keep_step_output() {
[ -z "$rc_detail" ] || printf '%s\\n' "$rc_detail" >>"$rc_log"
${keepOutput('"$rc_log"', outputFile("step", "$1"))}
}
rc_save_logs() {
${isDue ? "" : '[ -n "$rc_failed" ] || return 0'}
(rc_save_failure) >/dev/null 2>&1 3>&- 9>&-
rm -f -- "$rc_home"/step-* "$rc_home"/check-*
}`;
}

/** Requests of one visit may have different lists of checks, so a file is named after the key. */
export function checkName(key: string): string {
  return sha256Hex(key).slice(0, 12);
}
