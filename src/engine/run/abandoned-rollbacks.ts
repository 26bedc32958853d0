import { inParallel } from "../../kit/in-parallel.ts";
import { downStatus } from "../../plan/status/down-verdict.ts";
import type { RunContext } from "../node/run-context.ts";
import { forgetRollbacks } from "../visit/rollback.ts";
import type { ReconcileRequest } from "./reconcile-request.ts";

/**
 * Deletes the rollbacks that a killed run left after its successful visits, because they may hold old secrets. Those of
 * its unfinished visits stay, since this run may need them.
 */
export async function deleteAbandonedRollbacks(
  { state, recorder, visits }: Pick<ReconcileRequest, "state" | "recorder" | "visits">,
  run: RunContext,
): Promise<void> {
  const killed = run.lock?.takenFrom;
  if (killed === undefined) return;

  const { states, heartbeats } = recorder.observedState;
  await inParallel(state.nodes, run.parallel, async ({ name, inactive, down }) => {
    const verified = states
      .get(name)
      ?.markers.filter(({ run_id, result }) => run_id === killed && result === "converged");
    const isDown = downStatus(down, heartbeats.get(name), run.clock.now()).standing === "down";
    if (!verified?.length || inactive !== undefined || isDown) return;

    await forgetRollbacks(
      visits.checks.targetOf(name),
      verified.map(({ unit }) => unit),
      run,
      killed,
    );
  });
}
