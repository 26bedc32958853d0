import { type CrashWatch, LEAST_WATCH_MS, type WatchedService } from "../../model/node/crash-watch.ts";
import { unitKey } from "../../model/node/node-query.ts";
import { isChange } from "../../plan/drift/stops.ts";
import { isInCrashLoop } from "../../plan/isolation/faults.ts";
import { type DeclaredService, declaredService, startedServices } from "../../resources/declared-services.ts";
import type { Assignment } from "../../units/contract.ts";
import { healthCheckIds, isSteady } from "../node/health-expectation.ts";
import type { ObservedNode } from "../node/observe-node.ts";

/**
 * Lists the services whose failure would fail the visit of a role: its own, those of a role that it follows at once, and
 * the `neighbors` that ran steadily. `followsStart` says that this run has started something that they may be waiting for.
 */
export function planCrashWatch(
  before: ObservedNode,
  neighbors: readonly DeclaredService[],
  followsStart: boolean,
): CrashWatch {
  const { work } = before;
  const inherited = work.inheritedWait?.watch;
  const own = work.roles.flatMap(startedServices).flatMap((service) => watched(service, before, true));
  const others = neighbors
    .flatMap((service) => watched(service, before, false))
    .filter(({ restarts }) => restarts !== null);

  // The first role's list says how a service was before that role changed it.
  const all = [...others, ...(inherited?.services ?? []), ...own];

  const watch = {
    services: [...new Map(all.map((service) => [service.name, service])).values()],
    isPatient: followsStart || inherited?.isPatient === true || work.roles.some(({ hasOwnTimeout }) => hasOwnTimeout),
    startMs: Math.max(0, ...work.roles.map(startMsOf)),
    crashingStacks: listCrashingStacks(before, all),
  };

  // A service that the change may cure can still crash once, from a start before the cure.
  const looping = listCurableLoops(before);
  if (looping.length === 0) return watch;
  const startMs = Math.max(watch.startMs, LEAST_WATCH_MS, ...work.roles.map(({ healthWaitMs }) => healthWaitMs));
  return { ...watch, isPatient: true, startMs, looping };
}

/** Lists the services in a crash loop that get no step of their own, if the change has other steps. */
function listCurableLoops({ entries }: ObservedNode): readonly string[] {
  if (!entries.some(isChange)) return [];
  return entries
    .filter((entry) => isInCrashLoop(entry) && entry.finding.verb === "noop")
    .flatMap(({ resource }) => declaredService(resource.spec)?.key ?? []);
}

/** Plans the wait that several new roles share. Each may be waiting for another, and gets the longest time of any. */
export function planSharedWatch(before: ObservedNode): CrashWatch {
  const startMs = Math.max(0, ...before.work.roles.map(startMsOf));
  return { services: [], isShared: true, isPatient: true, startMs, crashingStacks: listCrashingStacks(before, []) };
}

/** Keeps the stacks of roles that have failed and stay from lengthening the wait of the others. */
export function withFailedRoles(watch: CrashWatch, failed: readonly Assignment[]): CrashWatch {
  const stacks = failed.flatMap(startedServices).flatMap(({ stack }) => stack?.name ?? []);
  return { ...watch, crashingStacks: [...(watch.crashingStacks ?? []), ...stacks] };
}

function startMsOf(role: Assignment): number {
  const { hasOwnTimeout, healthTimeoutMs = 0, healthWaitMs } = role;
  if (healthCheckIds([role]).length > 0) return 0;
  return hasOwnTimeout ? healthTimeoutMs : healthWaitMs;
}

function listCrashingStacks({ work, facts }: ObservedNode, watched: readonly WatchedService[]): readonly string[] {
  const own = work.roles.flatMap(startedServices);
  const atStake = new Set([...watched.map(({ name }) => name), ...own.map(({ key }) => key)]);
  const isCrashing = (service: DeclaredService): boolean => {
    const state = service.state(facts);
    return state !== null && state.restarts > 0 && !state.isInactive && !isSteady(state);
  };
  return work.everyRole
    .flatMap(startedServices)
    .filter((service) => !atStake.has(service.key) && isCrashing(service))
    .flatMap(({ stack }) => stack?.name ?? []);
}

/** A unit stands for its parts too, and the node knows an alias by its real name. */
function watched(service: DeclaredService, { work, facts }: ObservedNode, isOwn: boolean): readonly WatchedService[] {
  const state = service.state(facts);
  if (state?.isJob) return [];

  // An interrupted attempt has noted what ran before it.
  const noted = work.health?.running?.has(service.key) ? 0 : null;
  const restarts = state !== null && isSteady(state) ? state.restarts : noted;
  const { id, parts = [] } = facts.units.get(service.key) ?? {};
  const keyOf = (name: string): string => unitKey({ ...service.name, name });
  const running = parts.map(keyOf).filter((key) => facts.units.get(key)?.subState === "running");

  return [
    { name: id ? keyOf(id) : service.key, isOwn, restarts },
    ...running.map((name) => ({
      name,
      isOwn,
      restarts: restarts === null ? null : (facts.units.get(name)?.restarts ?? 0),
    })),
  ];
}
