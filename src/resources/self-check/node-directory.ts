import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { ProbeQuery } from "../../model/node/probe.ts";
import { probeAnswerLines } from "../../model/node/probe.ts";
import type { OperationRollback } from "../../shell/operations/contract.ts";
import { defineOperation } from "../../shell/operations/contract.ts";
import { EXIT_FUNCTIONS } from "../../shell/services/judge-exits.ts";
import { quote } from "../../shell/text.ts";
import { defineProbe, setSimulatedValue } from "../../simulation/assumptions.ts";
import checkScript from "./check.sh";
import recordScript from "./record.sh";

export const CHECK_SCRIPT: string = `${EXIT_FUNCTIONS}\n${checkScript}`;

/** The key under which a simulated node keeps the path of its metrics file. */
export const SIMULATED = "self-check";

/** Reads the settings of the self-check, when it last completed or was installed, and the differences that it has found. */
export const SELF_CHECK_STATE: ProbeQuery = {
  key: "state",
  probe: defineProbe({
    name: "selfcheck",
    script: `[ -f "$rc_state/self-check/check" ] && read -r rc_line <"$rc_state/self-check/metrics-file" || return 0
rc_answer state "metrics $rc_line"
rc_file=$rc_state/self-check/checked
[ -e "$rc_file" ] || rc_file=$rc_state/self-check/metrics-file
[ ! -s "$rc_state/self-check/list" ] || rc_answer state "checked $(date -r "$rc_file" +%s) $(date +%s)"
[ -s "$rc_state/self-check/differences" ] || return 0
head -n 200 "$rc_state/self-check/differences" | while IFS= read -r rc_line; do rc_answer state "$rc_line"; done`,
    simulate: (node) => (node.values.has(SIMULATED) ? [`metrics ${node.values.get(SIMULATED)}`] : []),
  }),
};

/** Returns the path of the node's metrics file, an empty string if it writes none, or null if it has no self-check. */
export function installedMetricsFile(facts: NodeFacts): string | null {
  const [first = ""] = probeAnswerLines(SELF_CHECK_STATE, facts);
  return first.startsWith("metrics") ? first.slice("metrics ".length) : null;
}

/** Returns since when no check has completed, and the time of the read, both by the node's clock. Null if it has nothing to check. */
export function readLastCheck(facts: NodeFacts): { readonly sinceMs: number; readonly nowMs: number } | null {
  const [, second = ""] = probeAnswerLines(SELF_CHECK_STATE, facts);
  const [, since, now] = /^checked (\d{9,10}) (\d{9,10})$/.exec(second) ?? [];
  return since === undefined ? null : { sinceMs: Number(since) * 1000, nowMs: Number(now) * 1000 };
}

/** Returns since when each path or service has differed, as the node itself has noted. */
export function notedDifferences(facts: NodeFacts): ReadonlyMap<string, Date> {
  const since = new Map<string, Date>();
  for (const line of probeAnswerLines(SELF_CHECK_STATE, facts)) {
    const [, seconds, name] = /^(\d{9,10}) [a-z-]+ (.+)$/.exec(line) ?? [];
    const at = new Date(Number(seconds) * 1000);
    if (name !== undefined && at <= (since.get(name) ?? at)) since.set(name, at);
  }
  return since;
}

const REMOVE_METRICS = `rc_my_home=$rc_state/self-check rc_my_old=''
{ read -r rc_my_old <"$rc_my_home/metrics-file"; } 2>/dev/null
[ -z "$rc_my_old" ] || rm -f -- "$rc_my_old"`;

const REMOVE = `${REMOVE_METRICS}\nrm -rf -- "$rc_my_home"`;

/** Installs the script with the path of its metrics file, or removes it and all that it wrote if that is null. */
export const setSelfCheck = defineOperation<{ readonly metricsFile: string | null }>("set-self-check", {
  shell: ({ metricsFile }) =>
    metricsFile === null
      ? REMOVE
      : `${REMOVE_METRICS}
(umask 077; mkdir -p -- "$rc_my_home" && printf '%s' ${quote(CHECK_SCRIPT)} >"$rc_my_home/check" &&
printf '%s\\n' ${quote(metricsFile)} >"$rc_my_home/metrics-file") || rc_fail write-failed`,
  simulate: (node, { metricsFile }) => setSimulatedValue(node, SIMULATED, metricsFile ?? undefined),
  inverse: (_input, facts): OperationRollback => [
    { phase: "path", operation: setSelfCheck({ metricsFile: installedMetricsFile(facts) }) },
  ],
});

/**
 * This probe writes: it stores the time of contact and the list of what is verified, in rollcall's own
 * directory. An audit does that too, and has no lock with which it could send an operation.
 */
const RECORD = defineProbe({
  name: "selfcheckrecord",
  script: `rc_my_script=${quote(CHECK_SCRIPT)}\n${recordScript}`,
  simulate: () => [],
});

/** Deletes the records of a self-check that nothing will refresh again. Its timer then has nothing to start. */
export const FORGET_SELF_CHECK: ProbeQuery = {
  key: "all",
  probe: defineProbe({
    name: "selfcheckforget",
    script: REMOVE,
    simulate: () => [],
  }),
};

/** Returns the queries that replace the node's list with `entries`, except for the entries of the `kept` units. */
export function recordQueries(
  { fence }: NodeFacts,
  entries: readonly string[],
  kept: readonly string[],
  script: "new" | "old",
): readonly ProbeQuery[] {
  const keys = [
    `fence ${fence?.epoch ?? ""} ${fence?.runId ?? ""}`,
    `script ${script}`,
    ...kept.map((unit) => `keep ${unit}`),
    ...entries,
  ];
  return keys.map((key) => ({ probe: RECORD, key }));
}
