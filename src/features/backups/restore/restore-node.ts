import { isWorkingOnData } from "../../../engine/node/await-data-work.ts";
import type { RunContext } from "../../../engine/node/run-context.ts";
import type { NodeSelection, Restore, RestorePlan, RestoreProcedure } from "./contract.ts";
import { MOVE_DATA } from "./kinds/move-data.ts";
import { RESTORE_SNAPSHOT } from "./kinds/restore-snapshot.ts";
import { START_EMPTY } from "./kinds/start-empty.ts";
import { listHeldRoles, refuseHeldRoles } from "./plan/held-roles.ts";
import { backupUnitOf, lacksBackup } from "./plan/node-backup.ts";
import { refuseRebuildObstacles } from "./plan/rebuild-obstacles.ts";
import { describeRotatedPassword, type FleetWithHistory } from "./plan/rotated-secrets.ts";
import { selectNodeData, withUnaskedData } from "./plan/select-data.ts";
import { withoutSnapshot } from "./planned-restore.ts";
import { type RestoreOrder, readsOwnRepository, refusal, stepAfterUnknownResult } from "./restore-order.ts";
import { historyOf, RestoreRun } from "./restore-run.ts";
import { previewRoom } from "./result/preview-room.ts";
import { type RestoreResult, resultWithoutStart } from "./result/restore-result.ts";

/** Restores one node with the procedure of the order's kind. */
export function restoreNode(order: RestoreOrder, fleet: FleetWithHistory, run: RunContext): Promise<RestoreResult> {
  switch (order.kind) {
    case "empty":
      return runProcedure(START_EMPTY, order, fleet, run);
    case "move":
      return runProcedure(MOVE_DATA, order, fleet, run);
    case "snapshot":
    case "rollback":
      return runProcedure(RESTORE_SNAPSHOT, order, fleet, run);
  }
}

/** A dry run plans on the node as it is. A real run first installs what the node lacks, and plans on the result. */
export async function runProcedure<Order extends RestoreOrder, Plan extends RestorePlan>(
  procedure: RestoreProcedure<Order, Plan>,
  order: Order,
  fleet: FleetWithHistory,
  run: RunContext,
): Promise<RestoreResult> {
  const state = { ...fleet.state, readsOwnRepository: readsOwnRepository(order) };
  const visits = new RestoreRun(order.node.name, { ...fleet, state }, run);
  const restore = { order, fleet, run, visits, initialHistory: historyOf(fleet) };
  const found = await readIdleNode(restore);

  // If the plan has to wait for the prerequisites, a hold must still be found before they are installed.
  const outline = procedure.outline ?? (lacksBackup(order, found.observed) ? outlineWithoutBackup : null);
  if (outline !== null) refuseHeldRoles(restore, found.selected, found.observed);

  if (order.dryRun) return previewPlan(await (outline ?? procedure.plan)(restore, found), visits);

  const observed = await visits.installPrerequisites(found.selected, found.observed);
  const prepared = { ...found, observed };
  if (lacksBackup(order, observed)) return endWithoutBackup(restore, prepared);

  const plan = await procedure.plan(restore, prepared);
  return procedure.execute(restore, plan);
}

async function readIdleNode(restore: Restore): Promise<NodeSelection> {
  const { order, visits } = restore;
  const observed = await visits.observe();
  if (!isWorkingOnData(observed.work, observed.facts)) return selectNodeData(restore, observed);

  const message = `${order.node.name} is still working on its data for an earlier run`;
  throw refusal("in-work", message, [stepAfterUnknownResult(order)]);
}

async function outlineWithoutBackup(restore: Restore, node: NodeSelection): Promise<RestorePlan> {
  const selected = withUnaskedData(restore.order, node);
  await refuseRebuildObstacles(restore, { ...node, selected });

  const note = "it first installs the roles that the machine lacks; only then can it read the repository";
  return { node, planned: selected.map(withoutSnapshot), notes: [note] };
}

async function previewPlan({ node, planned, notes }: RestorePlan, visits: RestoreRun): Promise<RestoreResult> {
  const roomNotes = await previewRoom(planned, node.repository);
  return { ...resultWithoutStart(planned, visits), notes: [...roomNotes, ...notes] };
}

async function endWithoutBackup(restore: Restore, node: NodeSelection): Promise<RestoreResult> {
  const { order, fleet, visits } = restore;
  const result = resultWithoutStart(withUnaskedData(order, node).map(withoutSnapshot), visits);
  const held = listHeldRoles(restore, [], node.observed, true).map(({ cause }) => cause);
  const rotation = await describeRotatedPassword(backupUnitOf(node.observed), order.node.name, fleet);

  const notes = [...result.notes, ...held, "its backup is not installed, so nothing was restored", ...rotation];
  return { ...result, notes, lacksBackup: true };
}
