import timedScript from "./library-timed.sh";
/** Seconds that a program has between SIGTERM and SIGKILL when its time is over. */
export const KILL_AFTER_SECONDS = 10;

/** Bytes of a failed step's log that are kept and shown. */
export const WORDS_KEPT = 2000;

/**
 * `rc_store FILE TEXT`: one line into a file under `$rc_state`, atomically. After a power cut it is the new one or the old one; whoever needs
 * the new one to be there first flushes its folder.
 */
const STORE = `rc_store() {
rc_to=$rc_state/$1
[ -d "\${rc_to%/*}" ] || mkdir -p -- "\${rc_to%/*}" || return 1
printf '%s\\n' "$2" >"$rc_to.new" && sync "$rc_to.new" && mv -f -- "$rc_to.new" "$rc_to" && return
rm -f -- "$rc_to.new"
return 1
}`;

/**
 * `rc_timed` and `rc_fail` of block.ts. `timeout` ends itself with 137 when SIGTERM was not enough, which is also how a
 * program looks that somebody else killed, and a program may exit 124 by itself: the clock tells (where /proc has one).
 */
const TIMED = `rc_kill_after_seconds=${KILL_AFTER_SECONDS}
${timedScript}`;

/** What block.ts promises to the bodies of effects; `timeoutSeconds` is how long one program may run. */
export function operationLibrary(timeoutSeconds: number): string {
  return `rc_timeout=${timeoutSeconds}\n${STORE}\n${TIMED}`;
}
