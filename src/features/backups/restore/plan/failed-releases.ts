import { markerOf } from "../../../../plan/fleet/plan-context.ts";
import { dataStatusOf, requestedSnapshot } from "../../../../resources/data/node-records.ts";
import type { RoleData } from "../../../../units/node-data.ts";
import { chooseSnapshot, parseSnapshotChoice } from "../../snapshots/choose-snapshot.ts";
import type { NodeSelection, Restore } from "../contract.ts";
import { historyOf } from "../restore-run.ts";
import { chooseRestoredRelease, type SavedCode } from "./find-release.ts";
import { isWrittenByCommands } from "./judge-snapshot.ts";
import { findRepeatedRestore } from "./repeated-restore.ts";
import { selectNodeData } from "./select-data.ts";

const UNKNOWN_CODE: SavedCode = { images: new Map(), records: [] };

/** A failed release may have stayed, and converted the data. If the node has to keep one, it is compared with that. */
export async function keepFailedReleases(restore: Restore, node: NodeSelection): Promise<NodeSelection> {
  const { order, fleet, visits } = restore;
  const history = historyOf(fleet);

  for (const data of node.selected) {
    const marker = markerOf(data.role.unit, order.node.name, history);
    if (!marker?.proved || marker.result === "converged") continue;

    // A release after a finished restore has run on the present data.
    const finished = findRepeatedRestore(order, data, node.observed);
    const hasLaterRelease = finished !== null && finished.runId !== marker.run_id;
    const keepsPresent = order.kind === "empty" || hasLaterRelease || (order.keepsImages && !isWrittenByCommands(data));
    const saved = keepsPresent ? UNKNOWN_CODE : await readSavedCode(data, finished?.snapshot ?? order.snapshot, node);

    const release = await chooseRestoredRelease(node.observed, data, saved, history);
    if (release !== null) visits.unverified.set(data.role.unit, release);
  }

  return visits.unverified.size === 0 ? node : selectNodeData(restore, await visits.observe());
}

/** Returns the code that wrote the named snapshot, or else the one that the node was asked for, or else the newest. */
async function readSavedCode(
  { set }: RoleData,
  named: string | null,
  { observed, repository }: NodeSelection,
): Promise<SavedCode> {
  const wanted = named ?? requestedSnapshot(dataStatusOf(set.name, observed.facts));
  const list = await repository.listSnapshots(set.name);
  const snapshot = chooseSnapshot(list.snapshots, wanted === undefined ? null : parseSnapshotChoice(wanted));
  const contents = snapshot && (await repository.readContents(set.name, list.repository, snapshot.id));
  return contents ?? UNKNOWN_CODE;
}
