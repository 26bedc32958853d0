/** The past of a fleet repository, for what goes back (DESIGN §3.1). Read only. */
export interface History {
  /** The commit that a name stands for; undefined: there is none here. `firstParent` is null of a first commit. */
  commit(ref: string): Promise<{ readonly id: string; readonly firstParent: string | null } | undefined>;
  /** The newest commit of `head`'s first-parent line that was there at that moment; null: there was none. */
  before(head: string, moment: Date): Promise<string | null>;
  /** The newest commit on the first-parent line of `head` (HEAD by default) that changed a file at or under one of these paths; null: none did. */
  newestChange(paths: readonly string[], head?: string): Promise<string | null>;
  /** Commits of `head`'s first-parent line, after `since`, that changed desired files: newest first, at most `most`, full ids. */
  changes(since: string, head: string, max: number): Promise<readonly string[]>;
  /** The files that `head` changed since it left `since`, in a directory named from the repository's root. Null if git cannot tell. */
  changedFiles(since: string, head: string, directory: string): Promise<readonly ChangedFile[] | null>;
  /** A commit that merges `head` into `base`, made anew and on no branch; null: they conflict, or this git cannot (before 2.38). */
  merged(base: string, head: string): Promise<string | null>;
  /** `ours` with what leads from `base` to `theirs`, line by line; null where both changed the same lines, or it is no text. */
  merge(texts: MergeTexts): Promise<Uint8Array | null>;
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
