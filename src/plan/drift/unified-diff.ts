import { formatPatch, structuredPatch } from "diff";

/** The number of context lines on each side of a change. */
const CONTEXT = 3;

/**
 * The maximum number of added and removed lines in a diff. Larger diffs are unreadable and their cost is quadratic:
 * 20,000 entirely different lines take 0.4 s.
 */
const MAX_CHANGES = 1000;

/** One side of a diff. `text` is null if the file does not exist. */
export interface DiffSide {
  readonly text: string | null;
  /** The label after the path in the diff header, such as `on the node`. */
  readonly label: string;
}

/** Returns a unified diff that `patch` can read, or null if too many lines differ. */
export function unifiedDiff(path: string, before: DiffSide, after: DiffSide): string | null {
  const options = { context: CONTEXT, maxEditLength: MAX_CHANGES };
  const name = (side: DiffSide): string => (side.text === null ? "/dev/null" : path);
  const texts = [before.text ?? "", after.text ?? ""] as const;
  const patch = structuredPatch(name(before), name(after), ...texts, before.label, after.label, options);
  if (patch === undefined) return null;
  return formatPatch(patch, { includeIndex: false, includeUnderline: false, includeFileHeaders: true });
}
