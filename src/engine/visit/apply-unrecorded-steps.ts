import type { NodeTarget } from "../../model/node/node.ts";
import type { NodeFacts, StepResult } from "../../model/node/node-facts.ts";
import type { ChangeRequest } from "../../model/node/node-operation.ts";
import { NO_QUERIES } from "../../model/node/node-query.ts";
import type { NodeFailure } from "../../ports/transport.ts";
import { newerStateFailure } from "../node/observe-node.ts";
import type { RunContext } from "../node/run-context.ts";
import { FencingToken } from "./fencing-token.ts";

/**
 * Runs steps on a node outside of any unit, without recording them in observed state. The facts must be freshly read.
 */
export async function applyUnrecordedSteps(
  target: NodeTarget,
  { fence, lastRun, newerState }: Pick<NodeFacts, "fence" | "lastRun" | "newerState">,
  change: Pick<ChangeRequest, "steps" | "leaves">,
  run: RunContext,
): Promise<readonly StepResult[] | NodeFailure> {
  if (newerState !== undefined) return newerStateFailure(newerState);

  const epoch = await new FencingToken(run).above(fence);
  if (epoch === null) return busy(target, "another run took over the fleet lock and this node");

  const request = {
    runId: run.runId,
    fence: { epoch, seen: fence, lastRun },
    ...change,
    queries: NO_QUERIES,
    stepTimeoutMs: target.stepTimeoutMs,
  };
  const result = await run.transport.change(target, request, () => {});
  if (result.kind === "failure") return result;
  return result.kind === "stale" ? busy(target, "another run is changing it") : result.steps;
}

function busy({ name }: NodeTarget, why: string): NodeFailure {
  return { kind: "failure", outcome: "busy", message: `${name}: ${why}; try again when that run has ended` };
}
