import type { NodeFacts } from "../../model/node/node-facts.ts";
import { type ProbeQuery, probeAnswerLines } from "../../model/node/probe.ts";
import { defineProbe } from "../../simulation/assumptions.ts";
import type { ReasonDoc } from "../resource-docs.ts";

/** logrotate names only the later of two files, so a log counts if the key's file lists it too. */
const DUPLICATE_LOGS = defineProbe({
  name: "logrotate",
  script: `command -v logrotate >/dev/null || return 0
rc_complaints=$(exec timeout 20 logrotate -d /etc/logrotate.conf 2>&1 </dev/null)
case $rc_complaints in *' duplicate log entry for '*) ;; *) return 0 ;; esac
rc_complaints=$(printf '%s\\n' "$rc_complaints" | sed -n 's/^error: .* duplicate log entry for /considering log /p')
for rc_key; do
rc_line=$(timeout 20 logrotate -d "$rc_key" 2>&1 </dev/null | grep -m 1 -xF -- "$rc_complaints") || continue
rc_answer "$rc_key" "\${rc_line#considering log }"
done`,
  simulate: () => [],
});

export const DUPLICATE_LOG = "duplicate-log";

export const DUPLICATE_LOG_REASON: ReasonDoc = {
  codes: [DUPLICATE_LOG],
  severity: "drift",
  means: "another file of `/etc/logrotate.d` lists the same log, so logrotate skips one of the two files",
};

export const LOGROTATE_FILE = /^\/etc\/logrotate\.d\/[\w.+-]+$/;

export function logrotateQueries(path: string): readonly ProbeQuery[] {
  return LOGROTATE_FILE.test(path) ? [{ probe: DUPLICATE_LOGS, key: path }] : [];
}

/** Describes a log that both this file of logrotate and another one list, or returns null. */
export function describeDuplicateLog(path: string, facts: NodeFacts): string | null {
  const [log] = logrotateQueries(path).flatMap((query) => probeAnswerLines(query, facts));
  return log === undefined
    ? null
    : `logrotate skips ${path} or another of its files, because both list ${log.slice(0, 200)}`;
}
