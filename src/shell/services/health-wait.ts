import type { UnitFact } from "../../model/node/node-facts.ts";
import type { ChangeRequest } from "../../model/node/node-operation.ts";
import type { UnitName } from "../../model/node/node-query.ts";
import { mayStartServices } from "../operations/index.ts";
import { awaitChecks } from "./await-checks.ts";
import RUNNING_SERVICES from "./running-services.sh";
import { DEPENDENT_PROPERTIES, renderForEachManager } from "./service-managers.ts";

/** The output section that lists the invocation id of each service that was running when the health wait began. */
const RUNNING = "running";

/** Returns the units to monitor during the health wait, or none if the visit cannot have started a service. */
export function servicesToWatch({ steps, queries, healthWait }: ChangeRequest): readonly UnitName[] {
  const operations = steps.flatMap((step) => step.operations);
  // An upgrade monitors its service itself.
  if (operations.some((operation) => operation.do === "watch-service")) return [];
  if (healthWait === undefined) return [];
  return healthWait.continues === true || operations.some((operation) => mayStartServices(operation))
    ? queries.units
    : [];
}

/**
 * Renders the health wait, which sleeps if a service has started since the visit began. It runs after the steps and
 * without the node's lock, since it changes nothing.
 */
export function renderHealthWait(request: ChangeRequest): string {
  const { healthWait, queries } = request;
  const services = servicesToWatch(request);
  if (healthWait === undefined || (services.length === 0 && healthWait.checks === undefined)) return "";
  const { ms, known, checks } = healthWait;
  const parts = [RUNNING_SERVICES, `rc_ran_before='${known.join(" ")}' rc_relations=${DEPENDENT_PROPERTIES.join(",")}`];
  if (services.length === 0) parts.push("unset rc_ran");
  else parts.push(`rc_section ${RUNNING}`, renderForEachManager(services, "rc_running"), "printf '%s\\n' $rc_ran");
  if (checks !== undefined) {
    const awaited = (keys: readonly string[]): string =>
      awaitChecks(
        queries.checks.filter(({ key }) => keys.includes(key)),
        checks.timeoutMs,
      );
    parts.push(`if printf '%s\\n' "$rc_results" | grep -q '^end [0-9]* failed'; then`, awaited(checks.onFailure));
    parts.push("else", awaited(checks.onSuccess), checks.alwaysWaits ? "rc_started=yes" : "", "fi");
  }
  // POSIX does not require fractions of a second.
  return [...parts, `[ -z "$rc_started" ] || sleep ${(ms / 1000).toFixed(3)} || sleep ${Math.ceil(ms / 1000)}`].join(
    "\n",
  );
}

/**
 * Parses the invocation ids of the services that ran when the health wait began. Returns null if no service was
 * monitored.
 */
export function parseRunningInvocations(sections: ReadonlyMap<string, string>): ReadonlySet<string> | null {
  const section = sections.get(RUNNING);
  return section === undefined ? null : new Set(section.split("\n").filter((line) => line !== ""));
}

/**
 * Returns whether a unit currently has a running process, which excludes finished oneshots and units that are not
 * services.
 */
export function isRunning({ subState }: UnitFact): boolean {
  return subState === "running";
}

/**
 * Marks as `replaced` each running service whose invocation is newer than the start of the health wait, because it has
 * restarted.
 */
export function withRestartedServices(
  units: ReadonlyMap<string, UnitFact>,
  running: ReadonlySet<string>,
): ReadonlyMap<string, UnitFact> {
  return new Map(
    [...units].map(([key, fact]) => {
      const runs = key.endsWith(".service") && isRunning(fact);
      return [key, runs && !running.has(fact.invocation) ? { ...fact, replaced: true } : fact];
    }),
  );
}
