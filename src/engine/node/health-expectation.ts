import type { NodeFacts } from "../../model/node/node-facts.ts";
import { type RollbackNoteKind, rollbackNote } from "../../model/node/rollback-notes.ts";
import type { Marker } from "../../model/observed/marker.ts";
import { hasLeftUnverified } from "../../plan/record/release-on.ts";
import type { ServiceState } from "../../resources/capabilities/managed-service.ts";
import { declaredServices } from "../../resources/declared-services.ts";
import { isHealthCheck } from "../../resources/health-check.ts";
import type { ApplicableUnit } from "../../units/contract.ts";
import { affectedRoles, type HealthExpectation } from "./node-work.ts";
import type { ObservedNode } from "./observe-node.ts";

export function healthCheckIds(roles: readonly ApplicableUnit[]): readonly string[] {
  return roles
    .filter(({ mode }) => mode === "enforce")
    .flatMap(({ resources }) => resources.flatMap(({ spec }) => (isHealthCheck(spec) ? spec.id : [])));
}

export function healthCheckPasses(id: string, { checks }: NodeFacts): boolean {
  const result = checks.get(id);
  return result?.kind === "ran" && result.exit === 0;
}

/**
 * Records which health checks must pass after a change. `earlier` is the unit's last result on the node, and `digest`
 * is the version about to be applied.
 */
export function withHealthExpectation(observed: ObservedNode, earlier?: Marker, digest?: string): ObservedNode {
  const { work, facts } = observed;
  const running = serviceKeysWhere(affectedRoles(work), facts, isSteady);
  const health = { ...healthExpectation(work.everyRole, facts, earlier, digest), running };
  return { ...observed, work: { ...work, health } };
}

/** Records the same for several units that share a visit. */
export function withSharedHealthExpectation(
  observed: ObservedNode,
  changes: readonly { readonly earlier: Marker | undefined; readonly digest: string }[],
): ObservedNode {
  const { work, facts } = observed;
  const running = serviceKeysWhere(affectedRoles(work), facts, isSteady);
  const { passed } = healthExpectation(work.everyRole, facts);
  const tolerated = new Set(changes.flatMap(({ earlier, digest }) => listTolerated(passed, earlier, digest)));
  return { ...observed, work: { ...work, health: { passed, tolerated, running } } };
}

/** Treats these checks as having failed before the change, although the last reading may have passed by chance. */
export function withToleratedChecks(observed: ObservedNode, ids: ReadonlySet<string> = new Set()): ObservedNode {
  const { work } = observed;
  if (ids.size === 0) return observed;

  const passed = new Set(work.health?.passed).difference(ids);
  const tolerated = ids.union(new Set(work.health?.tolerated));
  return { ...observed, work: { ...work, health: { ...work.health, passed, tolerated } } };
}

export function isSteady({ isUp, lacksDaemon, isCrashLooping, crashed }: ServiceState): boolean {
  return isUp && !lacksDaemon && !isCrashLooping && crashed === null;
}

/** Adds what a stored rollback notes about the node's health before its change. */
export function withNotedHealth(observed: ObservedNode, notes: readonly string[]): ObservedNode {
  const { work } = observed;
  const noted = (kind: RollbackNoteKind, ids: readonly string[]): readonly string[] =>
    ids.filter((id) => notes.includes(rollbackNote(kind, id)));
  const checks = healthCheckIds(work.everyRole);
  const passed = new Set([...(work.health?.passed ?? []), ...noted("passed", checks)]);
  const tolerated = new Set(noted("tolerated", checks).filter((id) => !passed.has(id)));
  const services = work.everyRole.flatMap(declaredServices).map(({ key }) => key);
  const running = new Set(noted("running", services));
  return { ...observed, work: { ...work, health: { passed, tolerated, running } } };
}

/** Returns the keys of those services of the roles whose state passes a test. */
export function serviceKeysWhere(
  roles: readonly Pick<ApplicableUnit, "resources">[],
  facts: NodeFacts,
  test: (state: ServiceState) => boolean,
): ReadonlySet<string> {
  const services = roles.flatMap(declaredServices).filter((service) => {
    const state = service.state(facts);
    return state !== null && test(state);
  });
  return new Set(services.map(({ key }) => key));
}

function healthExpectation(
  roles: readonly ApplicableUnit[],
  facts: NodeFacts,
  earlier?: Marker,
  digest?: string,
): HealthExpectation {
  const passed = new Set(healthCheckIds(roles).filter((id) => healthCheckPasses(id, facts)));
  return { passed, tolerated: new Set(listTolerated(passed, earlier, digest)) };
}

function listTolerated(passed: ReadonlySet<string>, earlier?: Marker, digest?: string): readonly string[] {
  // After an interrupted or failed attempt at the same change, that attempt may be why a check fails.
  const isRetry = earlier?.result !== "converged" && (earlier?.digest === digest || hasLeftUnverified(earlier, digest));
  const known = isRetry || earlier?.result === "released" ? [] : (earlier?.proved?.resources ?? []);
  return known.flatMap((resource) => (isHealthCheck(resource) && !passed.has(resource.id) ? resource.id : []));
}
