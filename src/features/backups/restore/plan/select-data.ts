import type { ObservedNode } from "../../../../engine/node/observe-node.ts";
import { discarding } from "../../../../model/next-step.ts";
import { lastingStorageOf, storageOf } from "../../../../resources/data/data-set.ts";
import { dataStatusOf } from "../../../../resources/data/node-records.ts";
import { backupOf, dataOf, firstStartOf, listUnstartedData, type RoleData } from "../../../../units/node-data.ts";
import { NodeRepository } from "../../node-repository.ts";
import type { NodeSelection, Restore } from "../contract.ts";
import { type RestoreOrder, readsOwnRepository, refusal, stepOf } from "../restore-order.ts";
import { findRepeatedRestore, isReportedMissing } from "./repeated-restore.ts";

/** Selects the data that the order concerns. It refuses a node that has none, or no backup that rollcall can read. */
export function selectNodeData({ order, run }: Restore, observed: ObservedNode): NodeSelection {
  const { name } = order.node;
  const isEmpty = order.kind === "empty";
  const backup = backupOf(observed.work.everyRole);
  if (backup === null && !isEmpty)
    throw refusal("no-backup", `no role gives ${name} a backup`, "see: rollcall manual guides/backups");

  const repository = new NodeRepository(observed.work.target, run);
  const node = { observed, selected: selectData(order, observed), repository };
  if (withUnaskedData(order, node).length === 0) throw refuseEmptySelection(order);
  if (backup === null || !("external" in backup) || isEmpty) return node;

  const fill = { do: "reconcile", before: `restore it with ${backup.external}, then ` } as const;
  const empty = stepOf({ ...order, snapshot: null, from: null, isEmpty: true }, discarding("starts without the data"));
  throw refusal("no-backup", `${backup.external} backs ${name} up, and rollcall cannot read that`, [fill, empty]);
}

/** Adds the data that may turn out to wait once the repository can be asked. */
export function withUnaskedData(order: RestoreOrder, { selected, observed }: NodeSelection): readonly RoleData[] {
  const names = new Set(selected.map(({ set }) => set.name));
  return [...selected, ...listUnaskedData(order, observed).filter(({ set }) => !names.has(set.name))];
}

/** What waits or is being restored goes first, and a role's other data only on request. */
function selectData(order: RestoreOrder, observed: ObservedNode): readonly RoleData[] {
  const { kind, unit, snapshot } = order;
  const own = dataOf(observed.work.roles).filter(
    ({ role, set }) => !set.isStopped && (unit === null || role.unit === unit),
  );
  const stopped = describeStoppedData(order, observed);
  if (own.length === 0 && stopped.length > 0)
    throw refusal("nothing-to-restore", stopped.join("; "), "merge state: present, and repeat the restore");

  // Without a repository, an empty start cannot depend on its answer.
  const unasked = kind === "empty" ? listUnaskedData(order, observed) : [];
  const waiting = own.filter(
    (data) => unasked.includes(data) || isWaiting(data, observed) || findRepeatedRestore(order, data, observed),
  );
  if (unit === null || (waiting.length > 0 && snapshot === null)) return waiting;

  // Only the repository can tell whether the rest has any data.
  if (readsOwnRepository(order)) return own;
  return own.filter((data) => needsSnapshot(data, observed) || data.resource.expectedData !== undefined);
}

/** Names the order's data that is left out, because a restore is verified by starting its services. */
export function describeStoppedData({ unit }: RestoreOrder, { work }: ObservedNode): readonly string[] {
  return dataOf(work.roles)
    .filter(({ role, set }) => set.isStopped && (unit === null || role.unit === unit))
    .map(({ set }) => `${set.name} has state: stopped, so its data can be restored only with state: present`);
}

/** Lists the order's data that has not started on a machine whose repository cannot be asked yet. A move reads another. */
function listUnaskedData({ kind, unit }: RestoreOrder, { work, facts }: ObservedNode): readonly RoleData[] {
  if (facts.repository !== undefined || kind === "move") return [];
  return listUnstartedData(work.roles, facts).filter(({ role }) => unit === null || role.unit === unit);
}

/** Returns whether a restore must stop if this data has no backup. */
export function needsSnapshot(data: RoleData, observed: ObservedNode): boolean {
  const wasSaved = dataStatusOf(data.set.name, observed.facts).saved !== undefined;
  return wasSaved || storageOf(data.set, "covered").length > 0 || isWaiting(data, observed);
}

export function refuseEmptySelection({ unit, node }: RestoreOrder): Error {
  if (unit !== null)
    return refusal("nothing-to-restore", `${unit} has no data on ${node.name}`, [{ do: "show-node", node: node.name }]);

  const hint = "to replace existing data, name its role and a --snapshot";
  return refusal("nothing-to-restore", `no role waits for data on ${node.name}`, hint);
}

function isWaiting(data: RoleData, observed: ObservedNode): boolean {
  const isRequested = dataStatusOf(data.set.name, observed.facts).request !== undefined;
  return isRequested || isReportedMissing(data, observed) || isPresumedLost(data, observed);
}

/** If the ledger knows of no data on a node, as without observed state, the operator's restore says that it had some. */
function isPresumedLost(data: RoleData, { work, facts }: ObservedNode): boolean {
  const isUnknownNode = dataOf(work.roles).every(({ resource }) => resource.expectedData === undefined);
  const start = firstStartOf(data, facts);
  if (!isUnknownNode || data.role.mode !== "enforce" || !start.isUndecided) return false;

  return start.selectEmpty(lastingStorageOf(data.set)).some(({ use }) => use !== "possible");
}
