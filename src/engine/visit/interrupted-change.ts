import { runningInvocations } from "../../model/node/watched-processes.ts";
import type { UndoPolicy } from "../../plan/drift/rollback.ts";
import type { AttemptNotes } from "../../plan/drift/stored-attempts.ts";
import { healthCheckIds, withNotedHealth } from "../node/health-expectation.ts";
import type { ObservedNode } from "../node/observe-node.ts";
import type { RunContext } from "../node/run-context.ts";
import { applySteps, type ConvergeResult } from "./converge-node.ts";
import { attemptsAtChange } from "./decide-rollback.ts";
import { outcomeWithoutSteps } from "./determine-node-outcome.ts";
import { waitForHealth } from "./waits.ts";

/** Returns the notes of the first attempt at this change, if a killed run or a lost answer left the change unjudged. */
function interruptedAttempt(before: ObservedNode, policy: UndoPolicy): AttemptNotes | undefined {
  return policy.earlier?.result === "begun" ? attemptsAtChange(before, policy)[0] : undefined;
}

/** Compares health with the time before an interrupted attempt, because that attempt may be why a check fails now. */
export function withHealthBeforeInterruption(before: ObservedNode, policy: UndoPolicy): ObservedNode {
  const notes = interruptedAttempt(before, policy);
  return notes === undefined || before.work.health === undefined ? before : withNotedHealth(before, notes);
}

/**
 * Finishes judging a change whose steps were all run by an interrupted attempt. Health checks get their usual time, and
 * the rollback that the attempt stored is taken over, so that it is used after a failure and deleted after a success.
 */
export async function resumeInterruptedChange(
  before: ObservedNode,
  ended: ConvergeResult,
  policy: UndoPolicy,
  run: RunContext,
): Promise<ConvergeResult> {
  const { outcome, after, acted } = ended;
  const notes = interruptedAttempt(before, policy);
  const isJudged = outcome.outcome === "converged" || outcome.outcome === "not-converged";
  if (notes === undefined || acted || after === null || !isJudged) return ended;

  const { work } = after;
  const own = healthCheckIds(work.roles).filter((id) => !work.health?.tolerated.has(id));
  const ids = [...own, ...(work.health?.passed ?? []), ...(work.health?.required ?? [])];
  const { crashWatch: watch, deferral } = work;

  const wait = {
    ms: 0,
    ...waitForHealth(work, ids).healthWait,
    known: runningInvocations(after.facts),
    ...(watch && { watch }),
    ...(deferral && { deferral }),
  };
  const waited = await applySteps(after, [], run, { healthWait: wait });
  if (waited.kind === "failure")
    return { ...ended, outcome: { ...outcome, outcome: "unknown", message: waited.message }, after: null };

  const { id: unit, onFailure } = policy.unit;
  const stored = { unit, operations: [], keep: [], notes, afresh: false, onFailure: false, guard: null };
  const final = outcomeWithoutSteps(waited.after, run);
  const rollbacks = onFailure === "rollback" || final.outcome === "converged" ? [stored] : [];
  return { ...ended, outcome: final, after: waited.after, rollbacks, wait };
}
