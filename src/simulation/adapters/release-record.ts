import type { RecordLine } from "../../model/node/release-record.ts";
import { hasRunCommand } from "../../model/node/rollback-notes.ts";
import { ownerOf } from "../../model/unit.ts";
import type { MemoryNode, UndoEntry } from "../memory-node.ts";

/** Simulates `rc_extend_release_record`. */
export function extendReleaseRecord({ releases }: MemoryNode, role: string, line: RecordLine | null | undefined): void {
  if (line) releases.set(role, [...(releases.get(role) ?? []), line]);
}

/** Simulates `rc_restore_release_record`. */
export function restoreReleaseRecord(node: MemoryNode, { record, rollback, notes }: UndoEntry): void {
  if (record === undefined || rollback.notes === undefined) return;

  const { present, extent } = record;
  extendReleaseRecord(node, ownerOf(rollback.unit), hasRunCommand(notes) ? { present, extent } : record);
}
