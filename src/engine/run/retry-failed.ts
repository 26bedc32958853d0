import type { FleetPlan } from "../../plan/fleet/fleet-plan.ts";
import type { RunRecorder } from "./run-recorder.ts";

/** A unit whose rollout stood still, and the nodes that are tried again because somebody asked for them. */
export interface RetriedUnit {
  readonly unit: string;
  readonly nodes: readonly string[];
}

export interface RetryScope {
  /** Who was asked for. */
  readonly nodes: ReadonlySet<string>;
  /** null: all. */
  readonly units: ReadonlySet<string> | null;
}

interface FailedUnit extends RetriedUnit {
  readonly digest: string;
  /** By node: the names that its machine has in the log. */
  readonly logged: ReadonlyMap<string, readonly string[]>;
}

/** What stands still, and who of the asked nodes has failed. What an operator has stopped stays stopped. */
export function failedUnits(plan: FleetPlan, { nodes, units }: RetryScope): readonly FailedUnit[] {
  return plan.units.flatMap(({ unit, next, rollout, open, held }) => {
    if (next.kind !== "stopped" || rollout === null || held !== null || units?.has(unit.id) === false) return [];
    const asked = unit.targets.flatMap(({ node }) => (nodes.has(node) ? [node] : []));
    const loggedAs = (node: string) => [
      ...[rollout.failures.get(node)?.node, open.get(node)].filter((name) => name !== undefined),
      ...(rollout.skipped.has(node) ? [node] : []),
    ];
    const logged = new Map(asked.map((node) => [node, loggedAs(node)]));
    const failed = asked.filter((node) => (logged.get(node) ?? []).length > 0);
    return failed.length === 0 ? [] : [{ unit: unit.id, digest: unit.digest, nodes: failed, logged }];
  });
}

/**
 * Who applies by hand means what failed to be tried again (DESIGN §3.4): the log gets `retry` of the failed nodes that were asked for
 * and answer.
 */
export function retryFailed(
  failed: readonly FailedUnit[],
  answering: ReadonlySet<string>,
  recorder: RunRecorder,
): readonly RetriedUnit[] {
  return failed.flatMap(({ unit, digest, nodes, logged }) => {
    const again = nodes.filter((node) => answering.has(node));
    if (again.length === 0) return [];
    const names = [...new Set(again.flatMap((node) => logged.get(node) ?? []))];
    const signal = { signal: "retry" as const, nodes: names, reason: "apply", accept_already_true: false };
    recorder.append(unit, digest, { event: "signal", ...signal });
    return [{ unit, nodes: again }];
  });
}
