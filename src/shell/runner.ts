import { NO_HEALTH_DATA } from "../model/node/node-facts.ts";
import type { ChangeRequest, NodeOperation, Step } from "../model/node/node-operation.ts";
import { SWEEP } from "./functions/directories.ts";
import { overwriteFunctions } from "./functions/saved-copies.ts";
import { KILL_AFTER_SECONDS, WORDS_KEPT } from "./library.ts";
import { overwritesOf, renderOperation } from "./operations/index.ts";
import { ownedFunctions } from "./owned-record.ts";
import runDirectoryScript from "./run-directory.sh";
import stepScript from "./runner-step.sh";
import { quote } from "./text.ts";
import { renderSteps } from "./together.ts";
import { undoFunctions } from "./undo/prepare-undo.ts";

/** Progress lines of one run; so few that they fit into a socket's buffer and never block the runner. */
const PROGRESS_LINES = 250;

/** How many run folders are let grow, and how many are left then. */
const MAX_RUNS = 12;
const RUNS_KEPT = 4;

/**
 * `rc_perform`: runs the steps in order and prints what became of them, as outcome-file.ts describes, to stdout and to the
 * run's outcome file. It lives through the death of the connection and of the session: SIGHUP and SIGPIPE are caught and
 * do nothing (not ignored, which children would inherit), and what it prints it may fail to print. It holds the node's
 * lock (descriptor 9) and the channel (3); no step inherits either, so that a daemon that a step starts holds up nobody.
 * The log is root's alone: a step that runs as another account could open its own output again, and read what later steps print.
 * Neighbouring steps on files are tried together first. Around the steps it writes the record of what is rollcall's on the node (owned-record.ts).
 */
export function renderRunner(request: ChangeRequest): string {
  const roles = [...new Set(request.steps.flatMap((step) => [step.role, ...step.needs]))];
  const every = stepsPerProgress(request);
  const single = (index: number): string => stepCall(request.steps[index] as Step, index, roles, index % every === 0);
  const { functions, calls } = renderSteps(request.steps, every, single);
  return `${RECORD}
${words(request.confidential === true)}
${STEP}
${runDirectoryScript}
${SWEEP}
${ownedFunctions(request.owned, request.fence.authority?.fleet)}
${undoFunctions(request)}
${overwriteFunctions(request.overwrites ?? overwritesOf(request.steps))}
${request.steps.map((step, index) => stepFunctions(step, index)).join("\n")}
${functions}
rc_perform() {
trap : HUP PIPE
rc_begin_run
rc_prune ${MAX_RUNS} ${RUNS_KEPT}
rc_sweep
rc_detail=''
if rc_save_overwritten && rc_prepare_undo; then
rc_own_before
${calls}
[ -z "$rc_folders" ] || rc_flush $rc_folders
if [ -n "$rc_lost" ]; then rc_record "fenced $rc_fence"
elif ! rc_settle_undo; then rc_own_after
fi
else :
${noRollback(request.steps)}
fi
rc_record ended
printf '' >"$rc_log"
rc_sweep
printf '' >"$rc_state/at-work"
}`;
}

/** No step begins unless manual edits and the rollback were saved, so the first step of each role fails. */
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

/** Only each so many-th step is told of while the steps run. */
export function stepsPerProgress(request: ChangeRequest): number {
  return Math.ceil(request.steps.length / PROGRESS_LINES);
}

/** Seconds that one step may take at most before its orphan looks at the fence again. */
export function longestStepSeconds({ steps, stepTimeoutMs }: Pick<ChangeRequest, "steps" | "stepTimeoutMs">): number {
  const longestMs = Math.max(stepTimeoutMs, ...steps.map(({ timeoutMs }) => timeoutMs ?? 0));
  return 2 * (Math.ceil(longestMs / 1000) + KILL_AFTER_SECONDS) + 20;
}

const RECORD = `rc_record() { printf '%s\\n' "$1" >>"$rc_outcome"; printf '%s\\n' "$1"; }`;

/**
 * `rc_words`: a failing tool's last words, recorded for the next connection too; where they may hold a secret they are only
 * printed, for the controller to mask. It stands in a pipe and so has a shell of its own, which has to catch SIGPIPE itself.
 */
function words(confidential: boolean): string {
  const say = confidential ? "printf 'log %s\\n' \"$rc_line\"" : 'rc_record "log $rc_line"';
  return `rc_words() { trap : PIPE; while IFS= read -r rc_line || [ -n "$rc_line" ]; do ${say}; done; }`;
}

/**
 * `rc_step INDEX ROLE PROGRESS NEED…`; PROGRESS: `yes` prints that it begins. The body runs in a shell of its own that
 * answers `STATUS CODE DETAIL`; when the body ends that shell, there is no answer and its exit status counts.
 */
const STEP = `rc_no_health_data=${NO_HEALTH_DATA}
rc_words_kept=${WORDS_KEPT}
${stepScript}`;

function stepFunctions(step: Step, index: number): string {
  const bodies = step.operations.map((operation, part) => {
    const body = renderOperation(operation);
    const enabled = unitEnabledBy(step.operations[part + 1]);
    const isLater = operation.do === "reload-daemon" && operation.user === null && enabled !== null;
    return `rc_effect_${index}_${part}() {\n${isLater ? `rc_my_has_file ${quote(enabled)} || ` : ""}${body}\n}\n`;
  });
  const calls = step.operations.map((_operation, part) => `rc_effect_${index}_${part}`);
  // Each step has a shell of its own, so that the next one has the usual time again.
  const timeout = step.timeoutMs === undefined ? "" : `rc_timeout=${Math.ceil(step.timeoutMs / 1000)}; `;
  return `${bodies.join("")}rc_step_${index}() { ${timeout}${calls.length === 0 ? "true" : calls.join(" && ")}; }`;
}

/** Enabling reloads the manager by itself: one before it is for a unit whose own name only the manager can tell. */
function unitEnabledBy(operation: NodeOperation | undefined): string | null {
  return operation?.do === "enable-unit" && operation.unit.user === null ? operation.unit.name : null;
}

function stepCall(step: Step, index: number, roles: readonly string[], progress: boolean): string {
  const needs = step.needs.map((role) => roles.indexOf(role));
  return ["rc_step", index, roles.indexOf(step.role), progress ? "yes" : "no", ...needs].join(" ");
}
