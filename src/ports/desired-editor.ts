import type { FileContent } from "../model/file-content.ts";
import type { DesiredFiles } from "./desired-files.ts";

/** Writes to the working tree: all files or none, each by rename (DESIGN §3.1). */
export interface DesiredEditor {
  /** fleet.yaml at the commit where this branch left the default branch. Without it, every edit increments the generation. */
  branchPoint?(): Promise<FileContent | undefined>;
  /**
   * Runs `edit` alone: a second editor of the same repository waits, and is told `busy` after a while. Files are written in the
   * order given, the generation first, so that a crash can leave a gap but never an edit without its bump. `freshId`: random hex.
   */
  exclusively<T>(
    edit: (files: DesiredFiles, freshId: string) => { readonly writes: readonly FileWrite[]; readonly result: T },
  ): Promise<{ readonly kind: "done"; readonly result: T } | EditorBusy>;
}

export interface EditorBusy {
  readonly kind: "busy";
  /** Who holds the repository, in one line. */
  readonly message: string;
  readonly hint: string;
}

/**
 * Of a branch of the remote: an edit is a commit on top of `head`, its newest. What `main` has and the branch lacks is merged into it first,
 * or the same lines raised on both sides would conflict. `alike`: writes after which `files` has the numbers of main.
 */
export type BranchEditor = (
  branch: { readonly name: string; readonly head: string },
  main: { readonly branch: string; readonly commit: string } | null,
  alike: (main: DesiredFiles, files: DesiredFiles) => readonly FileWrite[],
  message: string,
) => DesiredEditor;

export interface FileWrite {
  readonly path: string;
  /** Bytes for what may be no text; null removes the file. */
  readonly text: string | Uint8Array | null;
}
