import type { HealthWait } from "../../model/node/node-operation.ts";
import { declaredServices } from "../../resources/declared-services.ts";
import { healthCheckIds, healthCheckPasses } from "../node/health-expectation.ts";
import { compareWithFacts, type ObservedNode } from "../node/observe-node.ts";
import { companionRequest } from "./companion-visit.ts";
import { applySteps, type ConvergeResult } from "./converge-node.ts";
import { determineNodeOutcome } from "./determine-node-outcome.ts";
import type { StartedVisit } from "./side-effects.ts";
import { waitForHealth } from "./waits.ts";

/** Judges the steps of a change by a later observation. */
export function judgeAgain(ended: ConvergeResult, now: ObservedNode, { before, run }: StartedVisit): ConvergeResult {
  const after = compareWithFacts(before.work, now.facts, now.startedAt, now.finishedAt);
  const { steps = [], results = [], recorded = true, answers } = ended.done ?? {};
  const redact = (text: string): string => run.secrets.redact(text);
  return {
    ...ended,
    after,
    outcome: determineNodeOutcome({ before, after, steps, results, recorded, answers, redact }),
  };
}

/** Lets the node wait, and judges the change again. */
export async function waitAndJudge(
  ended: ConvergeResult,
  wait: HealthWait,
  visit: StartedVisit,
): Promise<ConvergeResult> {
  if (ended.after === null) return ended;
  const waited = await applySteps(ended.after, [], visit.run, { healthWait: { ...wait, continues: true } });
  if (waited.kind === "done") return judgeAgain(ended, waited.after, visit);
  return { ...ended, after: null, outcome: { ...ended.outcome, outcome: "unknown", message: waited.message } };
}

/**
 * Gives the checks of other roles the rest of their time, if their services were being restarted or replaced at the moment
 * of the last reading, as by a job that updates containers.
 */
export async function awaitRestartedNeighbors(ended: ConvergeResult, visit: StartedVisit): Promise<ConvergeResult> {
  const { after } = ended;
  const { before, run } = visit;
  const request = companionRequest(ended, run);
  if (after === null || request === null || after.facts.endedWait !== undefined) return ended;

  const unhealthy = after.work.everyRole.filter(({ unit }) => request.unhealthy.includes(unit));
  const isRestarting = (role: (typeof unhealthy)[number]): boolean =>
    !after.work.roles.some(({ name }) => name === role.name) &&
    declaredServices(role).some(({ state }) => {
      const now = state(after.facts);
      return now !== null && (!now.isUp || now.crashed !== null || now.instance !== state(before.facts)?.instance);
    });
  if (!unhealthy.every(isRestarting)) return ended;

  const failing = healthCheckIds(unhealthy).filter(
    (id) => request.required.has(id) && !healthCheckPasses(id, after.facts),
  );
  const { healthWait } = waitForHealth(after.work, failing);
  if (healthWait?.checks === undefined) return ended;

  const timeoutMs = healthWait.checks.timeoutMs - (after.finishedAt.getTime() - after.startedAt.getTime());
  if (timeoutMs <= 0) return ended;

  const { known = [], watch } = ended.wait ?? {};
  const checks = { ...healthWait.checks, timeoutMs };
  return waitAndJudge(ended, { ms: 0, known, checks, ...(watch && { watch }) }, visit);
}
