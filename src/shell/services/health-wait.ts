import type { UnitFact } from "../../model/node/node-facts.ts";
import type { ChangeRequest } from "../../model/node/node-operation.ts";
import type { NodeQueries } from "../../model/node/node-query.ts";
import { NO_QUERIES } from "../../model/node/node-query.ts";
import { renderRunningContainers } from "../compose/stack-query.ts";
import { mayStartServices } from "../operations/index.ts";
import { awaitChecks } from "./await-checks.ts";
import RUNNING_SERVICES from "./running-services.sh";
import { DEPENDENT_PROPERTIES, renderForEachManager } from "./service-managers.ts";

/** The output section that lists the invocation id of each service that was running when the health wait began. */
const RUNNING = "running";

/** Returns the queries for the services to monitor during the health wait, or null if the visit cannot have started one. */
export function servicesToWatch({ steps, queries, healthWait }: ChangeRequest): NodeQueries | null {
  const operations = steps.flatMap((step) => step.operations);
  const { units, stacks } = queries;
  // An upgrade monitors its service itself.
  if (healthWait === undefined || operations.some((operation) => operation.do === "watch-service")) return null;
  if (units.length === 0 && stacks === undefined) return null;
  const mayStart = healthWait.continues === true || operations.some((operation) => mayStartServices(operation));
  return mayStart ? { ...NO_QUERIES, units, ...(stacks && { stacks }) } : null;
}

/**
 * Renders the health wait, which sleeps if a service has started since the visit began. It runs after the steps and
 * without the node's lock, since it changes nothing.
 */
export function renderHealthWait(request: ChangeRequest): string {
  const { healthWait, queries } = request;
  const services = servicesToWatch(request);
  if (healthWait === undefined || (services === null && healthWait.checks === undefined)) return "";
  const { ms, known, checks } = healthWait;
  const parts = [RUNNING_SERVICES, `rc_ran_before='${known.join(" ")}' rc_relations=${DEPENDENT_PROPERTIES.join(",")}`];
  if (services === null) parts.push("unset rc_ran");
  else {
    parts.push(`rc_section ${RUNNING}`);
    if (services.units.length > 0) parts.push(renderForEachManager(services.units, "rc_running"));
    if (services.stacks !== undefined) parts.push(renderRunningContainers(services.stacks));
    parts.push("printf '%s\\n' $rc_ran");
  }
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
