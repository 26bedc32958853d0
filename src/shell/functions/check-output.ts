import type { CheckQuery } from "../../model/node/node-query.ts";
import { checkName } from "../failures/save-logs.ts";

const REMOVE = '[ "$rc_my_said" = /dev/null ] || rm -f -- "$rc_my_said"';

/** Gives these commands the file `$rc_my_said`. It may contain a secret, so it is removed even if the connection drops. */
export function withOutputFile(commands: readonly string[]): string {
  return [
    "rc_my_said=$(mktemp) || rc_my_said=/dev/null",
    `trap '${REMOVE}; exit 1' HUP PIPE TERM`,
    ...commands,
    REMOVE,
    // A signal without a trap would skip the caller's EXIT trap.
    "trap 'exit 1' HUP PIPE; trap - TERM",
  ].join("\n");
}

/** Returns shell that keeps the result in `$rc_my_status` and `$rc_my_said` as the check's answer to this request. */
export function keepFailure({ key }: CheckQuery): string {
  return `rc_kept_check=${checkName(key)} rc_kept_status=$rc_my_status rc_kept_output=$(head -c 65536 "$rc_my_said")`;
}

/** Returns shell that sets those two from a kept failure, and otherwise runs the check. */
export function unlessKept({ key }: CheckQuery, run: string): string {
  return `if [ "\${rc_kept_check-}" = ${checkName(key)} ]; then
printf '%s\\n' "\${rc_kept_output-}" >"$rc_my_said"
rc_my_status=\${rc_kept_status-}
else
${run}
fi`;
}
