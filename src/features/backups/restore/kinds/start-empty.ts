import { discarding } from "../../../../model/next-step.ts";
import { OUTCOMES } from "../../../../model/node/node-outcome.ts";
import { describeObjections } from "../../../../plan/record/judge-move.ts";
import { dataStatusOf } from "../../../../resources/data/node-records.ts";
import type { NodeSelection, Restore, RestorePlan, RestoreProcedure } from "../contract.ts";
import { acceptStorage } from "../execute/request-data.ts";
import { logCompletion, logRequest } from "../execute/restore-log.ts";
import { keepFailedReleases } from "../plan/failed-releases.ts";
import { refuseHeldRoles } from "../plan/held-roles.ts";
import { declaredRole, judgePresentData, mayStartMain } from "../plan/judge-snapshot.ts";
import { backupUnitOf } from "../plan/node-backup.ts";
import { refuseRebuildObstacles } from "../plan/rebuild-obstacles.ts";
import { withUnaskedData } from "../plan/select-data.ts";
import { withoutSnapshot } from "../planned-restore.ts";
import { refusal, stepOf } from "../restore-order.ts";
import { historyOf } from "../restore-run.ts";
import { type RestoreResult, resultAfterStart } from "../result/restore-result.ts";

/** `restore --empty` and `--as-is` restore nothing, and let a role start with its storage as it is. */
export const START_EMPTY: RestoreProcedure = {
  outline: outlineEmptyStart,
  plan: planEmptyStart,
  execute: startEmpty,
};

async function outlineEmptyStart(restore: Restore, node: NodeSelection): Promise<RestorePlan> {
  await refuseHalfRollbacks(restore, node);

  const selected = withUnaskedData(restore.order, node);
  await refuseRebuildObstacles(restore, { ...node, selected });
  return { node, planned: selected.map(withoutSnapshot), notes: [] };
}

/** The data is not selected again after the prerequisites, so that the start keeps to what the operator could know. */
async function planEmptyStart(restore: Restore, prepared: NodeSelection): Promise<RestorePlan> {
  const node = await keepFailedReleases(restore, prepared);

  await refuseRebuildObstacles(restore, node);
  refuseHeldRoles(restore, node.selected, node.observed);
  await refuseHalfRollbacks(restore, node);
  return { node, planned: node.selected.map(withoutSnapshot), notes: [] };
}

async function startEmpty(restore: Restore, { node, planned }: RestorePlan): Promise<RestoreResult> {
  await logRequest(restore);
  await node.repository.send(planned.map(acceptStorage));

  const after = await restore.visits.startRoles(planned);
  const result = resultAfterStart(planned, after, restore.visits);
  logCompletion(restore, result, after);
  return excuseFailedBackup(result, backupUnitOf(node.observed));
}

/** Canceling only the restore of a rollback would start its earlier release on the later data. */
async function refuseHalfRollbacks({ order, fleet }: Restore, { selected, observed }: NodeSelection): Promise<void> {
  const history = historyOf(fleet);
  for (const { role, set } of selected) {
    const cancelsRestore = dataStatusOf(set.name, observed.facts).request !== undefined;
    if (!cancelsRestore || role.returnsFrom === undefined) continue;

    const judgment = await judgePresentData(declaredRole(role, observed), observed, history);
    if (judgment.verdict === "allowed") continue;

    const finish = stepOf(
      { ...order, isEmpty: false },
      discarding("finishes the rollback with its data, which discards what was written since the release"),
    );
    const giveUp = {
      do: "start",
      unit: role.unit,
      ...discarding("gives up the rollback; then repeat your command"),
    } as const;
    const advice = (await mayStartMain(role.unit, observed, history)) ? [finish, giveUp] : [finish];
    const message = `${role.unit} is returning to an earlier release, but ${describeObjections(judgment)}`;
    throw refusal("other-images", message, advice);
  }
}

/** The repository may be reached only through what has just started, so the backup's failure is only a note. */
function excuseFailedBackup(result: RestoreResult, backupUnit: string): RestoreResult {
  const backup = result.visits.find(({ unit, outcome }) => unit === backupUnit && !OUTCOMES[outcome].good);
  if (backup === undefined || result.data.some(({ isDone }) => !isDone)) return result;

  const visits = result.visits.filter((visit) => visit !== backup);
  return { ...result, visits, notes: [...result.notes, `${backup.unit} is not applied yet: ${backup.message}`] };
}
