import type { UnitFact } from "../../model/node/node-facts.ts";
import type { ChangeRequest } from "../../model/node/node-operation.ts";
import type { UnitName } from "../../model/node/node-query.ts";
import { mayStartServices } from "../operations/index.ts";
import { awaitChecks } from "./await-checks.ts";
import RUNNING_SERVICES from "./running-services.sh";
import { DEPENDENT_PROPERTIES, onManagers } from "./service-managers.ts";

/** Section of a change's answer: the invocation of each service that ran when the wait began, a line each. */
const RUNNING = "running";

/** Services that a visit may have started: then, and only then, the node is asked which of them are new. */
export function servicesToWatch({ steps, queries, healthWait }: ChangeRequest): readonly UnitName[] {
  const operations = steps.flatMap((step) => step.operations);
  // An upgrade has watched its service already.
  if (operations.some((operation) => operation.do === "watch-service")) return [];
  if (healthWait === undefined) return [];
  return healthWait.continues === true || operations.some((operation) => mayStartServices(operation))
    ? queries.units
    : [];
}

/**
 * After the steps and without the node's lock, since nothing is changed any more: waits when a service runs that did not run
 * before the visit (DESIGN §3.2). One process for each manager, and the wait.
 */
export function renderHealthWait(request: ChangeRequest): string {
  const { healthWait, queries } = request;
  const services = servicesToWatch(request);
  if (healthWait === undefined || (services.length === 0 && healthWait.checks === undefined)) return "";
  const { ms, known, checks } = healthWait;
  const parts = [RUNNING_SERVICES, `rc_ran_before='${known.join(" ")}' rc_relations=${DEPENDENT_PROPERTIES.join(",")}`];
  if (services.length === 0) parts.push("unset rc_ran");
  else parts.push(`rc_section ${RUNNING}`, onManagers(services, "rc_running"), "printf '%s\\n' $rc_ran");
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

/** null: nothing was watched. */
export function parseRunning(sections: ReadonlyMap<string, string>): ReadonlySet<string> | null {
  const section = sections.get(RUNNING);
  return section === undefined ? null : new Set(section.split("\n").filter((line) => line !== ""));
}

/** Has a process of its own now: neither a oneshot that is done nor a unit of another kind has one. */
export function isRunning({ subState }: UnitFact): boolean {
  return subState === "running";
}

/** The same process must still run: a service that runs now and did not when the wait began was started again. */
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
