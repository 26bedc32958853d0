import { isWithin } from "../../kit/paths.ts";
import { watchAfterRollback } from "../../model/node/crash-watch.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { ChangeRequest, HealthWait, NodeOperation } from "../../model/node/node-operation.ts";
import { RELOAD_TIMEOUT_MS, type Reload } from "../../model/node/reloads.ts";
import type { ContainerFact } from "../../model/node/stack-facts.ts";
import { STATE_DIRECTORY } from "../../model/node/state-directory.ts";
import { runningInvocations } from "../../model/node/watched-processes.ts";
import { modelOf, stackServiceName } from "../../resources/compose/compose-spec.ts";
import { asStack } from "../../resources/compose/find-stack.ts";
import { isContainerCrashLooping, stackOnNode } from "../../resources/compose/release/stack-state.ts";
import { isTakeover } from "../../resources/compose/release/takeover.ts";
import { isHealthCheck } from "../../resources/health-check.ts";
import { reloadsOf } from "../../shell/operations/index.ts";
import { healthCheckIds } from "../node/health-expectation.ts";
import type { NodeWork } from "../node/node-work.ts";
import { affectedRoles } from "../node/node-work.ts";
import type { ObservedNode } from "../node/observe-node.ts";
import type { ApplyPass, EarlierPasses } from "./passes.ts";

type Wait = Pick<ChangeRequest, "healthWait">;

/**
 * Returns the health wait that follows a pass. Only the last pass waits, for the longest time that any changed role
 * requires.
 */
export function waitAfterPass(
  work: NodeWork,
  pass: Pick<ApplyPass, "steps" | "deferred" | "hasFailed">,
  { facts, steps }: Pick<EarlierPasses, "facts" | "steps">,
): Wait {
  if (pass.deferred.length > 0 || pass.hasFailed) return {};

  const roles = affectedRoles(work).filter(({ name }) => steps.some(({ role }) => role === name));
  const own = [...new Set([...healthCheckIds(roles), ...(work.health?.required ?? [])])];
  const passed = [...(work.health?.passed ?? [])];
  const reloads = steps.flatMap((step) => step.operations).flatMap((operation) => reloadsOf(operation, facts));
  const timeoutMs = healthTimeout(work, own.length > 0 ? own : passed);

  const slower = { keys: passed.filter((id) => !own.includes(id)), timeoutMs: healthTimeout(work, passed) };
  const checks = {
    onSuccess: [...own, ...passed],
    onFailure: passed,
    timeoutMs: isInForceAtOnce(work, own, reloads) ? Math.min(timeoutMs, RELOAD_TIMEOUT_MS) : timeoutMs,
    ...(slower.timeoutMs > timeoutMs && { slower }),
    alwaysWaits: own.length > 0,
    ...(isPlainTakeover(work, own, { facts, steps }) && { isTakeover: true as const }),
  };

  const { crashWatch: watch, deferral, inheritedWait } = work;
  const reloaded = reloads.flatMap((reload) => (reload === null || reload.isProven ? [] : reload.invocations));
  // The process of a service in a crash loop counts as new, so that the wait shows whether it lasts.
  const looping = steps.length === 0 ? [] : (watch?.looping ?? []).map((key) => facts.units.get(key)?.invocation);
  const containers = steps.length === 0 ? [] : listLoopingContainers(watch?.looping ?? [], facts);
  const renewed = [...reloaded, ...looping, ...containers.map(({ invocation }) => invocation)];
  return {
    healthWait: {
      ms: Math.max(inheritedWait?.ms ?? 0, ...roles.map(({ healthWaitMs }) => healthWaitMs)),
      known: (inheritedWait?.known ?? runningInvocations(facts)).filter((invocation) => !renewed.includes(invocation)),
      ...(steps.length > pass.steps.length || inheritedWait || looping.length > 0 ? { continues: true } : {}),
      ...(checks.onSuccess.length === 0 ? {} : { checks }),
      ...(watch && { watch }),
      ...(containers.length > 0 && { loopingContainers: containers.map(({ id }) => id) }),
      ...(deferral && { deferral }),
    },
  };
}

function listLoopingContainers(keys: readonly string[], facts: NodeFacts): readonly ContainerFact[] {
  return (facts.stacks?.containers ?? []).filter(
    (container) =>
      keys.includes(stackServiceName(container.stack)) &&
      isContainerCrashLooping(container, stackOnNode(container.stack, facts)),
  );
}

/** Returns whether the change takes healthy stacks over, and writes nothing that a running container could read again. */
function isPlainTakeover(
  { roles, health, inheritedWait }: NodeWork,
  own: readonly string[],
  { facts, steps }: Pick<EarlierPasses, "facts" | "steps">,
): boolean {
  const stacks = roles.flatMap(({ resources }) => resources).flatMap(({ spec }) => asStack(spec) ?? []);
  const taken = stacks.filter(({ name }) => isTakeover(stackOnNode(name, facts)));
  if (taken.length === 0 || inheritedWait || !own.every((id) => health?.passed.has(id))) return false;

  // These files are read only when the containers are created.
  const sources = new Set(taken.flatMap((stack) => modelOf(stack).sources));
  const isInert = (operation: NodeOperation): boolean => {
    if (operation.do !== "write-file") return operation.do === "make-directory" || operation.do === "note-pending";

    const { path, content } = operation;
    return (
      sources.has(path) || isWithin(path, STATE_DIRECTORY) || content.sha256 === facts.paths.get(path)?.found?.sha256
    );
  };
  return steps.every(
    ({ resource, operations }) => taken.some(({ id }) => id === resource) || operations.every(isInert),
  );
}

/** Returns whether the change consists of proven reloads, and nothing that its checks ask can still be starting. */
function isInForceAtOnce(work: NodeWork, own: readonly string[], reloads: readonly (Reload | null)[]): boolean {
  const { crashWatch, health, inheritedWait, everyRole } = work;
  if (crashWatch?.isPatient !== false || inheritedWait || everyRole.some((role) => role.hasOwnTimeout)) return false;
  const hasPassed = own.every((id) => health?.passed.has(id));
  return hasPassed && reloads.length > 0 && reloads.every((reload) => reload?.isProven);
}

/** Returns the wait that follows a rollback. The services that it restarts are watched as long as after a change. */
export function waitAfterRollback({ work, facts }: ObservedNode): Wait {
  const { healthWait } = waitForHealth(work, [...(work.health?.passed ?? [])]);
  const ms = Math.max(0, ...affectedRoles(work).map(({ healthWaitMs }) => healthWaitMs));
  const watch = work.crashWatch && watchAfterRollback(work.crashWatch);
  return {
    healthWait: { ...healthWait, ms, known: runningInvocations(facts), continues: true, ...(watch && { watch }) },
  };
}

/** Builds a wait of a fixed length. It ends early only if `watching` says so. */
export function waitFor(ms: number, watching: Partial<Pick<HealthWait, "known" | "watch">> = {}): Wait {
  const checks = { onSuccess: [], onFailure: [], timeoutMs: 0, alwaysWaits: true };
  return { healthWait: { ms, known: [], continues: true, checks, ...watching } };
}

/** Builds a wait that gives these health checks time to pass again after a rollback or a reboot. */
export function waitForHealth(work: NodeWork, ids: readonly string[]): Wait {
  if (ids.length === 0) return {};
  return {
    healthWait: {
      ms: 0,
      known: [],
      checks: { onSuccess: ids, onFailure: ids, timeoutMs: healthTimeout(work, ids), alwaysWaits: false },
    },
  };
}

function healthTimeout({ everyRole }: NodeWork, ids: readonly string[]): number {
  const checked = everyRole.filter(({ resources }) =>
    resources.some(({ spec }) => isHealthCheck(spec) && ids.includes(spec.id)),
  );
  return Math.max(0, ...checked.map(({ healthTimeoutMs = 0 }) => healthTimeoutMs));
}
