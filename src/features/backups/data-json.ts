import type { Snapshot } from "../../model/data/snapshot.ts";
import { formatStep } from "../../model/next-step.ts";
import { type JsonObject, pickJsonFields } from "../../output/json/fields.ts";
import type { RestoreView } from "./restore/result/render-restore.ts";
import type { ExtractionView } from "./snapshots/render-extraction.ts";
import type { ListedData } from "./snapshots/render-snapshots.ts";

export function snapshotJson(snapshot: Snapshot): JsonObject {
  return { ...pickJsonFields(snapshot, "id", "state", "at", "bytes"), data_id: snapshot.dataId };
}

export function snapshotsJson(listed: readonly ListedData[]): JsonObject {
  return {
    data: listed.map((data) => ({
      ...pickJsonFields(data, "node", "name", "error"),
      snapshots: data.snapshots.map(snapshotJson),
    })),
  };
}

export function restoreJson(view: RestoreView): JsonObject {
  return {
    node: view.node,
    from: view.from,
    dry_run: view.isDryRun,
    data: view.data.map((data) => ({
      ...pickJsonFields(data, "name", "unit", "overwrites", "replaced"),
      snapshot: data.snapshot && snapshotJson(data.snapshot),
      aside: data.swap.aside,
      made_room: data.swap.madeRoom,
      done: data.isDone,
      unknown: data.isUnknown,
      restored_earlier: data.wasRestored,
    })),
    visits: view.visits.map((outcome) => pickJsonFields(outcome, "unit", "outcome", "message")),
    notes: view.notes,
    undo: view.undo.map(formatStep),
    next: view.next.map(formatStep),
  };
}

export function extractionJson(view: ExtractionView): JsonObject {
  return {
    ...pickJsonFields(view, "node", "into", "path"),
    dry_run: view.isDryRun,
    data: view.data.map(({ name, snapshot }) => ({ name, snapshot: snapshotJson(snapshot) })),
  };
}
