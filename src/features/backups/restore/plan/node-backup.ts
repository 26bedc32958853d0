import type { ObservedNode } from "../../../../engine/node/observe-node.ts";
import { installedBackup } from "../../../../resources/data/node-records.ts";
import { backupOf } from "../../../../units/node-data.ts";
import type { RestoreOrder } from "../restore-order.ts";

/** Returns whether the order needs the node's backup, which is not installed. An empty start reads no repository. */
export function lacksBackup({ kind }: RestoreOrder, { facts }: ObservedNode): boolean {
  return kind !== "empty" && installedBackup(facts) === null;
}

export function backupUnitOf({ work }: ObservedNode): string {
  return work.everyRole.find((role) => backupOf([role]) !== null)?.unit ?? "";
}
