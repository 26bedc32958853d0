import { confirmDamage, findDamage } from "../../engine/isolation/confirm-damage.ts";
import { withDamage } from "../../engine/isolation/describe-damage.ts";
import type { Isolation } from "../../engine/isolation/isolation.ts";
import { healthCheckIds } from "../../engine/node/health-expectation.ts";
import { compareWithFacts, type ObservedNode } from "../../engine/node/observe-node.ts";
import type { RunContext } from "../../engine/node/run-context.ts";
import { applySteps } from "../../engine/visit/converge-node.ts";
import { waitForHealth } from "../../engine/visit/waits.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { ChangeRequest, Step } from "../../model/node/node-operation.ts";
import { runningInvocations } from "../../model/node/watched-processes.ts";
import type { DriftEntry } from "../../plan/drift/drift.ts";
import { isHealthCheck } from "../../resources/health-check.ts";
import type { ActionOnNode } from "./actions/contract.ts";
import { judgeRestartedNode } from "./judge-restarted-node.ts";

interface RemainingSteps {
  readonly current: ObservedNode;
  readonly steps: readonly Step[];
  /** The first reading after a reboot. It is absent for a restart. */
  readonly booted?: ObservedNode;
}

/** Sends the steps, waits for the node to be healthy, and judges it. */
export async function finishRestart(
  isolation: Isolation,
  { current, steps, booted }: RemainingSteps,
  run: RunContext,
): Promise<ActionOnNode> {
  const { before, unit } = isolation;
  const done = await applySteps(current, steps, run, healthWaitOf(before, steps.length === 0 ? null : current.facts));
  if (done.kind === "failure")
    return { outcome: { node: before.work.node.name, outcome: "unknown", message: done.message }, after: null };

  const first = compareWithFacts(before.work, done.after.facts, done.after.startedAt, done.after.finishedAt);
  const sent = { before, steps, results: done.results, ...(booted && { booted }) };
  const judged = judgeRestartedNode(first, booted ? "reboot" : "restart", run, sent);

  // Health checks have been judged by their own rules.
  const counts = ({ resource }: DriftEntry): boolean => !isHealthCheck(resource.spec);
  const damage =
    judged.outcome === "converged"
      ? await confirmDamage(isolation, first, run, counts)
      : findDamage(isolation, first, counts);
  return { outcome: withDamage(judged, damage, { unit, first }, run), after: damage.after };
}

/** Waits as after a change. Without `earlier` facts, every service counts as just started. */
function healthWaitOf({ work }: ObservedNode, earlier: NodeFacts | null): Pick<ChangeRequest, "healthWait"> {
  const ids = [...new Set([...healthCheckIds(work.roles), ...(work.health?.passed ?? [])])];
  const checks = waitForHealth(work, ids).healthWait?.checks;
  return {
    healthWait: {
      ms: Math.max(0, ...work.roles.map(({ healthWaitMs }) => healthWaitMs)),
      known: earlier === null ? [] : runningInvocations(earlier),
      continues: true,
      ...(earlier !== null && work.crashWatch && { watch: work.crashWatch }),
      ...(checks && { checks: { ...checks, onFailure: [] } }),
    },
  };
}
