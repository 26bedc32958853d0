import { stageNameOf } from "../../desired/stage-of.ts";
import type { RunContext } from "../../engine/node/run-context.ts";
import type { CommandResult } from "../../output/result.ts";
import type { ObservedStore } from "../../ports/observed-store.ts";
import type { NodeSelection, Restore, RestorePlan } from "../backups/restore/contract.ts";
import { finishRestore } from "../backups/restore/execute/finish-restore.ts";
import { handOver } from "../backups/restore/execute/hand-over.ts";
import { requestData } from "../backups/restore/execute/request-data.ts";
import { flushRecords, logRequest } from "../backups/restore/execute/restore-log.ts";
import { type DataSource, openDataSource } from "../backups/restore/plan/data-source.ts";
import { planRestore } from "../backups/restore/plan/plan-restore.ts";
import { selectNodeData } from "../backups/restore/plan/select-data.ts";
import { type RestoreOptions, withRestoreOrder } from "../backups/restore/restore.ts";
import { runProcedure } from "../backups/restore/restore-node.ts";
import { type RestoreOrder, refusal } from "../backups/restore/restore-order.ts";
import type { RestoreFleet } from "../backups/restore/restore-run.ts";
import type { RestoreResult } from "../backups/restore/result/restore-result.ts";
import { unwrittenStore } from "../rollouts/apply/preview-apply.ts";
import { type RollbackOrder, recordRollback } from "./record-rollback.ts";
import type { RollbackPorts } from "./rollback.ts";

interface ReturnPlan extends RestorePlan {
  /** Null unless the data also moves from another node. */
  readonly source: DataSource | null;
}

/** Runs `rollcall restore --to`, which also returns the role to the release that wrote the snapshot. */
export function runRestoreToRelease(ports: RollbackPorts, options: RestoreOptions): Promise<CommandResult> {
  return withRestoreOrder(ports, options, async (order, fleet, { merged, store, run }) => {
    const record = async (target: ObservedStore): Promise<void> => {
      const recorded = await recordRollback(ports, merged, target, rollbackOrderOf(order, fleet, run));
      if ("code" in recorded) throw refusal(recorded.code, recorded.message, recorded.hint);
    };

    const execute = async (restore: Restore, plan: ReturnPlan): Promise<RestoreResult> => {
      await logRequest(restore);
      const due = plan.source === null ? plan : await handOver(restore, plan, plan.source);
      await requestData(restore, due);

      // The rollback is recorded only once the node has the request, so that no earlier image meets later data.
      await record(store);
      await flushRecords(restore);
      return finishRestore(restore, due);
    };

    // The rollback is tried first without being written, so that its refusal changes nothing.
    await record(unwrittenStore(await store.read()));
    return runProcedure({ plan: planReturn, execute }, order, fleet, run);
  });
}

/** The order names the release, so no failed one is kept. */
async function planReturn(restore: Restore, { observed }: NodeSelection): Promise<ReturnPlan> {
  const { order, fleet, run } = restore;
  const node = selectNodeData(restore, observed);
  const source = order.kind === "move" ? await openDataSource(order, node.selected, fleet, run) : null;
  const plan = await planRestore(restore, node, source);
  return { ...plan, source };
}

function rollbackOrderOf(
  { node, unit, to, reason }: RestoreOrder,
  { state, actor }: RestoreFleet,
  { runId }: RunContext,
): RollbackOrder {
  return {
    units: unit === null ? [] : [unit],
    to,
    stage: stageNameOf(node, state),
    reason: reason || "a dry run",
    without: [],
    dryRun: false,
    allowsIrreversible: true,
    allowsSeveral: true,
    comment: null,
    pullRequest: null,
    actor,
    runId: `${runId}-request`,
  };
}
