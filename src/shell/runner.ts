import { NO_HEALTH_DATA, NOT_NEEDED } from "../model/node/node-facts.ts";
import type { ChangeRequest, NodeOperation, Step } from "../model/node/node-operation.ts";
import { renderStoreBaseline } from "./baseline/baseline.ts";
import { renderSteps } from "./batch-steps.ts";
import { saveLogsFunctions } from "./failures/save-logs.ts";
import { SWEEP_STAGING_FUNCTION } from "./functions/directories.ts";
import { overwriteFunctions } from "./functions/saved-copies.ts";
import { KILL_AFTER_SECONDS, MAX_LOG_BYTES } from "./library.ts";
import { STORE_FORMAT_FUNCTION } from "./node-format.ts";
import { overwritesOf, renderOperation } from "./operations/index.ts";
import { ownedFunctions } from "./owned-record.ts";
import { releaseRecordFunctions, renderWriterRecords } from "./release-record.ts";
import runDirectoryScript from "./run-directory.sh";
import stepScript from "./runner-step.sh";
import { renderRepeatAfter, renderStoreDrains } from "./services/repeat-drains.ts";
import { quote } from "./text.ts";
import { undoFunctions, withIrreversibleCommandNotes } from "./undo/prepare-undo.ts";
import { inWriteOrder, WRITE_ORDER_FUNCTIONS, withFlush } from "./write-order.ts";

/** The most progress lines in one run, few enough to fit in a socket buffer so that they never block the runner. */
const PROGRESS_LINES = 250;

/** The number of run directories above which old runs are pruned, down to `RUNS_KEPT`. */
const MAX_RUNS = 12;
const RUNS_KEPT = 4;

/**
 * Defines `rc_perform`, which runs the steps in order, writes their results to stdout and the outcome file, and updates
 * the list of owned resources.
 *
 * It survives a lost connection by trapping SIGHUP and SIGPIPE; ignoring them would be inherited by children. Steps
 * inherit neither the node's lock (descriptor 9) nor the channel (3), so a daemon that they start cannot hold either.
 * Only root can read the log, since a step that runs as another account could otherwise read later steps' output.
 */
export function renderRunner(request: ChangeRequest): string {
  const roles = [...new Set(request.steps.flatMap((step) => [step.role, ...step.needs]))];
  const every = stepsPerProgress(request);
  const single = (index: number): string => stepCall(request.steps[index] as Step, index, roles, index % every === 0);
  const after = (steps: readonly Step[]): string => renderRepeatAfter(steps, request);
  const { functions, listStaging, calls } = renderSteps(request.steps, every, single, after);
  const mayStopServices = request.baseline && (request.steps.length > 0 || request.rollBack !== undefined);

  const parts = {
    backUp: "rc_save_overwritten && rc_prepare_undo && { rc_own_before || :; } && rc_record_releases_begun",
    change: `${calls}\nrc_record_releases_done\nrc_save_logs`,
    record: `if [ -n "$rc_lost" ]; then rc_record "fenced $rc_fence"
elif ! rc_settle_undo; then rc_own_after
fi`,
    refuse: noRollback(request.steps),
  };

  return `${RECORD}
${words(request.confidential === true)}
${STEP}
${runDirectoryScript}
${SWEEP_STAGING_FUNCTION}
${STORE_FORMAT_FUNCTION}
${ownedFunctions(request.owned, request.fence.authority?.fleet)}
${undoFunctions(request)}
${releaseRecordFunctions(request, roles)}
${saveLogsFunctions(request)}
${overwriteFunctions(request.overwrites ?? overwritesOf(request.steps))}
${request.steps.map((step, index) => stepFunctions(step, index, request)).join("\n")}
${functions}
${WRITE_ORDER_FUNCTIONS}
rc_change() {
${inWriteOrder(request, parts)}
}
rc_perform() {
trap : HUP PIPE
rc_leave_login_service
rc_begin_run
rc_store_format
rc_prune ${MAX_RUNS} ${RUNS_KEPT}
rc_sweep
${listStaging}
${renderStoreBaseline(request.baseline)}
${renderStoreDrains(request)}
rc_code='' rc_detail=''
${mayStopServices ? "rc_note_steps began\nrc_change\nrc_note_steps ended" : "rc_change"}
printf '' >"$rc_log"
rc_sweep
printf '' >"$rc_state/at-work"
}`;
}

/** Returns shell that fails the first step of each role, for when manual edits or the rollback could not be saved. */
function noRollback(steps: readonly Step[]): string {
  const first = new Map([...steps.entries()].reverse().map(([index, { role }]) => [role, index]));
  const failed = [...first.values()]
    .reverse()
    .flatMap((index) => [
      quote(`start ${index}`),
      quote(`end ${index} failed 1 write-failed`),
      `"log \${rc_detail:-the rollback could not be written to the node}"`,
    ]);
  return failed.map((line) => `rc_record ${line}`).join("\n");
}

/** Returns the number of steps between two progress marks. */
export function stepsPerProgress(request: ChangeRequest): number {
  return Math.ceil(request.steps.length / PROGRESS_LINES);
}

/** Returns the longest time in seconds that one step can take, after which an orphaned run checks the fence again. */
export function longestStepSeconds({ steps, stepTimeoutMs }: Pick<ChangeRequest, "steps" | "stepTimeoutMs">): number {
  const longestMs = Math.max(stepTimeoutMs, ...steps.map(({ timeoutMs }) => timeoutMs ?? 0));
  return 2 * (Math.ceil(longestMs / 1000) + KILL_AFTER_SECONDS) + 20;
}

const RECORD = `rc_record() { printf '%s\\n' "$1" >>"$rc_outcome"; printf '%s\\n' "$1"; }`;

/**
 * Defines `rc_words`, which prints a failed step's output and stores it for the next connection. Confidential output is
 * only printed, so that the controller can mask it. It runs in a pipeline, so it traps SIGPIPE itself.
 */
function words(confidential: boolean): string {
  const say = confidential ? "printf 'log %s\\n' \"$rc_line\"" : 'rc_record "log $rc_line"';
  return `rc_words() { trap : PIPE; while IFS= read -r rc_line || [ -n "$rc_line" ]; do ${say}; done; }`;
}

/**
 * Defines `rc_step INDEX ROLE PROGRESS NEED…`, which runs one step in a subshell and records its result. If PROGRESS is
 * `yes`, it prints a progress mark first.
 */
const STEP = `rc_no_health_data=${NO_HEALTH_DATA}
rc_not_needed=${NOT_NEEDED}
rc_words_kept=${MAX_LOG_BYTES}
${stepScript}`;

function stepFunctions(step: Step, index: number, request: ChangeRequest): string {
  const bodies = step.operations.map((operation, part) => {
    const body = renderOperation(operation);
    const enabled = unitEnabledBy(step.operations[part + 1]);
    const isLater = operation.do === "reload-daemon" && operation.user === null && enabled !== null;
    return `rc_effect_${index}_${part}() {\n${isLater ? `rc_my_has_file ${quote(enabled)} || ` : ""}${body}\n}\n`;
  });

  const effects = step.operations.map((operation, part) => withFlush(`rc_effect_${index}_${part}`, operation));
  const calls = [...renderWriterRecords(request, index), ...withIrreversibleCommandNotes(effects, step, request)];
  // Each step runs in its own subshell, so this timeout does not affect the next step.
  const timeout = step.timeoutMs === undefined ? "" : `rc_timeout=${Math.ceil(step.timeoutMs / 1000)}; `;
  return `${bodies.join("")}rc_step_${index}() { ${timeout}${calls.length === 0 ? "true" : calls.join(" && ")}; }`;
}

/**
 * Returns the system unit that an operation enables, or null. Enabling reloads systemd, so a daemon-reload before it is
 * needed only to resolve an alias.
 */
function unitEnabledBy(operation: NodeOperation | undefined): string | null {
  return operation?.do === "enable-unit" && operation.unit.user === null ? operation.unit.name : null;
}

function stepCall(step: Step, index: number, roles: readonly string[], progress: boolean): string {
  const needs = step.needs.map((role) => roles.indexOf(role));
  return ["rc_step", index, roles.indexOf(step.role), progress ? "yes" : "no", ...needs].join(" ");
}
