/** The largest count of commits that git accepts. */
export const ALL_COMMITS = 2 ** 31 - 1;

/** Read-only access to the git history of a fleet repository. */
export interface History {
  /** Resolves a ref to a commit, or returns undefined if it does not exist. `firstParent` is null for a root commit. */
  commit(ref: string): Promise<Commit | undefined>;
  /** Returns the newest first-parent commit of `head` that existed at `moment`, or null if there is none. */
  before(head: string, moment: Date): Promise<string | null>;
  /**
   * Returns the newest first-parent commit of `head` (default HEAD) that changed any of the paths, or null if none did.
   * The paths include the referenced files that are listed below them.
   */
  newestChange(paths: readonly string[], head?: string): Promise<string | null>;
  /** Lists the first-parent commits of `head` that changed one file in the fleet's directory, newest first. */
  changesOf(path: string, head: string): Promise<readonly string[]>;
  /** Lists up to `max` first-parent commits in `since..head` that changed the desired state, newest first. */
  changes(since: string, head: string, max: number): Promise<readonly string[]>;
  /**
   * Lists the files under `directory`, a path from the repository root, that `head` changed since diverging from
   * `since`. Returns null if git fails.
   */
  changedFiles(since: string, head: string, directory: string): Promise<readonly ChangedFile[] | null>;
  /** Lists the paths in the fleet's directory, and the listed paths of referenced files, that `head` changed since diverging from `since`, or null if git fails. */
  changedPaths(since: string, head: string): Promise<readonly string[] | null>;
  /**
   * Creates a merge commit of `head` into `base` on no branch. Returns null on a conflict or with git older than 2.38.
   */
  merged(base: string, head: string): Promise<string | null>;
  /** Performs a three-way merge of one file. Returns null on a conflict or for binary content. */
  merge(texts: MergeTexts): Promise<Uint8Array | null>;
}

export interface Commit {
  readonly id: string;
  readonly firstParent: string | null;
  /** The first line of its message. */
  readonly subject?: string;
  /** The first line after the subject. */
  readonly body?: string;
}

export interface ChangedFile {
  readonly path: string;
  readonly before: string | null;
  readonly after: string | null;
}

export interface MergeTexts {
  readonly base: Uint8Array;
  readonly ours: Uint8Array;
  readonly theirs: Uint8Array;
}
