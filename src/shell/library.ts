import timedScript from "./library-timed.sh";
/** The seconds between SIGTERM and SIGKILL when a program times out. */
export const KILL_AFTER_SECONDS = 10;

/** The number of bytes of a failed step's log that are kept and shown. */
export const MAX_LOG_BYTES = 2000;

/**
 * Defines `rc_store FILE TEXT`, which atomically writes a line to a file under `$rc_state`. Callers that need the new
 * content to survive a power cut must also flush the directory.
 */
const STORE = `rc_store() {
rc_to=$rc_state/$1
[ -d "\${rc_to%/*}" ] || mkdir -p -- "\${rc_to%/*}" || return 1
printf '%s\\n' "$2" >"$rc_to.new" && sync "$rc_to.new" && mv -f -- "$rc_to.new" "$rc_to" && return
rm -f -- "$rc_to.new"
return 1
}`;

/**
 * Defines `rc_timed` and `rc_fail`. Statuses 124 and 137 can also come from the program itself, so the elapsed time
 * decides whether it timed out.
 */
const TIMED = `rc_kill_after_seconds=${KILL_AFTER_SECONDS}
${timedScript}`;

/** Returns the shell library that every operation may use. `timeoutSeconds` is how long one program may run. */
export function operationLibrary(timeoutSeconds: number): string {
  return `rc_timeout=${timeoutSeconds}\n${STORE}\n${TIMED}`;
}
