import type { FileContent } from "../model/file-content.ts";

/** The first-parent history of a fleet, from which its counters are derived. All commits are full IDs. */
export interface CommitLog {
  /**
   * Resolves `ref`, and finds the commit at which it left main. `base` is the commit itself if main contains it, or if
   * there is no main branch.
   */
  locate(ref: string): Promise<{ readonly commit: string; readonly base: string } | undefined>;
  /**
   * Lists up to `max` commits along first parents, starting with `head`. Where a shallow clone ends, the list ends with
   * the last commit whose parent is present.
   */
  firstParents(head: string, max: number): Promise<readonly LoggedCommit[]>;
  /**
   * Reads what consecutive commits changed. Both lists are oldest first. Content is read only for the files in the
   * fleet's directories that `needsContent` selects.
   */
  changes(commits: readonly LoggedCommit[], needsContent: (path: string) => boolean): Promise<readonly CommitChanges[]>;
  /** Fetches the history that a shallow clone lacks before `commit`. Returns false if that is not possible. */
  deepen(commit: string): Promise<boolean>;
  /** Stores results by commit. Any entry may be lost, and a damaged one reads as undefined. */
  readonly cache: {
    commits(): Promise<ReadonlySet<string>>;
    read(commit: string): Promise<string | undefined>;
    write(commit: string, text: string): Promise<void>;
  };
}

export interface LoggedCommit {
  readonly id: string;
  /** The first parent, or null for a root commit. */
  readonly parent: string | null;
}

export interface CommitChanges extends LoggedCommit {
  readonly files: readonly FileChange[];
}

/** A desired-state file whose content or executable bit changed. Links and `.yml` names are resolved as in `DesiredFiles`. */
export interface FileChange {
  readonly path: string;
  readonly exists: boolean;
  /** True if only its executable bit changed. */
  readonly hasSameContent?: boolean;
  readonly content: FileContent | undefined;
}
