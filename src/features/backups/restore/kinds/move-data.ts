import type { NodeSelection, Restore, RestorePlan, RestoreProcedure } from "../contract.ts";
import { finishRestore } from "../execute/finish-restore.ts";
import { handOver } from "../execute/hand-over.ts";
import { requestData } from "../execute/request-data.ts";
import { logRequest } from "../execute/restore-log.ts";
import { type DataSource, openDataSource } from "../plan/data-source.ts";
import { planRestore } from "../plan/plan-restore.ts";
import { selectNodeData } from "../plan/select-data.ts";
import type { MoveOrder } from "../restore-order.ts";
import type { RestoreResult } from "../result/restore-result.ts";

interface MovePlan extends RestorePlan {
  readonly source: DataSource;
}

/** `restore --from` stops the data's writers on another node, and restores the last backup that it takes there. */
export const MOVE_DATA: RestoreProcedure<MoveOrder, MovePlan> = { plan: planMove, execute: moveData };

async function planMove(restore: Restore<MoveOrder>, { observed }: NodeSelection): Promise<MovePlan> {
  const node = selectNodeData(restore, observed);
  const source = await openDataSource(restore.order, node.selected, restore.fleet, restore.run);
  const plan = await planRestore(restore, node, source);
  return { ...plan, source };
}

async function moveData(restore: Restore, plan: MovePlan): Promise<RestoreResult> {
  await logRequest(restore);
  const due = await handOver(restore, plan, plan.source);
  await requestData(restore, due);
  const result = await finishRestore(restore, due);

  // Plans would otherwise say that the stack keeps running there.
  if (plan.source.isAnswering) await plan.source.recordContainers();
  return result;
}
