import { ExpectedError } from "../../../../kit/expected-error.ts";
import { describeUnreadableSnapshot } from "../../../../model/data/snapshot.ts";
import type { DataLedgerEntry } from "../../../../model/observed/data-ledger.ts";
import { ledgerEntriesOf, listDataHolders } from "../../../../plan/data/data-ledger.ts";
import { storageOf } from "../../../../resources/data/data-set.ts";
import { runBackupCommand } from "../../../../shell/backup/backup-operations.ts";
import { chooseSnapshot, LATEST, REPAIR_SNAPSHOT } from "../../snapshots/choose-snapshot.ts";
import type { NodeSelection, Restore, RestorePlan } from "../contract.ts";
import type { AnsweringSource, DataSource } from "../plan/data-source.ts";
import { refuseLackingStorage } from "../plan/plan-restore.ts";
import type { PlannedRestore } from "../planned-restore.ts";
import { withoutSnapshot } from "../planned-restore.ts";
import { type RestoreOrder, refusal, stepAfterFailure, stepOf } from "../restore-order.ts";
import { SourceDrain } from "./drain-source.ts";
import { flushRecords } from "./restore-log.ts";

/** What a node notes if it has handed over a stack without any data. */
const NO_BACKUP = "none";

/** Takes the data from the other node of a move. Returns the plan with the last backups, if that node could take any. */
export async function handOver(restore: Restore, plan: RestorePlan, source: DataSource): Promise<RestorePlan> {
  const due = source.isAnswering ? await takeLastBackups(restore, plan, source) : plan;
  await recordSource(restore, due.planned, source.from);
  return due;
}

async function takeLastBackups(restore: Restore, plan: RestorePlan, source: AnsweringSource): Promise<RestorePlan> {
  const { order } = restore;
  await stopSource(restore, plan.planned, source);

  const planned: PlannedRestore[] = [];
  for (const entry of plan.planned) {
    // The other node may have run again since an earlier attempt.
    const wantsLast = entry.isRequested ? (order.snapshot ?? LATEST) === LATEST : entry.snapshot === null;
    planned.push(wantsLast && !entry.finished ? await withLastSnapshot(order, entry, source, plan.node) : entry);
  }

  const warnings = source.sharedUnits.map(
    (unit) => `${unit} runs again on ${source.from} for its other roles, and can still write to the old copy`,
  );
  return { node: plan.node, planned, notes: [...plan.notes, ...warnings] };
}

async function stopSource(
  restore: Restore,
  planned: readonly PlannedRestore[],
  source: AnsweringSource,
): Promise<void> {
  const { order, fleet, run, visits } = restore;
  const names = planned.map(({ data }) => data.set.name);
  const roles = planned.map(({ data }) => data.role);

  const drain = new SourceDrain(source.names, new Set(roles.map(({ name }) => name)), fleet, run);
  const drains = drain.isNeeded && !source.hasHandedOver;
  if (drains) {
    drain.record();
    await flushRecords(restore);
  }

  try {
    const failure = drains ? await drain.takeOut() : null;
    if (failure !== null) throw refusal("restore-held", failure, [stepAfterFailure(order, false)]);
    await source.repository.send([runBackupCommand({ command: "hand-over", names, units: source.sharedUnits })]);
  } catch (error) {
    // Every run puts a drained node back if it is healthy.
    const units = roles.map(({ unit }) => unit);
    if (drains && error instanceof ExpectedError) await visits.visit([], units);
    throw error;
  }
  drain.forget();
}

async function withLastSnapshot(
  order: RestoreOrder,
  entry: PlannedRestore,
  source: AnsweringSource,
  { repository, observed }: NodeSelection,
): Promise<PlannedRestore> {
  const { set } = entry.data;
  const list = await repository.listSnapshots(set.name, source.names);
  const last = chooseSnapshot(list.snapshots, null);
  // The two nodes may see different storage at one address, as with a directory of their own.
  const lastOnSource = chooseSnapshot((await source.repository.listSnapshots(set.name)).snapshots, null);

  if (list.hasUnreadable && (await source.readLastBackup(set.name)) !== (last?.id ?? NO_BACKUP)) {
    const message = `${source.from} has stopped ${set.name}, but ${describeUnreadableSnapshot(list)}, and may be its last backup`;
    const back = { do: "follow", text: `or give ${source.from} the role again, which still has the data` } as const;
    throw refusal("unreadable-snapshot", message, [{ ...stepOf(order), before: REPAIR_SNAPSHOT }, back]);
  }

  const hasNoData = last === undefined && lastOnSource === undefined && storageOf(set, "covered").length === 0;
  if (hasNoData) return { ...withoutSnapshot(entry.data), isMissing: true };

  if (last === undefined || last.id !== lastOnSource?.id) {
    const message = `${source.from} has stopped ${set.name}, but ${order.node.name} does not see its last backup`;
    throw refusal("no-backup", message, "give both nodes the same repository, and repeat the command");
  }

  // Only this backup shows whether the other node saves a path outside the stack.
  if (!entry.overwrites && storageOf(set, "presumed").length > 0) {
    const { storage } = await repository.readContents(set.name, list.repository, last.id);
    refuseLackingStorage(order, entry.data, storage, observed);
  }
  return last.id === entry.snapshot?.id ? entry : { ...entry, snapshot: last, isRequested: false };
}

/** Tells the ledger whose place this node takes, so that no other node is offered the same data, and its own is not forgotten. */
async function recordSource(restore: Restore, planned: readonly PlannedRestore[], from: string): Promise<void> {
  const { node } = restore.order;
  const { state, recorder } = restore.fleet;
  const isMoved = (entry: DataLedgerEntry): boolean =>
    entry.node === node.name && entry.state === "awaited" && planned.some(({ data }) => data.set.name === entry.data);

  const entries = ledgerEntriesOf(listDataHolders(state, recorder.observedState));
  recorder.setDataLedger(entries.map((entry) => (isMoved(entry) ? { ...entry, from } : entry)));
  await flushRecords(restore);
}
