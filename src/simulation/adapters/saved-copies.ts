import type { ChangeRequest } from "../../model/node/node-operation.ts";
import type { SavedCopy } from "../../model/node/saved-copy.ts";
import { STATE_DIRECTORY } from "../../model/node/state-directory.ts";
import { overwritesOf } from "../../shell/operations/index.ts";
import type { MemoryNode } from "../memory-node.ts";

/**
 * Saves the manual edits that a request is about to overwrite, as `rc_save_overwritten` does on a real node. Files that
 * rollcall never wrote are not saved, because a simulated node has only assumed them.
 */
export function saveOverwritten(node: MemoryNode, request: ChangeRequest): readonly SavedCopy[] {
  return (request.overwrites ?? overwritesOf(request.steps)).flatMap(({ path, sums, saves }) => {
    const file = node.files.get(path);
    const written = node.written.get(path);
    // A rollback may bring the assumed content back, which is no edit.
    const assumed = file?.type === "file" ? [file.content.sha256] : [];
    const known = [...(written ?? assumed), ...sums];
    const isEdit = file?.type === "file" && written !== undefined && !known.includes(file.content.sha256);
    if (isEdit && saves === "preserved") return [];

    node.written.set(path, [...new Set(known)]);
    if (!isEdit || saves === "never") return [];

    const copy = `${STATE_DIRECTORY}/saved/${request.runId}${path}`;
    node.savedCopies.set(copy, file.content);
    return { path, isEdit, copy, skipped: null };
  });
}
