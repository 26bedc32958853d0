import type { RunContext } from "../../engine/node/run-context.ts";
import { reconcile } from "../../engine/run/reconcile.ts";
import type { Planner, ReconcileRequest } from "../../engine/run/reconcile-request.ts";
import type { ReconcileResult } from "../../engine/run/reconcile-result.ts";
import { isReturning } from "../../plan/deployed/deployed-version.ts";
import type { UnitPlan } from "../../plan/fleet/fleet-plan.ts";
import { planFleet } from "../../plan/fleet/planner.ts";

type RollbackRun = Pick<
  ReconcileRequest,
  "state" | "commit" | "actor" | "recorder" | "visits" | "commits" | "missingSecrets" | "interrupted"
>;

/** Runs the recorded rollbacks of these roles, and nothing else that is due. */
export function runRollback(
  units: ReadonlySet<string>,
  request: RollbackRun,
  run: RunContext,
): Promise<ReconcileResult> {
  const planner: Planner = (state, observedState, now, options) => {
    const plan = planFleet(state, observedState, now, options);
    return { ...plan, units: plan.units.map(onlyRollback) };
  };
  return reconcile(
    {
      ...request,
      planner,
      options: { heal: false, units, onlyRollsBack: true },
      budgetMs: null,
      marksReconciled: false,
    },
    run,
  );
}

/** A node in `without` would only cost a timeout now. It follows in a later run. */
function onlyRollback(plan: UnitPlan): UnitPlan {
  const isAwaited = (node: string): boolean => plan.rollback?.request.without.includes(node) !== true;
  return {
    ...plan,
    repairs: plan.repairs.filter((version) => isReturning(version) && isAwaited(version.node)),
    unread: plan.unread.filter(isAwaited),
  };
}
