import diskSpaceScript from "./disk-space.sh";
import { EXCERPT_FUNCTION } from "./failures/excerpt.ts";
import flushScript from "./flush.sh";
import timedScript from "./library-timed.sh";

/** The seconds between SIGTERM and SIGKILL when a program times out. */
export const KILL_AFTER_SECONDS = 10;

/** The number of bytes of a failed step's log that are kept and shown. */
export const MAX_LOG_BYTES = 2000;

/**
 * Defines `rc_store FILE TEXT`, which atomically writes a line to a file under `$rc_state`, and returns once it is on
 * disk. A guard may remove its directory in between. After `rc_replace_record`, a power cut can bring back the old line.
 */
const STORE = `rc_replace_record() {
rc_to=$rc_state/$1
[ -d "\${rc_to%/*}" ] || mkdir -p -- "\${rc_to%/*}" || return 1
printf '%s\\n' "$2" >"$rc_to.new" && sync "$rc_to.new" && mv -f -- "$rc_to.new" "$rc_to" && return
rm -f -- "$rc_to.new"
return 1
}
rc_store() {
rc_replace_record "$@" || return 1
sync "\${rc_to%/*}" || { [ ! -d "\${rc_to%/*}" ] && sync "\${rc_to%/*/*}"; }
}`;

/** A flush may take as long as a step, and at least this long, because it also waits for other programs' data. */
const MIN_FLUSH_SECONDS = 60;

/** The amount of unwritten data in KiB above which a disk counts as busy. */
const BUSY_KILOBYTES = 65_536;

/** Defines `rc_flush_disks`, `rc_flush_files` and `rc_note_unfinished`. */
const FLUSH = `rc_min_flush_seconds=${MIN_FLUSH_SECONDS} rc_busy_kilobytes=${BUSY_KILOBYTES}
${flushScript}`;

/**
 * Defines `rc_timed` and `rc_fail`. Statuses 124 and 137 can also come from the program itself, so the elapsed time
 * decides whether it timed out. A write that fails while the disk of rollcall's state is full gets the code `disk-full`.
 */
const TIMED = `rc_kill_after_seconds=${KILL_AFTER_SECONDS}
${diskSpaceScript}
${timedScript}`;

/** Returns the shell library that every operation may use. `timeoutSeconds` is how long one program may run. */
export function operationLibrary(timeoutSeconds: number): string {
  return `rc_timeout=${timeoutSeconds}\n${STORE}\n${TIMED}\n${EXCERPT_FUNCTION}\n${FLUSH}`;
}
