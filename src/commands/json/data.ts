import type { Snapshot } from "../../model/data/snapshot.ts";
import { formatStep } from "../../model/next-step.ts";
import type { RestoreView } from "../../render/data/render-restore.ts";
import type { ListedData } from "../../render/data/render-snapshots.ts";
import { type JsonObject, pickJsonFields } from "./fields.ts";

export function snapshotJson(snapshot: Snapshot): JsonObject {
  return { ...pickJsonFields(snapshot, "id", "state", "at", "bytes"), data_id: snapshot.dataId };
}

export function snapshotsJson(listed: readonly ListedData[]): JsonObject {
  return {
    data: listed.map((one) => ({
      ...pickJsonFields(one, "node", "name", "error"),
      snapshots: one.snapshots.map(snapshotJson),
    })),
  };
}

export function restoreJson(view: RestoreView): JsonObject {
  return {
    node: view.node,
    from: view.from,
    dry_run: view.isDryRun,
    data: view.data.map((one) => ({
      ...pickJsonFields(one, "name", "unit", "overwrites", "replaced"),
      snapshot: one.snapshot && snapshotJson(one.snapshot),
      aside: one.swap.aside,
      made_room: one.swap.madeRoom,
      done: one.isDone,
    })),
    visits: view.visits.map((one) => pickJsonFields(one, "unit", "outcome", "message")),
    notes: view.notes,
    undo: view.undo.map(formatStep),
    next: view.next.map(formatStep),
  };
}
