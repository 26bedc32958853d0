import type { DesiredState, Node } from "../../desired/desired-state.ts";
import { type Snapshot, shortSnapshotId } from "../../model/data/snapshot.ts";
import { recommendCommand } from "../../model/next-step.ts";
import type { RollbackPin } from "../../model/observed/rollback-events.ts";
import { restoreStep } from "../../plan/data/awaiting-cause.ts";
import { dataStatusOf, requestedSnapshot } from "../../resources/data/node-records.ts";
import { resourceType } from "../../resources/index.ts";
import { requestRestore } from "../../shell/backup/backup-operations.ts";
import { assignmentIn, nodeIn } from "../../units/assignment-in.ts";
import { dataOf, type RoleData, sparedPathsOf } from "../../units/node-data.ts";
import { TODAY } from "../deployed/earlier-commits.ts";
import type { RunContext } from "../node/run-context.ts";
import { NodeRepository } from "./node-repository.ts";
import { type RestoreOrder, refusal } from "./restore-order.ts";
import { type RestoreFleet, RestoreRun } from "./restore-run.ts";

/** The data of one stack on one node that goes back with its role. */
export interface ReturningData {
  readonly node: Node;
  readonly name: string;
  /** The snapshot from before the first release that is undone. */
  readonly snapshot: Snapshot;
  /** Leaves the request on the node. From then on the role waits there until the data is back. */
  request(): Promise<void>;
}

/** Finds the snapshot to which each node of a rollback returns. It refuses all if one has none, and changes nothing. */
export async function planDataRollback(
  unit: string,
  pins: ReadonlyMap<string, RollbackPin>,
  fleet: RestoreFleet,
  run: RunContext,
): Promise<readonly ReturningData[]> {
  const planned: ReturningData[] = [];
  for (const [name, { from, to }] of pins) {
    const node = nodeIn(fleet.state, name);
    if (from === null || node === undefined) continue;
    const dataAt = async (commit: string) => dataIn(await fleet.commits.load(commit, unit, TODAY), unit, name);
    const [later, earlier] = [await dataAt(from.commit), await dataAt(to.commit)];
    for (const { set } of later.filter((one) => one.set.returnsWithRelease)) {
      const target = earlier.find((one) => one.set.name === set.name);
      if (target === undefined || target.set.version === set.version) continue;
      planned.push(...(await planOne(node, target, fleet, run)));
    }
  }
  if (planned.length > 0) return planned;
  const message = `no data of ${unit} has to go back: it is back already, or no release since has saved it with rollback_data`;
  throw refusal("nothing-to-restore", message, [{ do: "roll-back-role", unit, effect: "leaves the data as it is" }]);
}

function dataIn(state: DesiredState | null, unit: string, node: string): readonly RoleData[] {
  const role = state && assignmentIn(state, unit, node);
  return role ? dataOf([role]) : [];
}

async function planOne(
  node: Node,
  { role, resource, set }: RoleData,
  fleet: RestoreFleet,
  run: RunContext,
): Promise<readonly ReturningData[]> {
  const { work, facts } = await new RestoreRun(node.name, fleet, run).observe();
  const status = dataStatusOf(set.name, facts);
  const [wanted] =
    status.releases?.flatMap((line) => (line.endsWith(` ${set.version}`) ? line.slice(0, 64) : [])) ?? [];
  const listing = {
    ...recommendCommand("backup", role.unit, node.name, "--list"),
    effect: "lists what restore can bring",
  };
  if (wanted === undefined) {
    if (
      status.request === undefined &&
      resourceType(resource.spec.type).data?.deployedVersion?.(resource, facts) === set.version
    )
      return [];
    const message = `${node.name} knows no snapshot of ${set.name} from before the release`;
    throw refusal("unknown-snapshot", message, status.request ? [restoreStep([node.name])] : [listing]);
  }
  const repository = new NodeRepository(work.target, run);
  const list = await repository.listSnapshots(set.name);
  const snapshot = list.snapshots.find(({ id }) => id === wanted);
  if (snapshot === undefined) {
    const message = `the repository of ${node.name} no longer has snapshot ${shortSnapshotId(wanted)} of ${set.name}, from before the release`;
    throw refusal("unknown-snapshot", message, [listing]);
  }
  const request = requestRestore({
    name: set.name,
    snapshot: wanted,
    repository: list.repository,
    overwrites: true,
    spared: sparedPathsOf(set, [...work.everyRole, role]),
    isRollback: true,
    skipsJobs: true,
  });
  const isRequested = requestedSnapshot(status) === wanted;
  return [
    { node, name: set.name, snapshot, request: async () => (isRequested ? undefined : repository.send([request])) },
  ];
}

/** Returns the order that carries a request out, once the rollback is recorded. */
export function orderOf(unit: string, { node, snapshot }: Pick<ReturningData, "node" | "snapshot">): RestoreOrder {
  return {
    node,
    unit,
    snapshot: shortSnapshotId(snapshot.id),
    from: null,
    to: null,
    isEmpty: false,
    allowsMissing: false,
    keepsImages: false,
    dryRun: false,
  };
}
