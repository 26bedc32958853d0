import type { NodeWork } from "../../../engine/node/node-work.ts";
import { validateObservation } from "../../../engine/node/observe-node.ts";
import type { RunContext } from "../../../engine/node/run-context.ts";
import { isWithin } from "../../../kit/paths.ts";
import {
  describeUnreadableSnapshot,
  type Snapshot,
  type SnapshotList,
  shortSnapshotId,
} from "../../../model/data/snapshot.ts";
import { recommendCommand } from "../../../model/next-step.ts";
import { NO_QUERIES } from "../../../model/node/node-query.ts";
import type { DataSet } from "../../../resources/data/data-set.ts";
import { copySnapshots } from "../../../shell/backup/backup-operations.ts";
import { dataOf } from "../../../units/node-data.ts";
import { NodeRepository } from "../node-repository.ts";
import { refusal } from "../restore/restore-order.ts";
import { chooseSnapshot, describeSnapshot, parseSnapshotChoice, REPAIR_SNAPSHOT } from "./choose-snapshot.ts";

export interface ExtractOrder {
  readonly unit: string;
  /** As it was typed. */
  readonly snapshot: string;
  readonly into: string;
  /** Null selects everything. */
  readonly path: string | null;
  readonly dryRun: boolean;
}

export interface ExtractedData {
  readonly name: string;
  readonly snapshot: Snapshot;
  /** The path that was asked for, as the node has it. It is empty for all of the data, and relative within a volume. */
  readonly path: string;
}

/** Has a node extract snapshots of a role beside the live data. A refusal is thrown. */
export async function extractSnapshots(
  { unit, snapshot: asked, into, path, dryRun }: ExtractOrder,
  work: NodeWork,
  run: RunContext,
): Promise<readonly ExtractedData[]> {
  const { node, target, everyRole } = work;
  const read = validateObservation(work, await run.transport.observe(target, NO_QUERIES));
  if (read.kind === "failure")
    throw refusal(read.outcome, `${node.name}: ${read.message}`, "correct that, and repeat the command");

  const repository = new NodeRepository(target, run);
  const chosen: { set: DataSet; snapshot: Snapshot }[] = [];
  const choice = parseSnapshotChoice(asked);
  let damaged: SnapshotList | undefined;
  for (const { set } of dataOf(everyRole.filter((role) => role.unit === unit))) {
    const list = await repository.listSnapshots(set.name);
    const snapshot = chooseSnapshot(list.snapshots, choice);
    if (snapshot !== undefined) chosen.push({ set, snapshot });
    if (list.hasUnreadable) damaged = list;
  }

  // Nothing says to which data or time an unreadable snapshot belongs, so only an id can pass it over.
  const isFoundById = choice !== null && "id" in choice && chosen.length > 0;
  if (damaged !== undefined && !isFoundById) {
    const within = path === null ? [] : ["--path", path];
    const readable = chosen.map(({ set, snapshot }) => ({
      ...recommendCommand(
        "restore",
        unit,
        node.name,
        "--snapshot",
        shortSnapshotId(snapshot.id),
        "--into",
        into,
        ...within,
      ),
      effect: `extracts ${set.name} from ${describeSnapshot(snapshot)}`,
    }));
    const repair = { do: "follow", text: `${REPAIR_SNAPSHOT}repeat the command` } as const;
    const message = `${describeUnreadableSnapshot(damaged)}, and may be the snapshot ${asked} of ${unit}`;
    throw refusal("unreadable-snapshot", message, [repair, ...readable]);
  }
  if (chosen.length === 0) {
    const listing = recommendCommand("backup", unit, node.name, "--list");
    throw refusal("unknown-snapshot", `${node.name} has no snapshot ${asked} of ${unit}`, [listing]);
  }

  const data = chosen.map(({ set, snapshot }) => ({
    name: set.name,
    snapshot,
    path: path === null ? "" : pathOnNode(path, set),
  }));
  const parts = data.map((part) => ({ ...part, snapshot: part.snapshot.id }));
  if (!dryRun) await repository.send([copySnapshots({ directory: into, parts })]);
  return data;
}

/** The node does not know how a Compose file writes its storage. */
function pathOnNode(path: string, { storage }: DataSet): string {
  for (const written of [path, `./${path}`]) {
    const holder = storage.find(({ key, source }) => source !== null && isWithin(written, key));
    if (holder !== undefined) return `${holder.source}${written.slice(holder.key.length)}`;
  }
  return path;
}
