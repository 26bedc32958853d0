import type { ObservedNode } from "../../../../engine/node/observe-node.ts";
import { type RestoreRecord, unreportedRestore } from "../../../../model/data/restore-record.ts";
import { type SnapshotList, shortSnapshotId } from "../../../../model/data/snapshot.ts";
import { DATA_MISSING } from "../../../../resources/data/awaited-data.ts";
import { dataStatusOf } from "../../../../resources/data/node-records.ts";
import type { RoleData } from "../../../../units/node-data.ts";
import {
  chooseSnapshot,
  countingBackups,
  describeSnapshot,
  LATEST,
  parseSnapshotChoice,
} from "../../snapshots/choose-snapshot.ts";
import type { PlannedRestore } from "../planned-restore.ts";
import { type RestoreOrder, refusal, stepOf } from "../restore-order.ts";

/** Returns whether an order means a recorded restore. Its words count too, because `latest` moves on with each backup. */
export function isSameRestore({ snapshot, from }: RestoreOrder, record: RestoreRecord, list?: SnapshotList): boolean {
  if (snapshot === null && from === null) return true;
  if (from === record.from && (snapshot === null || snapshot === record.asked)) return true;
  if (snapshot !== null && record.snapshot.startsWith(snapshot)) return true;

  const choice = snapshot === null ? null : parseSnapshotChoice(snapshot);
  return chooseSnapshot(list?.snapshots ?? [], choice)?.id === record.snapshot;
}

/** Returns the restore that an order repeats, if the node has finished it unseen, and has not lost that data again. */
export function findRepeatedRestore(
  order: RestoreOrder,
  data: RoleData,
  observed: ObservedNode,
  list?: SnapshotList,
): RestoreRecord | null {
  const record = unreportedRestore(dataStatusOf(data.set.name, observed.facts));
  if (record === null || order.kind === "empty" || isReportedMissing(data, observed)) return null;
  // An earlier release must not start on what the present one has made of the same snapshot.
  if (order.to !== null && !record.isRollback) return null;
  return isSameRestore(order, record, list) ? record : null;
}

export function isReportedMissing({ role, resource }: RoleData, { entries }: ObservedNode): boolean {
  return entries.some(
    (entry) =>
      entry.role.name === role.name &&
      entry.resource.spec.id === resource.spec.id &&
      entry.finding.reasons[0] === DATA_MISSING,
  );
}

/** A restore ends with a backup. For this long, one backup after it counts as that one. */
const OWN_BACKUP_MS = 15 * 60_000;

/** Plans to verify a finished restore. After a later backup, `latest` may as well be meant for a new incident. */
export function planVerification(
  order: RestoreOrder,
  data: RoleData,
  { repository, snapshots }: SnapshotList,
  finished: RestoreRecord,
  now: Date,
): PlannedRestore {
  const [newest, previous] = countingBackups(snapshots);
  const isFresh = newest !== undefined && now.getTime() - Date.parse(newest.at) < OWN_BACKUP_MS;
  const isRecent = newest?.id === finished.snapshot || (isFresh && previous?.id === finished.snapshot);
  if (order.snapshot === LATEST && newest !== undefined && !isRecent) {
    const own = { ...order, unit: data.role.unit };
    const message = `an earlier command has restored ${data.set.name} without seeing the end, and backups have followed`;
    throw refusal("data-exists", message, [
      stepOf({ ...own, snapshot: null }, "only verifies that restore"),
      stepOf({ ...own, snapshot: shortSnapshotId(newest.id) }, `restores ${describeSnapshot(newest)}`),
    ]);
  }

  const snapshot = snapshots.find(({ id }) => id === finished.snapshot) ?? null;
  return { data, repository, snapshot, overwrites: finished.overwrites, isRequested: true, finished };
}
