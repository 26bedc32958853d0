import {
  type CrashWatch,
  LEAST_WATCH_MS,
  watchAfterRollback,
  withoutOwnServices,
} from "../../model/node/crash-watch.ts";
import { type NodeFacts, STABLE_AFTER_MS, type UnitFact } from "../../model/node/node-facts.ts";
import type { ChangeRequest, HealthWait } from "../../model/node/node-operation.ts";
import { NO_QUERIES } from "../../model/node/node-query.ts";
import { START_GRACE_SECONDS } from "../../model/node/stack-facts.ts";
import { withProcessesStartedSince } from "../../model/node/watched-processes.ts";
import { WATCH_STACKS } from "../compose/stack-query.ts";
import { mayStartServices } from "../operations/index.ts";
import { quote, quoteWords } from "../text.ts";
import { anyCheckFails, awaitChecks } from "./await-checks.ts";
import FOLLOW_UNITS from "./follow-units.sh";
import { EXIT_FUNCTIONS } from "./judge-exits.ts";
import LIST_SERVICES from "./list-services.sh";
import { DEPENDENT_PROPERTIES, renderForEachManager } from "./service-managers.ts";
import WATCH_SERVICES from "./watch-services.sh";

/** The output section that lists the invocation id of each service that was running once the services had started. */
const RUNNING = "running";
/** The output section that names the service whose failure ended the wait. */
const CULPRIT = "culprit";
/** The empty output section that says that the wait was left out. */
const DEFERRED = "deferred";
/** The empty output section that says that someone has restarted Docker during the wait. */
const ENGINE_RESTARTED = "engine-restarted";

/** What a node does after the steps of a request. */
export interface HealthWaitPlan {
  readonly wait: HealthWait;
  readonly watch: CrashWatch;
  /** Whether the steps may have started services, so that one that restarts during the wait counts as crashed. */
  readonly marksRestarts: boolean;
  /** Whether a failed step ends the request, because the controller will roll it back if the node has not. */
  readonly skipsAfterFailure: boolean;
}

/** Returns the wait of a request, or null if there is nothing to wait for. */
export function planHealthWait({
  steps,
  queries,
  healthWait: wait,
  rollbacks = [],
}: ChangeRequest): HealthWaitPlan | null {
  if (wait === undefined) return null;

  const operations = steps.flatMap((step) => step.operations);
  // An upgrade monitors its service itself.
  const marksRestarts =
    (queries.units.length > 0 || queries.stacks !== undefined) &&
    !operations.some((operation) => operation.do === "watch-service") &&
    (wait.continues === true || operations.some((operation) => mayStartServices(operation)));
  if (!marksRestarts && wait.checks === undefined && wait.deferral === undefined) return null;

  const { watch = NO_WATCH } = wait;
  const skipsAfterFailure = wait.watch !== undefined && rollbacks.length > 0;
  return { wait, watch: marksRestarts ? watch : withoutOwnServices(watch), marksRestarts, skipsAfterFailure };
}

/**
 * Renders the health wait. It lets the services start, and then watches them if one has started since the visit began. It
 * runs after the steps and without the node's lock.
 */
export function renderHealthWait(request: ChangeRequest): string {
  const plan = planHealthWait(request);
  if (plan === null) return "";

  const { wait, watch, marksRestarts, skipsAfterFailure } = plan;
  const { ms, known, checks } = wait;
  const { units, stacks } = marksRestarts || watch.services.length > 0 ? request.queries : NO_QUERIES;
  const awaited = (keys: readonly string[] = []): string =>
    awaitChecks(
      request.queries.checks.filter(({ key }) => keys.includes(key)),
      checks?.slower?.keys,
    );

  return `${FOLLOW_UNITS}
${LIST_SERVICES}
${WATCH_SERVICES}
${stacks === undefined ? EXIT_FUNCTIONS : WATCH_STACKS}
rc_ran_before='${known.join(" ")}' rc_relations=${DEPENDENT_PROPERTIES.join(",")}
rc_least_centiseconds=${centiseconds(LEAST_WATCH_MS)}
rc_list_services() {
rc_list=''
${renderForEachManager(units, "rc_list_units") || ":"}
${stacks === undefined ? "" : `rc_st_list_containers ${quoteWords(...stacks.filter((stack) => !watch.crashingStacks?.includes(stack)))}`}
}
case $rc_results in *'
end '*' failed '*) rc_has_failed=yes ;; *) rc_has_failed='' ;; esac
if [ -z "$rc_has_failed" ]; then ${selectWatch(watch)}; else ${selectWatch(watchAfterRollback(watch))}; fi
${stacks === undefined ? "" : "rc_st_note_engine"}
${stacks === undefined ? "" : renderRevival(wait)}
rc_begin_watch
if [ -z "$rc_has_failed" ] && ${renderDeferral(request)}; then
rc_section ${DEFERRED}
elif ${skipsAfterFailure ? `[ -z "$rc_has_failed" ] || printf '%s\\n' "$rc_results" | grep -q '^undo '` : ":"}; then
rc_deadline=${renderDeadline(checks?.timeoutMs)}${checks?.slower ? ` rc_later_deadline=${renderDeadline(checks.slower.timeoutMs)}` : ""}
${stacks !== undefined && marksRestarts ? `rc_st_await_calm ${calmSeconds(watch)}` : ""}
if [ -n "$rc_has_failed" ]; then
${awaited(checks?.onFailure)}
else
${awaited(checks?.onSuccess)}
fi
${marksRestarts ? '[ -n "$rc_culprit" ] || rc_note_running' : "rc_started=''"}
${checks?.alwaysWaits && !checks.isTakeover ? '[ -n "$rc_has_failed" ] || rc_started=yes' : ""}
[ -n "$rc_culprit" ] || [ -z "$rc_started" ] || rc_stay_up ${centiseconds(ms)} ${centiseconds(watch.startMs)}
if [ -z "$rc_culprit" ] && [ -n "$rc_recovered" ]; then
${renderForEachManager(units, "rc_forget_restarts") || ":"}
fi
fi
${stacks === undefined ? "" : `! rc_st_was_engine_restarted || rc_section ${ENGINE_RESTARTED}`}
rc_section ${CULPRIT}
printf '%s\\n' "$rc_culprit"
${marksRestarts ? `rc_section ${RUNNING}\nprintf '%s\\n' $rc_ran` : "unset rc_ran"}`;
}

const NO_WATCH: CrashWatch = { services: [], isPatient: true, startMs: 0 };

/** A shared wait does not start again for a service that is still starting, so that one gets its time beforehand. */
function calmSeconds({ isShared, startMs }: CrashWatch): number {
  return Math.max(START_GRACE_SECONDS, isShared ? Math.ceil(startMs / 1000) : 0);
}

function renderRevival({ loopingContainers: ids = [] }: HealthWait): string {
  if (ids.length === 0) return "";
  return `[ -n "$rc_has_failed" ] || rc_st_revive ${STABLE_AFTER_MS / 1000} ${quoteWords(...ids)}`;
}

function renderDeadline(ms = 0): string {
  return ms === 0 ? "0" : `$(($(date +%s) + ${Math.ceil(ms / 1000)}))`;
}

function renderDeferral({ healthWait, queries }: ChangeRequest): string {
  const { deferral = [] } = healthWait ?? {};
  return deferral === "always" ? ":" : anyCheckFails(queries.checks.filter(({ key }) => deferral.includes(key)));
}

function selectWatch({ services, isPatient }: CrashWatch): string {
  const lines = services.map(({ name, isOwn, restarts }) => `${name} ${isOwn ? "own" : "other"} ${restarts ?? "-"}`);
  return `rc_watched=${quote(lines.join("\n"))} rc_is_patient=${Number(isPatient)}`;
}

function centiseconds(ms: number): number {
  return Math.ceil(ms / 10);
}

/** Returns shell that tells the steps for how many seconds a container may crash or be unhealthy, because it may still be starting. */
export function renderStartPatience({ healthWait }: ChangeRequest): string {
  const { watch, checks } = healthWait ?? {};
  const ms = watch?.isPatient ? Math.max(watch.startMs, checks?.alwaysWaits ? checks.timeoutMs : 0) : 0;
  return `rc_start_patience=${Math.ceil(ms / 1000)}`;
}

/** Adds what a health wait has seen to the facts that were read after it. */
export function withHealthWaitResult<Facts extends Pick<NodeFacts, "units" | "stacks">>(
  facts: Facts,
  sections: ReadonlyMap<string, string>,
): Facts & Pick<NodeFacts, "endedWait" | "isWaitDeferred" | "wasEngineRestarted"> {
  const running = sections.get(RUNNING);
  const marked = running === undefined ? facts : withProcessesStartedSince(facts, new Set(running.split("\n")));
  const endedWait = sections.get(CULPRIT)?.trim();
  return {
    ...marked,
    ...(endedWait && { endedWait }),
    ...(sections.has(DEFERRED) && { isWaitDeferred: true as const }),
    ...(sections.has(ENGINE_RESTARTED) && { wasEngineRestarted: true as const }),
  };
}

/**
 * Returns whether a unit currently has a running process, which excludes finished oneshots and units that are not
 * services.
 */
export function isRunning({ subState }: UnitFact): boolean {
  return subState === "running";
}
