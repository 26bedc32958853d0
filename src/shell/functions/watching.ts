import type { RecoveryChecks, ServiceWatchSettings } from "../../model/upgrade-operation.ts";
import { HEALTH_UNCONFIRMED_FILE } from "../../model/upgrade-operation.ts";
import judgeProcessScript from "../parcels/judge-process.sh";
import { EXIT_FUNCTIONS } from "../services/judge-exits.ts";
import { formatSleepSeconds, quote } from "../text.ts";

/** The functions that both runtimes use to tell a crash from an intended exit. */
export const PROCESS_FUNCTIONS: string = `${EXIT_FUNCTIONS}\n${judgeProcessScript}`;

const POLLS_AT_LEAST = 3;
const POLL_EVERY_MS = 5000;

/**
 * Returns shell that polls a service's health. The last poll decides, and the same process must survive the last third
 * of the wait. `asks` is the prefix of the runtime's `_process` and `_sick` functions.
 */
export function renderHealthWatch(
  name: string,
  { waitMs, restarts, application, sync }: ServiceWatchSettings,
  functionPrefix: string,
): string {
  const polls = Math.max(POLLS_AT_LEAST, Math.ceil(waitMs / POLL_EVERY_MS));
  const ask = (line: string | null) =>
    line === null
      ? "rc_up_word=none"
      : `rc_up_word=$(timeout -k 2 10 sh -c ${quote(line)} </dev/null 2>/dev/null | tail -n 1)`;

  return `rc_up_name=${quote(name)} rc_up_polls=0 rc_up_same=''
while [ "$rc_up_polls" -lt ${polls} ]; do
sleep ${formatSleepSeconds(waitMs / polls)}
rc_up_polls=$((rc_up_polls + 1))
${functionPrefix}_process
[ "$rc_up_again" -lt ${restarts} ] || { ${functionPrefix}_sick "it was restarted $rc_up_again times"; return 1; }
case $rc_up_state in failed | inactive) ${functionPrefix}_sick "it ended"; return 1 ;; esac
[ "$rc_up_polls" != ${Math.ceil((polls * 2) / 3)} ] || rc_up_same=$rc_up_pid
${ask(application)}
rc_up_application=$rc_up_word
${ask(sync)}
rc_up_sync=$rc_up_word
done
case $rc_up_state in active | reloading) ;; *) ${functionPrefix}_sick "it is still $rc_up_state"; return 1 ;; esac
rc_up_has_lasted || { ${functionPrefix}_sick "its process does not last"; return 1; }
case $rc_up_application in critical) ${functionPrefix}_sick "its application health is critical"; return 1 ;; esac
case $rc_up_sync in stalled) ${functionPrefix}_sick "its synchronisation has stalled"; return 1 ;; esac
${CHECKS.map(
  ({ key, words }) => `case $rc_up_${key} in none | ${words}) ;; *)
[ ! -e "$rc_up_folder/passed-${key}" ] || { ${functionPrefix}_sick "health.${key} passed before the upgrade, and now says \${rc_up_${key}:-nothing}"; return 1; }
esac`,
).join("\n")}
${CHECKS.map(
  ({ key, words }) => `case $rc_up_${key} in none | ${words}) ;; *)
rc_fail no-health-data "health.${key} says \${rc_up_${key}:-nothing}"; return 1
esac`,
).join("\n")}`;
}

const CHECKS = [
  { key: "application", words: "ok | degraded", bad: "critical" },
  { key: "sync", words: "synced | syncing", bad: "stalled" },
] as const;

/**
 * Returns shell that records which health checks the old version passes. A check with unrecognized output could never
 * pass, so it fails the upgrade before the stop. An interrupted upgrade keeps its first baseline.
 */
export function recordBaseline(commands: Pick<ServiceWatchSettings, "application" | "sync">): string {
  const checks = CHECKS.flatMap(({ key, words, bad }) => {
    const command = commands[key];
    if (command === null) return [];

    return `rm -f -- "$rc_up_folder/passed-${key}"
rc_up_word=$(timeout -k 2 10 sh -c ${quote(command)} </dev/null 2>/dev/null) || rc_up_word=''
rc_up_word=$(printf '%s\\n' "$rc_up_word" | tail -n 1)
case $rc_up_word in
${words}) : >"$rc_up_folder/passed-${key}" ;;
'' | ${bad}) ;;
*) rc_fail command-failed "health.${key} must print ${words} | ${bad}, but prints $rc_up_word; correct the profile"; return 1 ;;
esac`;
  });
  return [`[ ! -e "$rc_up_folder/${HEALTH_UNCONFIRMED_FILE}" ] || return 0`, ...checks].join("\n");
}

/**
 * Returns shell that fails unless the old version passes again what {@link recordBaseline} saw it pass. A version that
 * cannot read the new data may well keep running.
 */
export function renderRecoveryChecks(health: RecoveryChecks | undefined, functionPrefix: string): string {
  const checks = CHECKS.flatMap(({ key, words }) => {
    const command = health?.[key] ?? null;
    if (health === undefined || command === null) return [];

    return `rc_up_left=$(($(date +%s) + ${Math.ceil(health.waitMs / 1000)}))
while [ -e "$rc_up_folder/passed-${key}" ]; do
rc_up_word=$(timeout -k 2 10 sh -c ${quote(command)} </dev/null 2>/dev/null | tail -n 1)
case $rc_up_word in ${words}) break ;; esac
[ "$(date +%s)" -le "$rc_up_left" ] || { ${functionPrefix}_sick "the version before no longer passes health.${key}, which says \${rc_up_word:-nothing}"; return 1; }
sleep 1
done`;
  });
  return checks.join("\n");
}
