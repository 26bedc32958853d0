import type { Isolation } from "../../../engine/isolation/isolation.ts";
import { withHealthExpectation } from "../../../engine/node/health-expectation.ts";
import { type ObservedNode, withoutChanges } from "../../../engine/node/observe-node.ts";
import type { RunContext } from "../../../engine/node/run-context.ts";
import type { CheckedFleet } from "../../../engine/visit/check-cache.ts";
import { applySteps } from "../../../engine/visit/converge-node.ts";
import { type LateCheckScope, withRestartsSince } from "../../../engine/visit/late-failures.ts";
import { type ApplyAttemptContext, differingMarker, type VisitResult } from "../../../engine/visit/markers.ts";
import { findLostResources, type StartedVisit } from "../../../engine/visit/side-effects.ts";
import { notVisited, Visits } from "../../../engine/visit/visits.ts";
import type { NodeOutcome } from "../../../model/node/node-outcome.ts";
import { OUTCOMES } from "../../../model/node/node-outcome.ts";
import type { Marker } from "../../../model/observed/marker.ts";
import type { RolloutTarget } from "../../../model/observed/rollout-event.ts";
import { noteLostResources } from "../../../plan/isolation/lost-resources.ts";
import type { Unit } from "../../../units/contract.ts";
import type { ActionOnNode, NodeTask } from "./contract.ts";
import type { ActionSelection } from "./select-action-nodes.ts";

/** Visits that perform an operator's action, and apply nothing. Checks and drain commands work as in any other run. */
export class ActionVisits extends Visits {
  readonly #task: NodeTask;
  readonly #rolesByNode: ReadonlyMap<string, readonly string[]>;

  constructor(options: CheckedFleet, { task, selected }: ActionSelection) {
    super(options);
    this.#task = task;
    this.#rolesByNode = new Map(selected.map(({ node, roles }) => [node.name, roles.map(({ name }) => name)]));
  }

  override hasSteps(): boolean {
    return true;
  }

  override interrupts(units: readonly Unit[]): boolean {
    return units.some(({ pace }) => pace.interrupts);
  }

  override async uploadPayloads(): Promise<void> {}

  override async prepare(): Promise<null> {
    return null;
  }

  /** An interrupted attempt keeps its notes, because they tell whether it has done its work. */
  override noteBeforeVisit(
    { node, digest }: RolloutTarget,
    earlier: Marker | undefined,
  ): Pick<Marker, "instances" | "lost"> {
    const lost = noteLostResources([], earlier, digest);
    if (isInterrupted(earlier, digest)) return { instances: earlier.instances, ...lost };

    const observed = this.#observed(node);
    return observed === null ? {} : { instances: this.#task.instancesOf(observed), ...lost };
  }

  override async apply(
    unit: Unit,
    target: RolloutTarget,
    attempt: ApplyAttemptContext,
    run: RunContext,
  ): Promise<VisitResult> {
    const { node } = target;
    const [check] = await this.checks.check([node], run);
    const before = this.#observed(node);
    if (before === null || check?.outcome !== null) return notVisited(node, check);

    const isolated = { unit, digest: target.digest, earlier: attempt.earlier, neighbors: attempt.neighbors };
    // After a boot, every service may be waiting for another.
    const watching = unit.reboot === "never" && { followsStart: false };
    const isolation = await this.checks.isolate(withHealthExpectation(before), { ...isolated, ...watching }, run);
    const { outcome, after } = await this.#perform(isolation, target, attempt, run);
    run.progress.event({ kind: "finished", node, outcome: outcome.outcome });
    this.checks.forget([node]);
    if (after === null || OUTCOMES[outcome.outcome].open) return { outcome, marker: null, newReport: null, drift: [] };

    this.checks.keep(after, run);
    this.selfChecks.noteVisit(after, unit.id, null);
    return this.#result(unit, { target, marker: attempt.marker, isolation }, outcome, after, run);
  }

  async #perform(
    isolation: Isolation,
    { node, digest }: RolloutTarget,
    { earlier, marker }: ApplyAttemptContext,
    run: RunContext,
  ): Promise<ActionOnNode> {
    const { before } = isolation;
    let current = withoutChanges(before);
    if (isInterrupted(earlier, digest)) {
      // Claiming the node waits for the steps of the earlier run.
      const claimed = await applySteps(current, [], run);
      if (claimed.kind === "failure")
        return { outcome: { node, outcome: "unknown", message: claimed.message }, after: null };
      current = claimed.after;
    }

    const first = marker?.instances ?? this.#task.instancesOf(before);
    const now = this.#task.instancesOf({ ...current, work: before.work });
    const isDue = (key: string): boolean => now[key] === (first[key] ?? now[key]);
    return this.#task.perform({ isolation, current, digest, isDue }, run);
  }

  /** Checks the canaries again. There is nothing to roll back. */
  override async recheckAndRollBack(
    unit: Unit,
    { canaries }: LateCheckScope,
    run: RunContext,
  ): Promise<readonly VisitResult[]> {
    const names = canaries.map(({ target }) => target.node);
    this.checks.forget(names);
    await this.checks.check(names, run);
    return canaries.flatMap((visit) => {
      const { target } = visit;
      const observed = this.#observed(target.node);
      const now = observed && withRestartsSince(observed, visit);
      const outcome = now && this.#task.recheck(now, run);
      if (now === null || outcome === null || outcome.outcome === "converged") return [];
      const late = { ...outcome, message: `it failed soon after: ${outcome.message}` };
      return { ...this.#result(unit, { target, marker: undefined, isolation: null }, late, now, run), marker: null };
    });
  }

  #result(
    unit: Unit,
    {
      target,
      marker: begun,
      isolation,
    }: Pick<StartedVisit, "target" | "isolation"> & Pick<ApplyAttemptContext, "marker">,
    outcome: NodeOutcome,
    after: ObservedNode,
    run: RunContext,
  ): VisitResult {
    const { work, facts, finishedAt } = after;
    const visited = { unit, target, node: work.node, machineId: facts.identity.machineId, at: finishedAt, run };
    const failed = differingMarker(begun, visited);
    const marker: Marker =
      outcome.outcome === "converged"
        ? { ...failed, result: "converged", failures: 0 }
        : { ...failed, ...noteLostResources(findLostResources(isolation, after), begun, target.digest) };
    const stopped = isolation?.findStopped(after);
    return { outcome, marker, stopped, newReport: this.checks.latest(target.node, run).newReport, drift: [] };
  }

  #observed(node: string): ObservedNode | null {
    return this.checks.observed(node, new Set(this.#rolesByNode.get(node)));
  }
}

function isInterrupted(
  earlier: Marker | undefined,
  digest: string,
): earlier is Marker & Required<Pick<Marker, "instances">> {
  return earlier?.result === "begun" && earlier.digest === digest && earlier.instances !== undefined;
}
