import type { ObservedNode } from "../../../../engine/node/observe-node.ts";
import { ExpectedError } from "../../../../kit/expected-error.ts";
import { ownerOf } from "../../../../model/unit.ts";
import { dataStatusOf } from "../../../../resources/data/node-records.ts";
import { acknowledgeRestore, runBackupCommand } from "../../../../shell/backup/backup-operations.ts";
import type { NodeRepository } from "../../node-repository.ts";
import type { Restore, RestorePlan } from "../contract.ts";
import { describeStoppedData } from "../plan/select-data.ts";
import type { RestoreRun } from "../restore-run.ts";
import { type RestoredData, type RestoreResult, resultAfterStart } from "../result/restore-result.ts";
import { logCompletion } from "./restore-log.ts";
import { withRestoreProgress } from "./restore-progress.ts";

/** Visits the roles whose data has been requested, which restores it, and takes the first backup. */
export async function finishRestore(restore: Restore, plan: RestorePlan): Promise<RestoreResult> {
  const { order, run, visits } = restore;
  const { observed, repository } = plan.node;

  const after = await withRestoreProgress(observed.work.target, run, visits.startRoles(plan.planned));
  const result = resultAfterStart(plan.planned, after, visits);
  logCompletion(restore, result, after);
  if (after !== null) await verifyUnchangedRoles(result.data, after, visits);

  const warnings = [...describeFailedReleases(result.data, visits), ...describeStoppedData(order, observed)];
  const backupNotes = await backUp(result.data, repository, restore);
  const notes = [...result.notes, ...plan.notes, ...warnings, ...backupNotes];

  // The advice for these repeats the command, which must then still find the node's record.
  if (result.data.some(({ hasArrived, isUnknown }) => !hasArrived || isUnknown)) return { ...result, notes };

  const acknowledge = (): Promise<void> => repository.send(result.data.map(({ name }) => acknowledgeRestore({ name })));
  return { ...result, notes, acknowledge };
}

/** A role has not failed if its node has withdrawn the request, and runs as declared. A visit without steps records that. */
async function verifyUnchangedRoles(
  data: readonly RestoredData[],
  { entries, facts }: ObservedNode,
  visits: RestoreRun,
): Promise<void> {
  const differing = entries.filter(({ finding }) => finding.verb !== "noop" || finding.severity !== "warn");
  const units = data
    .filter(({ name, hasArrived }) => !hasArrived && dataStatusOf(name, facts).request === undefined)
    .filter(({ unit }) => !differing.some(({ role }) => role.name === ownerOf(unit)))
    .map(({ unit }) => unit);
  if (units.length > 0) await visits.visit(units, []);
}

function describeFailedReleases(data: readonly RestoredData[], { unverified }: RestoreRun): readonly string[] {
  return [...unverified.keys()]
    .filter((unit) => data.some((restored) => restored.unit === unit && !restored.isDone))
    .map(
      (unit) => `${unit} keeps a release that had already failed; if only its checks fail, merge a corrected release`,
    );
}

/** The repository learns of the new ID only from a snapshot. Until then, those of an old machine would count as the newest. */
async function backUp(
  data: readonly RestoredData[],
  repository: NodeRepository,
  { order, run, visits }: Restore,
): Promise<readonly string[]> {
  const names = data
    .filter(({ isDone, snapshot, wasRestored }) => isDone && (snapshot !== null || wasRestored))
    .map(({ name }) => name);
  if (names.length === 0) return [];

  const what = `restored ${names.length} of ${data.length}, whose services are back; taking new backups`;
  run.progress.event({ kind: "transferring", node: order.node.name, what });
  try {
    await repository.send([runBackupCommand({ command: "save", names })]);
    await visits.observe();
    return [];
  } catch (error) {
    if (!(error instanceof ExpectedError)) throw error;
    return [`the first backup after the restore failed: ${error.message}`];
  }
}
