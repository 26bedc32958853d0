import { sha256Hex } from "../../kit/digest.ts";
import type { HaltedService } from "../../model/node/baseline.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { declaredService, declaredServices } from "../../resources/declared-services.ts";
import { isHealthCheck } from "../../resources/health-check.ts";
import type { DriftEntry } from "../drift/drift.ts";
import { WITHHELD } from "../drift/withheld.ts";

// A fault is one thing that is wrong with a resource. A service that already differed can still go down, and so can one
// container of a stack in which another is stopped, so each of those is a fault of its own.

/**
 * These reasons say that a service has work waiting, or that something else has replaced its container, and not that it has
 * stopped working.
 */
const HARMLESS_REASONS: ReadonlySet<string> = new Set([
  "restart-due",
  "reload-due",
  "enablement-due",
  "daemon-reload-needed",
  "source-not-loaded",
  "unverified",
  "replaced",
]);

const DIFFERS = "differs";

/** Returns the faults that a later visit is not blamed for. A service that keeps crashing is down even while it runs. */
export function earlierFaultsOf(entry: DriftEntry, facts: NodeFacts): readonly string[] {
  const state = declaredService(entry.resource.spec)?.state(facts);
  const isUnstable = state?.isCrashLooping === true || isDown(entry, facts);
  return isUnstable ? [faultKey(entry, DIFFERS), ...outagesOf(entry, facts)] : faultsOf(entry, facts);
}

/** Returns a key for each fault of a resource. A job ends by itself, so it has none. */
export function faultsOf(entry: DriftEntry, facts: NodeFacts): readonly string[] {
  const { severity, reasons } = entry.finding;
  const service = declaredService(entry.resource.spec);
  if (service?.state(facts)?.isJob) return [];
  if (isDown(entry, facts)) return outagesOf(entry, facts);
  if (severity === "warn" && !reasons.includes(WITHHELD)) return [];
  // A service that has stayed up while it was watched has recovered, however often it was restarted before.
  const isWorking = isInCrashLoop(entry) || reasons.every((reason) => HARMLESS_REASONS.has(reason));
  const differences = service !== null && isWorking ? [] : [faultKey(entry, DIFFERS)];
  return [...differences, ...cutOffsOf(entry, facts)];
}

/** Parcels have a stricter rule: a service in a crash loop counts until it is stable, even if it runs at the moment. */
export function faultsAfterParcel(entry: DriftEntry, facts: NodeFacts): readonly string[] {
  return [...faultsOf(entry, facts), ...(isInCrashLoop(entry) ? [faultKey(entry, DIFFERS)] : [])];
}

export function isInCrashLoop({ finding }: DriftEntry): boolean {
  return finding.reasons.includes("crash-loop");
}

/** Returns whether a service runs again after a crash, and is not stable yet, but has not crashed a second time since `first`. */
export function isRecovering(entry: DriftEntry, first: NodeFacts, now: NodeFacts): boolean {
  const service = declaredService(entry.resource.spec);
  const before = service?.state(first);
  const state = service?.state(now);
  if (!before || !state || !isInCrashLoop(entry) || isDown(entry, now)) return false;
  // The restart that follows the first crash may still have been to come.
  const hadRestarted = before.isCrashLooping && before.isUp;
  return state.restarts <= before.restarts + (hadRestarted ? 0 : 1);
}

/** Returns whether the resource is a service that should run, and does not. */
export function isDown({ resource }: Pick<DriftEntry, "resource">, facts: NodeFacts): boolean {
  const service = declaredService(resource.spec);
  const state = service?.isStarted ? service.state(facts) : null;
  return state !== null && (!state.isUp || state.crashed !== null);
}

/** Returns the faults that follow from these stops: the outages themselves, and the failed health checks of their roles. */
export function faultsOfHalted(
  entries: readonly DriftEntry[],
  halted: readonly HaltedService[],
  facts: NodeFacts,
): readonly string[] {
  return entries.flatMap((entry) => {
    if (isHealthCheck(entry.resource.spec))
      return haltedPartsOf(entry.role.resources, halted, facts).length > 0 ? faultKey(entry, DIFFERS) : [];
    return haltedPartsOf([entry.resource], halted, facts).map((part) => faultKey(entry, `down ${part}`));
  });
}

/** Returns the parts of these resources' services that are among the `halted` ones. */
export function haltedPartsOf(
  resources: readonly DeclaredResource[],
  halted: readonly HaltedService[],
  { units }: NodeFacts,
): readonly string[] {
  const keys = halted.length === 0 ? [] : declaredServices({ resources }).map(({ key }) => key);
  const names = keys.flatMap((key) => [key, units.get(key)?.id, ...(units.get(key)?.parts ?? [])]);
  return halted.flatMap(({ key, part }) => (names.includes(key) ? part : []));
}

function outagesOf(entry: DriftEntry, facts: NodeFacts): readonly string[] {
  const parts = declaredService(entry.resource.spec)?.state(facts)?.failingParts ?? [];
  const outages = (parts.length === 0 ? [""] : parts).map((part) => faultKey(entry, `down ${part}`));
  return [...outages, ...cutOffsOf(entry, facts)];
}

function cutOffsOf(entry: DriftEntry, facts: NodeFacts): readonly string[] {
  const parts = declaredService(entry.resource.spec)?.state(facts)?.cutOffParts ?? [];
  return parts.map((part) => faultKey(entry, `down ${part}`));
}

function faultKey({ role, resource }: DriftEntry, fault: string): string {
  return sha256Hex(`${role.name} ${(resource.shown ?? resource).spec.id} ${fault}`).slice(0, 12);
}
