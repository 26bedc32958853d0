import { formatCommand } from "../../model/next-step.ts";
import { describeRebootRefusal } from "../../model/node/failure-messages.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import { mergeQueries, NO_QUERIES } from "../../model/node/node-query.ts";
import { describeUnbootedKernel } from "../../model/node/running-code.ts";
import { RUNNING_CODE_QUERY, readRunningCode } from "../../shell/queries/running-code.ts";
import type { Unit } from "../../units/contract.ts";
import { healthCheckIds, healthCheckPasses } from "../node/health-expectation.ts";
import type { ObservedNode } from "../node/observe-node.ts";
import { compareWithFacts, roleAndReleasedResourceQueries } from "../node/observe-node.ts";
import type { RunContext } from "../node/run-context.ts";
import { applySteps, type ConvergeResult } from "./converge-node.ts";
import { outcomeWithoutSteps, outputFilter } from "./determine-node-outcome.ts";
import { errorSummary } from "./service-failures.ts";
import { waitForHealth } from "./waits.ts";

/**
 * Implements `reboot: if-needed`: reboots the node if its OS requests that after the change, and judges the node
 * afterwards. `wasChangedEarlier` means that an earlier visit made the change but did not reboot. A node that needed no change is
 * never rebooted.
 */
export async function rebootIfNeeded(
  ended: ConvergeResult,
  { reboot }: Pick<Unit, "reboot">,
  digest: string,
  wasChangedEarlier: boolean,
  run: RunContext,
): Promise<ConvergeResult> {
  const { outcome, after } = ended;
  if (!ended.acted && !wasChangedEarlier) return ended;
  const bootId = after?.facts.identity.bootId ?? null;
  if (after === null || bootId === null || reboot === "never" || outcome.outcome !== "converged") return ended;
  if (!after.facts.identity.rebootRequired) return ended;
  const booted = await rebootNode(after, { bootId, digest }, run);
  if ("outcome" in booted) return { ...ended, outcome: booted, after: booted.outcome === "unknown" ? null : after };
  const again = await onceHealthy(booted, after.facts, run);
  return { ...ended, outcome: withBootedKernel(outcomeWithoutSteps(again, run), booted), after: again };
}

/**
 * Fails a reboot that came back with the old kernel. That happens once for each kernel, because the node's boot loader
 * may pin the old one on purpose. `booted` is the result of {@link rebootNode}.
 */
export function withBootedKernel(outcome: NodeOutcome, booted: ObservedNode): NodeOutcome {
  const kernel = readRunningCode(booted.facts).unbootedKernel;
  if (outcome.outcome !== "converged" || kernel?.isFirstAttempt !== true) return outcome;
  const message = `${describeUnbootedKernel(kernel)}; correct the boot loader's default entry, then: ${formatCommand("reboot", outcome.node)}`;
  return { ...outcome, outcome: "not-converged", message };
}

/** Reboots a node, and reads it once it has booted. Returns the outcome if either fails. */
export async function rebootNode(
  current: ObservedNode,
  { bootId, digest }: { readonly bootId: string; readonly digest: string },
  run: RunContext,
): Promise<ObservedNode | NodeOutcome> {
  const { work, facts } = current;
  const node = work.node.name;
  const step = { role: "reboot", resource: "reboot", needs: [], operations: [{ do: "reboot", digest }] } as const;
  // The node goes down a second after the step, which would cut off a reading of its roles.
  const begun = await applySteps(current, [step], run, { queries: NO_QUERIES });
  if (begun.kind === "failure")
    return { node, outcome: "unknown", message: `the reboot got no answer: ${begun.message}` };

  const failed = begun.results.find(({ state }) => state !== "done");
  if (failed !== undefined) {
    const cause = errorSummary([failed.detail], outputFilter(current, run.secrets.redact));
    const message = describeRebootRefusal(failed.code ?? "unknown", cause);
    const isBusy = failed.code === "reboot-inhibited" || failed.code === "dpkg-busy";
    return { node, outcome: "failed", message, ...(isBusy && { cause: { kind: "reboot-postponed" } }) };
  }

  const startedAt = run.clock.now();
  const queries = [roleAndReleasedResourceQueries(work, facts), { ...NO_QUERIES, probes: [RUNNING_CODE_QUERY] }];
  const answer = await run.transport.observe(work.target, mergeQueries(queries), {
    until: "booted",
    bootId,
  });
  if (answer.kind === "failure")
    return { node, outcome: "unknown", message: `it did not come back after the reboot: ${answer.message}` };
  return compareWithFacts(work, answer.facts, startedAt, run.clock.now());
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
