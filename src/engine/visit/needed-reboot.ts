import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { Unit } from "../../units/contract.ts";
import { healthCheckIds, healthCheckPasses } from "../node/health-expectation.ts";
import type { ObservedNode } from "../node/observe-node.ts";
import { compareWithFacts, roleAndReleasedResourceQueries } from "../node/observe-node.ts";
import type { RunContext } from "../node/run-context.ts";
import { applySteps, type ConvergeResult } from "./converge-node.ts";
import { outcomeWithoutSteps } from "./determine-node-outcome.ts";
import { waitForHealth } from "./waits.ts";

/**
 * Implements `reboot: if-needed`: reboots the node if its OS requests that after the change, and judges the node
 * afterwards. `isLeft` means that an earlier visit made the change but did not reboot. A node that needed no change is
 * never rebooted.
 */
export async function rebootIfNeeded(
  ended: ConvergeResult,
  { reboot }: Pick<Unit, "reboot">,
  wasChangedEarlier: boolean,
  run: RunContext,
): Promise<ConvergeResult> {
  const { outcome, after } = ended;
  if (!ended.acted && !wasChangedEarlier) return ended;
  const bootId = after?.facts.identity.bootId ?? null;
  if (after === null || bootId === null || reboot === "never" || outcome.outcome !== "converged") return ended;
  if (!after.facts.identity.rebootRequired) return ended;
  const { work, facts } = after;
  const node = work.node.name;
  const step = { role: "reboot", resource: "reboot", needs: [], operations: [{ do: "reboot" }] } as const;
  const begun = await applySteps(after, [step], run);
  const failed = begun.kind === "failure" ? begun.message : begun.results.find(({ state }) => state !== "done")?.code;
  if (failed !== undefined)
    return { ...ended, outcome: { node, outcome: "failed", message: `the reboot that it needs failed: ${failed}` } };
  const startedAt = run.clock.now();
  const answer = await run.transport.observe(work.target, roleAndReleasedResourceQueries(work, facts), {
    until: "booted",
    bootId,
  });
  if (answer.kind === "failure") {
    const message = `it did not come back after the reboot: ${answer.message}`;
    return { ...ended, outcome: { node, outcome: "unknown", message }, after: null };
  }
  const again = await onceHealthy(compareWithFacts(work, answer.facts, startedAt, run.clock.now()), facts, run);
  return { ...ended, outcome: outcomeWithoutSteps(again, run), after: again };
}

/** Checks that passed before the reboot get `health_timeout` to pass again. */
async function onceHealthy(booted: ObservedNode, before: NodeFacts, run: RunContext): Promise<ObservedNode> {
  const failing = healthCheckIds(booted.work.everyRole).filter(
    (id) => healthCheckPasses(id, before) && !healthCheckPasses(id, booted.facts),
  );
  if (failing.length === 0) return booted;
  const waited = await applySteps(booted, [], run, waitForHealth(booted.work, failing));
  return waited.kind === "done" ? waited.after : booted;
}
