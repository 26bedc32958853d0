import type { Room } from "../../../../model/data/swap-result.ts";
import type { NodeRepository } from "../../node-repository.ts";
import type { PlannedRestore } from "../planned-restore.ts";

const CONSEQUENCES: Readonly<Record<Exclude<Room, "ample">, string>> = {
  "for-both": "the node has little free disk or memory, so its services would be stopped during the transfer",
  "for-one":
    "the disk has no room for both copies, so its services would stop, and files would be deleted once both snapshots have been read to their end",
  lacking: "the disk lacks room for the snapshot, so the restore would be refused",
};

/** Says, for a dry run, how the free space on the node would change each restore. */
export async function previewRoom(
  planned: readonly PlannedRestore[],
  node: NodeRepository,
): Promise<readonly string[]> {
  const notes: string[] = [];
  for (const { data, snapshot, repository, overwrites } of planned) {
    if (snapshot === null || !overwrites) continue;

    const room = await node.readRoom(data.set.name, repository, snapshot.id);
    if (room !== null && room !== "ample") notes.push(`${data.set.name}: ${CONSEQUENCES[room]}`);
  }
  return notes;
}
