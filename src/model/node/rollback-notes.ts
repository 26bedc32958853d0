import { sha256Hex } from "../../kit/digest.ts";

/**
 * What a visit notes beside its rollback on the node, so that any later run can decide whether to use it.
 *
 *     change       identifies the change, which is the same for each attempt at it
 *     passed       a health check that passed before the change
 *     tolerated    a health check that may keep failing
 *     running      a service that was up before the change
 *     ran          a command without `undo` was started
 *     skipped      that command turned out not to be needed
 */
export type RollbackNoteKind = "change" | "passed" | "tolerated" | "running" | "ran" | "skipped";

/** The note that a release whose data goes back has opened, after which no rollback runs. */
export const OPENED_NOTE = "opened";

/** Returns a note as one word. The subject is hashed, since a resource id can contain any character. */
export function rollbackNote(kind: RollbackNoteKind, subject: string): string {
  return `${kind}:${sha256Hex(subject).slice(0, 16)}`;
}

/** Returns whether an attempt ran this command without `undo`, or any such command if no id is given. */
export function hasRunCommand(notes: readonly string[], id?: string): boolean {
  const count = (kind: "ran" | "skipped"): number =>
    notes.filter((note) => note.startsWith(id === undefined ? `${kind}:` : rollbackNote(kind, id))).length;
  return count("ran") > count("skipped");
}
