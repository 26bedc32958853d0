import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { Marker } from "../../model/observed/marker.ts";
import { isHealthCheck } from "../../resources/health-check.ts";
import type { ApplicableUnit } from "../../units/contract.ts";
import type { HealthExpectation } from "./node-work.ts";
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
  return { ...observed, work: { ...work, health: healthExpectation(work.everyRole, facts, earlier, digest) } };
}

function healthExpectation(
  roles: readonly ApplicableUnit[],
  facts: NodeFacts,
  earlier?: Marker,
  digest?: string,
): HealthExpectation {
  const passed = new Set(healthCheckIds(roles).filter((id) => healthCheckPasses(id, facts)));
  // After an interrupted or failed attempt at the same change, that attempt may be why a check fails.
  const isRetry = earlier?.result !== "converged" && earlier?.digest === digest;
  const known = isRetry || earlier?.result === "released" ? [] : (earlier?.proved?.resources ?? []);
  return {
    passed,
    tolerated: new Set(known.flatMap((one) => (isHealthCheck(one) && !passed.has(one.id) ? one.id : []))),
  };
}
