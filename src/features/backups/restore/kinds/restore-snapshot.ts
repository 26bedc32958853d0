import type { NodeSelection, Restore, RestorePlan, RestoreProcedure } from "../contract.ts";
import { finishRestore } from "../execute/finish-restore.ts";
import { requestData } from "../execute/request-data.ts";
import { logRequest } from "../execute/restore-log.ts";
import { keepFailedReleases } from "../plan/failed-releases.ts";
import { planRestore } from "../plan/plan-restore.ts";
import { selectNodeData } from "../plan/select-data.ts";
import type { RestoreResult } from "../result/restore-result.ts";

/** Brings data back from the node's own repository, onto a rebuilt machine or in place of the present data. */
export const RESTORE_SNAPSHOT: RestoreProcedure = { plan: planSnapshotRestore, execute: restoreSnapshot };

async function planSnapshotRestore(restore: Restore, { observed }: NodeSelection): Promise<RestorePlan> {
  // The repository can be asked by now, and may have more data.
  const selection = selectNodeData(restore, observed);
  const node = await keepFailedReleases(restore, selection);
  return planRestore(restore, node, null);
}

async function restoreSnapshot(restore: Restore, plan: RestorePlan): Promise<RestoreResult> {
  await logRequest(restore);
  await requestData(restore, plan);
  return finishRestore(restore, plan);
}
