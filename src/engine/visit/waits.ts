import { watchAfterRollback } from "../../model/node/crash-watch.ts";
import type { ChangeRequest, HealthWait, Step } from "../../model/node/node-operation.ts";
import { type UnitName, unitKey } from "../../model/node/node-query.ts";
import { provesItsReload } from "../../model/node/proven-reloads.ts";
import { runningInvocations } from "../../model/node/watched-processes.ts";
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
export function waitAfterPass(work: NodeWork, pass: ApplyPass, { facts, steps }: EarlierPasses): Wait {
  if (pass.deferred.length > 0) return {};
  const roles = affectedRoles(work).filter(({ name }) => steps.some(({ role }) => role === name));
  const own = [...new Set([...healthCheckIds(roles), ...(work.health?.required ?? [])])];
  const passed = [...(work.health?.passed ?? [])];
  const checks = {
    onSuccess: [...own, ...passed],
    onFailure: passed,
    timeoutMs: healthTimeout(work, [...own, ...passed]),
    alwaysWaits: own.length > 0,
  };
  const { crashWatch: watch, deferral, inheritedWait } = work;
  const reloaded = unprovenReloads(steps).map((unit) => facts.units.get(unitKey(unit))?.invocation);
  return {
    healthWait: {
      ms: Math.max(inheritedWait?.ms ?? 0, ...roles.map(({ healthWaitMs }) => healthWaitMs)),
      known: (inheritedWait?.known ?? runningInvocations(facts)).filter((one) => !reloaded.includes(one)),
      ...(steps.length > pass.steps.length || inheritedWait ? { continues: true } : {}),
      ...(checks.onSuccess.length === 0 ? {} : { checks }),
      ...(watch && { watch }),
      ...(deferral && { deferral }),
    },
  };
}

function unprovenReloads(steps: readonly Step[]): readonly UnitName[] {
  const operations = steps.flatMap((step) => step.operations);
  return operations.flatMap((one) => (one.do === "reload-unit" && !provesItsReload(one.unit.name) ? one.unit : []));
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
  const checks = everyRole.flatMap(({ resources }) => resources).filter(({ spec }) => ids.includes(spec.id));
  return Math.max(0, ...checks.map(({ retryMs = 0 }) => retryMs));
}
