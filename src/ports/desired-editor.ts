import type { FileContent } from "../model/file-content.ts";
import type { DesiredFiles } from "./desired-files.ts";

/** Edits the fleet's files atomically: either all writes succeed or none does. */
export interface DesiredEditor {
  /**
   * Reads fleet.yaml at this branch's merge base with main. Without this method, every edit increments the generation.
   */
  branchPoint?(): Promise<FileContent | undefined>;
  /** Throws a refusal if git would ignore one of these files. Every edit checks that too. */
  refuseIgnored?(paths: readonly string[]): Promise<void>;
  /**
   * Runs `edit` under a lock, or returns `busy` after a timeout. Writes are applied in order with the generation first,
   * so a crash never leaves an edit without its increment. `freshId` is a random hex ID.
   */
  exclusively<T>(
    edit: (files: DesiredFiles, freshId: string) => { readonly writes: readonly FileWrite[]; readonly result: T },
  ): Promise<{ readonly kind: "done"; readonly result: T } | EditorBusy>;
}

export interface EditorBusy {
  readonly kind: "busy";
  /** A one-line description of the process that holds the edit lock. */
  readonly message: string;
  readonly hint: string;
}

/**
 * Creates an editor that commits to a remote branch after merging `main` into it. `alike` returns writes that copy
 * main's generation and versions, which avoids conflicts on those lines.
 */
export type BranchEditor = (
  branch: { readonly name: string; readonly head: string },
  main: { readonly branch: string; readonly commit: string } | null,
  alike: (main: DesiredFiles, files: DesiredFiles) => readonly FileWrite[],
  message: string,
) => DesiredEditor;

export interface FileWrite {
  readonly path: string;
  /** The new content as text or bytes, or null to delete the file. */
  readonly text: string | Uint8Array | null;
  /** By default an existing file keeps its mode, and a new one is not executable. */
  readonly isExecutable?: boolean | undefined;
  /** Set if the command itself reports that git ignores the file. */
  readonly mayBeIgnored?: boolean;
  /** By default, a new file of a referenced stack goes to its source. This keeps it in the role's own directory. */
  readonly staysInRole?: boolean;
  /** Set for a file that a new reference finds in the repository. The edit sees it, and nothing is written. */
  readonly isInPlace?: boolean;
  /** Set once `path` is the real path of a referenced file. */
  readonly isReferenced?: boolean;
}

/** Makes commits and branches without a checkout. */
export interface BranchWriter {
  /** Creates a local commit on no branch. Equal arguments give the same commit. */
  commit(parent: string, writes: readonly FileWrite[], message: string, at: Date): Promise<string>;
  /** Moves a branch of the remote forward, or deletes it if `commit` is null. Returns null if that has succeeded. */
  push(
    branch: string,
    commit: string | null,
  ): Promise<{ readonly code: string; readonly message: string; readonly hint: string } | null>;
}
