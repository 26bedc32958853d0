import type { RunRecorder } from "../../../engine/run/run-recorder.ts";
import type { FleetPlan } from "../../../plan/fleet/fleet-plan.ts";
import type { RolloutFailure } from "../../../plan/rollout/rollout.ts";
import type { Unit } from "../../../units/contract.ts";

/** A unit that has failed, and the nodes that are retried at the operator's request. */
export interface RetriedUnit {
  readonly unit: string;
  readonly nodes: readonly string[];
}

export interface RetryScope {
  /** The names of the selected nodes. */
  readonly nodes: ReadonlySet<string>;
  /** The selected units, or null for all. */
  readonly units: ReadonlySet<string> | null;
}

interface FailedUnit extends RetriedUnit {
  readonly digest: string;
  /** The names under which each node's machine appears in the rollout log. */
  readonly logged: ReadonlyMap<string, readonly string[]>;
}

/** Returns the units that failed on any selected node, even if others are still due. Rollouts that a hold stops are excluded. */
export function failedUnits(plan: FleetPlan, { nodes, units }: RetryScope): readonly FailedUnit[] {
  return plan.units.flatMap(({ unit, next, rollout, open }) => {
    const isStopped = next.kind === "stopped" && next.hold === undefined;
    if ((!isStopped && next.kind !== "start") || rollout === null || units?.has(unit.id) === false) return [];

    const asked = unit.targets
      .filter(({ node }) => nodes.has(node) && (units !== null || isHarmlessToRetry(unit, rollout.failures.get(node))))
      .map(({ node }) => node);
    const loggedAs = (node: string) => [
      ...[rollout.failures.get(node)?.node, open.get(node)].filter((name) => name !== undefined),
      ...(rollout.skipped.has(node) ? [node] : []),
    ];

    const logged = new Map(asked.map((node) => [node, loggedAs(node)]));
    const failed = asked.filter((node) =>
      isStopped ? (logged.get(node) ?? []).length > 0 : rollout.failures.has(node),
    );
    return failed.length === 0 ? [] : [{ unit: unit.id, digest: unit.digest, nodes: failed, logged }];
  });
}

/** An `apply` that repairs or rebuilds a node must not repeat the change that did the harm, unless it names that unit. */
function isHarmlessToRetry({ kind, policy }: Unit, failure: RolloutFailure | undefined): boolean {
  if (failure === undefined) return true;
  if (kind === "upgrade" && (policy.batch?.approval === true || failure.outcome === "failed-rollback")) return false;
  return failure.cause.kind !== "damage" && failure.cause.kind !== "witness";
}

/** Logs a `retry` signal for the failed nodes that are selected and reachable, since a manual apply implies a retry. */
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
