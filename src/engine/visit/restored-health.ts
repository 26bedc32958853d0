import type { UnitFact } from "../../model/node/node-facts.ts";
import type { Marker } from "../../model/observed/marker.ts";
import { isHealthCheck } from "../../resources/health-check.ts";
import { isUnitActive } from "../../resources/systemd-unit/unit-state.ts";
import { declaredServiceKeys } from "../node/health-expectation.ts";
import type { ObservedNode } from "../node/observe-node.ts";
import type { RunContext } from "../node/run-context.ts";
import { outputFilter } from "./determine-node-outcome.ts";
import { describeFailedHealthCheck, errorSummary, hasCrashed } from "./service-failures.ts";

/** Describes the first service or check that was healthy before a change and is not after its rollback, or returns null. */
export function describeLostHealth(after: ObservedNode, { secrets }: RunContext): string | null {
  const { work, facts } = after;
  const { passed = new Set<string>(), running = [] } = work.health ?? {};
  const redact = outputFilter(after, (text) => secrets.redact(text));
  for (const key of running) {
    const service = facts.units.get(key);
    if (service === undefined || isUp(service)) continue;
    const log = errorSummary(service.said, redact);
    return `${service.id} did not stay up${log === "" ? "" : `: ${log}`}`;
  }
  // No role has changed any more, so only the checks that passed before have to pass.
  return describeFailedHealthCheck(
    { ...after, work: { ...work, roles: [], health: { passed, tolerated: new Set() } } },
    redact,
  );
}

function isUp(service: UnitFact): boolean {
  return isUnitActive(service) && !hasCrashed(service);
}

/**
 * Expects the health that earlier runs verified, for a node that has rolled back by itself and so deleted its notes.
 * A verified service may have been declared as stopped, so only one that has crashed counts.
 */
export function withVerifiedHealth(observed: ObservedNode, earlier: Marker | undefined): ObservedNode {
  const { work, facts } = observed;
  const markers = [
    ...(work.markers ?? []).filter(({ result }) => result === "converged"),
    ...(earlier ? [earlier] : []),
  ];
  const passed = markers.flatMap(({ proved }) => proved?.resources.filter(isHealthCheck).map(({ id }) => id) ?? []);
  const verified = new Set(earlier?.proved?.resources.map(({ id }) => id));
  const roles = work.roles.map((role) => ({
    ...role,
    resources: role.resources.filter(({ spec }) => verified.has(spec.id)),
  }));
  const running = declaredServiceKeys(roles).filter((key) => {
    const service = facts.units.get(key);
    return service !== undefined && hasCrashed(service);
  });
  const health = { passed: new Set(passed), tolerated: new Set<string>(), running: new Set(running) };
  return { ...observed, work: { ...work, health } };
}
