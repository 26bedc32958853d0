import type { StopsAt } from "../model/node/step.ts";
import { quote } from "./text.ts";

/** bash runs this when a command has failed. A script of one line needs no such help. */
const NAME_LINE = `rc_status=$? rc_line=$((LINENO - rc_first + 1)); case $rc_script in *$'\\n'*) printf 'failed with status %s: %s\\n' "$rc_status" "$(sed -n "\${rc_line}p" <<<"$rc_script")" >&2 ;; esac
[ "$rc_status" != 141 ] || echo 'status 141: a command in a pipe has stopped reading, as head and grep -q do; let it read all, or add || true' >&2`;

/** Returns whether the last exit status of a script can hide a failure. One that begins with `set +e` wants that. */
export function mayHideFailure(script: string, stopsAt: StopsAt): boolean {
  const text = script.trim();
  const hasPipe = stopsAt === "pipe" && /(?<!\|)\|(?!\|)/.test(text);
  return !/^set \+e\b/.test(text) && (/[\n;]/.test(text) || hasPipe);
}

/**
 * Returns a script that runs this one and ends at its first failure. It prefers bash in POSIX mode, because dash can name no
 * line, and before Debian 13 has no `pipefail`. The text never becomes an argument, since it may contain secrets.
 */
export function strictScript(script: string, stopsAt: StopsAt): string {
  const pipes = stopsAt === "pipe" ? "if (set -o pipefail) 2>/dev/null; then set -o pipefail; fi; " : "";
  const run = `[ -z "\${BASH_VERSION-}" ] || trap ${quote(NAME_LINE.replace("\n", "; "))} ERR 2>/dev/null; ${pipes}set -e; rc_first=\${LINENO-1}; eval "$rc_script"`;
  return `rc_run=${quote(run)} rc_script=${quote(script.trimEnd())}
if [ -z "\${BASH_VERSION-}" ] && command -v bash >/dev/null; then
  exec bash --norc --posix -O xpg_echo -c "rc_script=\\$(cat <&5); exec 5<&-; $rc_run" 5<<RC_SCRIPT
$rc_script
RC_SCRIPT
fi
eval "$rc_run"`;
}
