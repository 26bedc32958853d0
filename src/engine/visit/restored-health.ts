import type { Marker } from "../../model/observed/marker.ts";
import { declaredServices } from "../../resources/declared-services.ts";
import { isHealthCheck } from "../../resources/health-check.ts";
import { serviceKeysWhere } from "../node/health-expectation.ts";
import type { ObservedNode } from "../node/observe-node.ts";
import type { RunContext } from "../node/run-context.ts";
import { outputFilter } from "./determine-node-outcome.ts";
import { describeFailedHealthCheck, errorSummary } from "./service-failures.ts";

/** Describes the first service or check that was healthy before a change and is not after its rollback, or returns null. */
export function describeLostHealth(after: ObservedNode, { secrets }: RunContext): string | null {
  const { work, facts } = after;
  const { passed = new Set<string>(), running = new Set<string>() } = work.health ?? {};
  const redact = outputFilter(after, (text) => secrets.redact(text));
  for (const service of work.everyRole.flatMap(declaredServices)) {
    const state = running.has(service.key) ? service.state(facts) : null;
    if (state === null || (state.isUp && !state.lacksDaemon && state.crashed === null)) continue;
    const log = errorSummary(state.crashed?.log ?? state.log, redact);
    return `${state.crashed?.name ?? service.name.name} did not stay up${log === "" ? "" : `: ${log}`}`;
  }

  // No role has changed any more, so only the checks that passed before have to pass.
  const unchanged = { ...work, roles: [], health: { passed, tolerated: new Set<string>() } };
  return describeFailedHealthCheck({ ...after, work: unchanged }, redact)?.message ?? null;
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
  const running = serviceKeysWhere(roles, facts, ({ crashed }) => crashed !== null);
  const health = { passed: new Set(passed), tolerated: new Set<string>(), running };
  return { ...observed, work: { ...work, health } };
}
