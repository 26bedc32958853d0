import type { RollbackGuard } from "../../model/node/node-operation.ts";
import type { ConfirmedVisit } from "../../model/node/rollback-state.ts";
import { BOOT_SECONDS, IS_BOOTING } from "../boot.ts";
import { READ_FENCE } from "../fence.ts";
import { SWEEP_STAGING_FUNCTION } from "../functions/directories.ts";
import { operationLibrary } from "../library.ts";
import portableTools from "../portable-tools.sh";
import { SETTLE_DRAINS } from "../services/repeat-drains.ts";
import { quote } from "../text.ts";
import guardLoop from "./guard.sh";
import startGuard from "./start-guard.sh";
import { guardName, undoDirectoryShellPath } from "./undo-directory.ts";
import { END_ROLLBACKS, ROLL_BACK } from "./undo-script.ts";

/**
 * Defines `rc_read_state`, which reads the guard's state and run id from `$rc_stack/state` into `rc_word` and
 * `rc_whose`.
 */
const READ_STATE = `rc_read_state() { rc_word='' rc_whose=''; { read -r rc_word rc_whose rc_rest <"$rc_stack/state"; } 2>/dev/null; }`;

/**
 * Returns the guard script, which rolls a change back unless it is confirmed in time. It waits for the node's lock,
 * then counts down without relying on the clock, and starts over after a boot. `state` changes only under `lock`, so a
 * late confirmation is detected.
 */
function guardScript(name: string, seconds: number, until: RollbackGuard["until"], isNeeded: string): string {
  return `{ main() {
PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C
export PATH LC_ALL
rc_state=$1 rc_stack=$2 rc_lock_on_8=lock
${portableTools}
rc_guard=${name} rc_seconds=${seconds} rc_booting=${until === "confirm" ? BOOT_SECONDS : 0}
cd /
${operationLibrary(10)}
${SWEEP_STAGING_FUNCTION}
${ROLL_BACK}
${READ_STATE}
rc_is_booting() { ${IS_BOOTING}; }
rc_is_needed() { ${isNeeded}; }
rc_settle_drains() { ${SETTLE_DRAINS}; }
${guardLoop}
}
main "$@"; }`;
}

/**
 * Returns shell that installs and starts the guard. Its script is replaced by a rename, because a running shell would
 * read an overwritten file. The unit file is only for the next boot, so the slow daemon-reload is skipped. If the command
 * `isNeeded` fails when the time is up, the change stays.
 */
export function armGuard(unit: string, { waitMs, until }: RollbackGuard, isNeeded = ":"): string {
  const name = guardName(unit);
  return `cat >"$rc_stack/guard.new" <<'RC_GUARD' && sync "$rc_stack/guard.new" && mv -f -- "$rc_stack/guard.new" "$rc_stack/guard" || return 1
${guardScript(name, Math.ceil(waitMs / 1000), until, isNeeded)}
RC_GUARD
rc_guard=${name} rc_guard_does='Takes back what rollcall changed unless it is confirmed'
rc_store "undo/\${rc_stack##*/}/state" "armed $rc_run" || return 1
${startGuard}`;
}

/**
 * Renders the confirmation of a run's changes. It prints `confirmed`, or `late` if the node has already rolled back.
 * Other runs' rollbacks are not affected.
 */
export function renderConfirm({ units, runId, forget }: ConfirmedVisit): string {
  return `${operationLibrary(10)}
${READ_FENCE}
${READ_STATE}
${END_ROLLBACKS}
rc_answer=confirmed rc_fence_run=''
${forget ? 'exec 9>>"$rc_state/lock"\n{ flock -n 9 || timeout 5 flock 9; } && rc_read_fence' : ""}
for rc_stack in ${units.map(undoDirectoryShellPath).join(" ")}; do
rc_word=''
if [ -e "$rc_stack/state" ]; then
exec 7>>"$rc_stack/lock"
flock 7
rc_read_state
case "$rc_word $rc_whose" in
${quote(`armed ${runId}`)}) rc_store "undo/\${rc_stack##*/}/state" ${quote(`confirmed ${runId}`)} && rc_word=confirmed ;;
*${quote(` ${runId}`)}) ;;
*) rc_word='' ;;
esac
exec 7>&-
fi
case $rc_word in
'' | confirmed) [ "$rc_fence_run" != ${quote(runId)} ] || rc_end_rollbacks ;;
*) rc_answer=late ;;
esac
done
[ "$rc_fence_run" != ${quote(runId)} ] || rc_drop_old_parcels
rc_section confirm
printf '%s\\n' "$rc_answer"`;
}
