/** A file that a change is about to replace or remove. */
export interface Overwrite {
  readonly path: string;
  /** The checksums that the file may have afterwards. */
  readonly sums: readonly string[];
  /**
   * When to back up the file first. `foreign`: unless rollcall or a package wrote it. `edited`: only if it changed
   * after rollcall wrote it. `never`: this run produced it. `preserved`: not needed, because the new content includes
   * the old.
   */
  readonly saves: "foreign" | "edited" | "never" | "preserved";
}

/** A file that a run overwrote although rollcall had not written its content, and the backup made of it. */
export interface SavedCopy {
  readonly path: string;
  /** Whether the file was edited after rollcall wrote it. False if the node has no record of an earlier write. */
  readonly isEdit: boolean;
  /** The path of the backup on the node, or null if none was made. */
  readonly copy: string | null;
  readonly skipped: "too-large" | "run-limit" | null;
}

export const COPY_LIMITS = { fileMiB: 10, runFiles: 200, runMiB: 50, runs: 20, totalMiB: 200 } as const;

const MAX_NAMED = 5;

/** Describes backup copies in one line, with manual edits first. Returns an empty string if there are none. */
export function describeCopies(copies: readonly SavedCopy[]): string {
  const sorted = copies.toSorted((one, other) => Number(other.isEdit) - Number(one.isEdit));
  const saved = sorted.filter(({ copy }) => copy !== null);
  const skipped = sorted.filter(({ copy }) => copy === null);

  const directory = saved.map(directoryOfCopy).at(-1);
  const parts = [
    ...saved.slice(0, MAX_NAMED).map((copy) => `saved ${contentName(copy)} as ${copy.copy}`),
    ...(saved.length > MAX_NAMED ? [`saved ${saved.length - MAX_NAMED} more in ${directory}`] : []),
    ...skipped.slice(0, MAX_NAMED).map((copy) => `did not save ${contentName(copy)} (${whySkipped(copy)})`),
    ...(skipped.length > MAX_NAMED ? [`did not save ${skipped.length - MAX_NAMED} more`] : []),
  ];
  return parts.length === 0 ? "" : `before overwriting, ${parts.join(", ")}`;
}

/** Returns the directory with all copies of the same run. */
export function directoryOfCopy({ copy }: SavedCopy): string {
  return /^.*?\/saved\/[^/]+/.exec(copy ?? "")?.[0] ?? "";
}

function contentName({ path, isEdit }: SavedCopy): string {
  return isEdit ? `the manual edit of ${path}` : `the existing ${path} (not written by rollcall)`;
}

function whySkipped({ skipped }: SavedCopy): string {
  const { fileMiB, runFiles, runMiB } = COPY_LIMITS;
  return skipped === "too-large"
    ? `too large to keep, over ${fileMiB} MiB`
    : `one run keeps at most ${runFiles} files and ${runMiB} MiB`;
}
