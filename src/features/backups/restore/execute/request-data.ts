import type { NodeOperation } from "../../../../model/node/node-operation.ts";
import { requestRestore, runBackupCommand } from "../../../../shell/backup/backup-operations.ts";
import { declaredAccountsOf, sparedPathsOf } from "../../../../units/node-data.ts";
import type { Restore, RestorePlan } from "../contract.ts";
import type { PlannedRestore } from "../planned-restore.ts";

/** Leaves the plan's requests on the node. From then on, the next visit of each role replaces its data. */
export async function requestData({ order }: Restore, { node, planned }: RestorePlan): Promise<void> {
  const { everyRole } = node.observed.work;
  const requests = planned.flatMap(({ data, snapshot, repository, overwrites, isRequested }) =>
    snapshot === null || isRequested
      ? []
      : requestRestore({
          name: data.set.name,
          snapshot: snapshot.id,
          asked: order.snapshot,
          from: order.from,
          repository,
          overwrites,
          isRollback: order.to !== null,
          spared: sparedPathsOf(data.set, everyRole),
          accounts: declaredAccountsOf(data, everyRole),
        }),
  );

  const accepted = planned.filter(({ isMissing }) => isMissing).map(acceptStorage);
  if (requests.length + accepted.length > 0) await node.repository.send([...accepted, ...requests]);
}

/** Returns the operation that lets data start with its storage as it is. */
export function acceptStorage({ data }: PlannedRestore): NodeOperation {
  return runBackupCommand({ command: "accept", names: [data.set.name] });
}
