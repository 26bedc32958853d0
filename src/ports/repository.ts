import type { FileContent } from "../model/file-content.ts";
import type { DesiredFiles } from "./desired-files.ts";

/** Read-only access to the git repository of a fleet. */
export interface Repository {
  /** Reads the desired-state files of the working tree, including untracked ones. */
  workingTree(): Promise<DesiredFiles>;
  /** Reads the desired-state files at a commit, branch or tag. Returns undefined if the ref does not exist. */
  at(ref: string): Promise<DesiredFiles | undefined>;
  /** Reads a commit's files at or below a path in the fleet's directory, which need not be desired state. */
  readCommitted?(ref: string, path: string): Promise<ReadonlyMap<string, FileContent>>;
  /** Compares the working tree and HEAD with main. Pass `tree` to reuse a working tree that was already read. */
  status(tree?: DesiredFiles): Promise<RepositoryStatus>;
  /**
   * Fetches the main branch and returns its tip, or null if there is no main branch. With `isOptional`, a remote that
   * does not answer at once is not waited for.
   */
  main(options?: {
    readonly isOptional: boolean;
  }): Promise<{ readonly branch: string; readonly commit: string } | null>;
  /** Returns the remote's normalized name (see model/remote-name.ts), or null if there is no remote. */
  remote(): Promise<string | null>;
  /**
   * Describes how git reaches the remote, or returns null if there is none. Only git-backed repositories implement it.
   */
  origin?(): Promise<Origin | null>;
  /** Compares the commit `head` with `recorded`, the last reconciled commit, which is null before the first run. */
  lineage(head: string, recorded: string | null): Promise<Lineage>;
  /** Fetches the history that a shallow clone lacks before `commit`. Returns false if that is not possible. */
  deepen?(commit: string): Promise<boolean>;
  /** Maps each file that was deleted below the directories to the last commit that had it, the oldest first. */
  deletedFiles?(head: string, directories: readonly string[]): Promise<ReadonlyMap<string, string>>;
  /** Lists up to `count` commits: `head`, its first parent, and so on. */
  firstParents?(head: string, count: number): Promise<readonly string[]>;
  /** Lists the commits in `since..head` that edit fleet.yaml, including those on merged branches. */
  fleetFileEdits?(since: string, head: string): Promise<readonly FleetFileEdit[]>;
  /**
   * Returns the last reconciled commit from this clone's copy of the observed branch. It is unverified, so use it only
   * for advice.
   */
  lastReconciled?(observedBranch: string): Promise<string | null>;
  /** Returns whether git would turn CRLF into LF when this file is committed. */
  convertsLineEndings?(path: string): Promise<boolean>;
}

export interface Origin {
  /** The remote's normalized name, followed by a second name if it uses an SSH host alias. */
  readonly names: readonly [string, ...string[]];
  readonly usesSsh: boolean;
}

export interface FleetFileEdit {
  readonly after: FileContent | undefined;
  readonly parents: readonly (FileContent | undefined)[];
}

/** How a commit relates to the last reconciled one, as needed for the generation check. */
export interface Lineage {
  /** True if the clone lacks history that the comparison needs. */
  readonly shallow: boolean;
  /** True if `head` is or descends from the last reconciled commit, or if there is none. */
  readonly descends: boolean;
  /** True if both commits have identical desired-state files. */
  readonly same: boolean;
  /** The newest first-parent commit that changed the desired state, with fleet.yaml before and after it. */
  readonly newest: {
    readonly commit: string;
    readonly fleetFile: FileContent | undefined;
    /** The content of fleet.yaml in the commit's first parent, or undefined if there is none. */
    readonly parentFleetFile: FileContent | undefined;
  } | null;
  /** The content of fleet.yaml at the last reconciled commit, read from git rather than from observed state. */
  readonly recordedFleetFile: FileContent | undefined;
}

export interface RepositoryStatus {
  /** False if the directory is not in a git repository. */
  readonly git: boolean;
  /** The full commit ID of HEAD, or null before the first commit. */
  readonly head: string | null;
  /** The desired-state files that differ from HEAD, including untracked ones. */
  readonly dirty: readonly string[];
  /** Lists the tracked files that differ from git's index. Only the first call asks git. */
  readonly listUnstaged?: () => ReadonlySet<string>;
  /** The branch that counts as merged, such as `origin/main`, or null if it is unknown. */
  readonly mainBranch: string | null;
  /** True if HEAD is contained in the main branch. */
  readonly merged: boolean;
  /**
   * The merge base if main has desired-state changes that HEAD lacks, and null otherwise. Applying HEAD would then undo
   * them.
   */
  readonly behind: string | null;
  /** Set if HEAD is behind, and is another branch than main or none. */
  readonly isOffMain?: true;
  /** True if only a `git push` is needed to get HEAD onto the remote's main branch. */
  readonly unpushed: boolean;
  /** Set if no workflow on GitHub applies the merges, so that people push and reconcile themselves. */
  readonly byHand?: { readonly isOnMain: boolean };
}
