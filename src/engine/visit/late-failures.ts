import type { UnitRollback } from "../../model/node/node-operation.ts";
import type { RolloutTarget } from "../../model/observed/rollout-event.ts";
import type { Unit } from "../../units/contract.ts";
import { buildNodeReport } from "../node/node-report.ts";
import { driftReport } from "../node/observe-node.ts";
import type { RunContext } from "../node/run-context.ts";
import type { CheckCache } from "./check-cache.ts";
import { rolesToCheck } from "./check-cache.ts";
import { outcomeWithoutSteps } from "./determine-node-outcome.ts";
import { type ApplyAttemptContext, finishedVisitMarker, type VisitResult } from "./markers.ts";
import { rollBackAfterLateFailure } from "./rollback.ts";

/** A successful visit of this run that later waves depend on. */
export interface AppliedVisit {
  readonly target: RolloutTarget;
  readonly attempt: ApplyAttemptContext;
  /** The rollback script that is still on the node, or null if there is none. */
  readonly rollback: UnitRollback | null;
  readonly withheld?: string | undefined;
}

/**
 * Checks the nodes of earlier visits again, rolls back those that have failed since, and returns their results. Nodes
 * in `alreadyRead` were just checked for another unit.
 */
export async function rollBackLateFailures(
  unit: Unit,
  applied: readonly AppliedVisit[],
  alreadyRead: Set<string>,
  cache: CheckCache,
  run: RunContext,
): Promise<readonly VisitResult[]> {
  for (const { target } of applied) {
    if (!alreadyRead.has(target.node)) cache.forget([target.node]);
    alreadyRead.add(target.node);
  }
  const checks = await cache.check(
    applied.map(({ target }) => target.node),
    run,
    rolesToCheck(unit),
  );
  const read = applied.map(async ({ target, attempt, rollback, withheld }, index): Promise<readonly VisitResult[]> => {
    const found = cache.observedFor(unit, target.node);
    if (checks[index]?.outcome !== null || found === null) return [];
    const now = outcomeWithoutSteps(found, run);
    if (now.outcome === "converged") return [];
    const died = { ...now, message: `it was applied, and failed soon after: ${now.message}` };
    const { outcome, after } = await rollBackAfterLateFailure(died, found, { unit, rollback, withheld }, run);
    const last = after ?? found;
    const marker = finishedVisitMarker({ unit, target, attempt, grade: "transition", after: last, outcome, run });
    const whole = cache.forAllUnits(await cache.withRemainingChecks(last, run));
    cache.store(target.node, whole, run);
    const drift = [driftReport(last, run, { dryRun: false, stage: "after" })];
    return [{ outcome, marker, newReport: buildNodeReport(whole.observed, run.secrets), drift }];
  });
  return (await Promise.all(read)).flat();
}
