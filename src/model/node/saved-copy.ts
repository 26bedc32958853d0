/** A file that a change is about to replace or remove. */
export interface Overwrite {
  readonly path: string;
  /** The checksums that the file may have afterwards. */
  readonly sums: readonly string[];
  /**
   * When its content is saved first. `foreign`: unless rollcall or a package wrote it. `edited`: only if it changed after
   * rollcall wrote it. `never`: this run produced it. `preserved`: the new content includes it, so nothing is lost.
   */
  readonly saves: "foreign" | "edited" | "never" | "preserved";
}

/** A file whose content a run found it had not written, and what became of that content. */
export interface SavedCopy {
  readonly path: string;
  /** False if the node has no record of what rollcall last wrote there. */
  readonly isEdit: boolean;
  /** Where the copy is on the node; null if none was kept. */
  readonly copy: string | null;
  readonly skipped: "too-large" | "run-limit" | null;
}

export const COPY_LIMITS = { fileMiB: 10, runFiles: 200, runMiB: 50, runs: 20, totalMiB: 200 } as const;

/** Starts every description. The log recognizes its entries by it, because no name of a resource has a space there. */
export const COPIES_PREFIX = "before overwriting, ";

const MAX_NAMED = 5;

/** One line for results and the log; empty if there are no copies. Manual edits come first. */
export function describeCopies(copies: readonly SavedCopy[]): string {
  const sorted = copies.toSorted((one, other) => Number(other.isEdit) - Number(one.isEdit));
  const saved = sorted.filter(({ copy }) => copy !== null);
  const skipped = sorted.filter(({ copy }) => copy === null);
  const directory = /^.*?\/saved\/[^/]+/.exec(saved.at(-1)?.copy ?? "")?.[0];
  const parts = [
    ...saved.slice(0, MAX_NAMED).map((one) => `saved ${contentName(one)} as ${one.copy}`),
    ...(saved.length > MAX_NAMED ? [`saved ${saved.length - MAX_NAMED} more in ${directory}`] : []),
    ...skipped.slice(0, MAX_NAMED).map((one) => `did not save ${contentName(one)} (${whySkipped(one)})`),
    ...(skipped.length > MAX_NAMED ? [`did not save ${skipped.length - MAX_NAMED} more`] : []),
  ];
  return parts.length === 0 ? "" : `${COPIES_PREFIX}${parts.join(", ")}`;
}

function contentName({ path, isEdit }: SavedCopy): string {
  return isEdit ? `the manual edit of ${path}` : `the previous ${path}`;
}

function whySkipped({ skipped }: SavedCopy): string {
  const { fileMiB, runFiles, runMiB } = COPY_LIMITS;
  return skipped === "too-large"
    ? `too large to keep, over ${fileMiB} MiB`
    : `one run keeps at most ${runFiles} files and ${runMiB} MiB`;
}
