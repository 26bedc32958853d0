import { STABLE_AFTER_MS } from "../../model/node/node-facts.ts";
import { textOf } from "../text.ts";
import failedServices from "./failed-services.sh";

/** Lines of a failed unit that are read, and bytes of each. */
const LINES = 7;
const BYTES = 4000;

/**
 * `rc_note_if_failed INVOCATION` with what `show` said of the unit (`$rc_id`, `$rc_active`, `$rc_restarts`, `$rc_up`): adds
 * `<invocation>/<unit>` to `$rc_failed` when the unit failed, was restarted and is not stable yet, or was started again since
 * the health wait began (`$rc_ran`, health-wait.ts).
 */
export const FIND_FAILED = `rc_stable_seconds=${STABLE_AFTER_MS / 1000}
${failedServices}`;

/**
 * What failed units logged last themselves, not what systemd says about them; nothing is started where none failed. After a
 * change only what came since it began (`$rc_began`). By unit, since the journal does not learn the invocation of a process that
 * ends at once.
 *
 *     <invocation> <line>
 */
export const READ_LOGS = `if [ -n "$rc_failed" ]; then
timeout 10 journalctl --sync 2>/dev/null
rc_window=''
[ -z "\${rc_began-}" ] || { rc_clock; rc_window=--since=-$((rc_now - rc_began + 1))s; }
for rc_one in $rc_failed; do
rc_id=\${rc_one#*/}
timeout 20 journalctl -q --no-pager -o cat -n ${LINES} $rc_window \\
"_SYSTEMD_UNIT=$rc_id" + "_SYSTEMD_USER_UNIT=$rc_id" 2>/dev/null | while IFS= read -r rc_line; do
printf '%s %.${BYTES}s\\n' "\${rc_one%%/*}" "$rc_line"
done
done
fi`;

/** By invocation; without control characters, by which a node could write on the reader's terminal. */
export function parseLogs(section: string): ReadonlyMap<string, readonly string[]> {
  const logs = new Map<string, string[]>();
  for (const line of section.split("\n")) {
    const [, invocation, latin1] = /^([0-9a-f]{32}) (.*)$/.exec(line) ?? [];
    if (invocation === undefined || latin1 === undefined) continue;
    const said = textOf(latin1)
      // biome-ignore lint/suspicious/noControlCharactersInRegex: the sequences that colour a terminal's text
      .replace(/\u001b\[[0-9;]*[A-Za-z]/g, "")
      .replace(/\p{Cc}+/gu, " ")
      .trim();
    if (said !== "") logs.set(invocation, [...(logs.get(invocation) ?? []), said].slice(-LINES));
  }
  return logs;
}
