import { executableBitOf } from "../../../desired/edit/overlay.ts";
import { placeOfFile } from "../../../desired/edit/referenced-writes.ts";
import { setScalar } from "../../../desired/edit/yaml-text.ts";
import { changedBits, tracksExecutableBits } from "../../../desired/executable-bits.ts";
import { changedPaths } from "../../../desired/generation-fence.ts";
import { FLEET_FILE, fileKind } from "../../../desired/layout.ts";
import { sameBytes } from "../../../kit/same-bytes.ts";
import type { FileContent } from "../../../model/file-content.ts";
import { readYaml } from "../../../model/yaml/read-yaml.ts";
import type { FileWrite } from "../../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import type { MergeTexts } from "../../../ports/history.ts";

/** The files before and after the commits that are reverted. */
export interface RangeFiles {
  readonly before: DesiredFiles;
  readonly after: DesiredFiles;
  /** All files of the later commit, if `after` has only some. */
  readonly whole?: DesiredFiles;
}

/** The changes needed to revert one commit on top of the current files. */
export interface CommitRevert {
  /**
   * Writes that restore files to their content before the commit. `generation` and role versions keep their current
   * values.
   */
  readonly writes: readonly FileWrite[];
  /** Files that changed again after the commit and need a line-by-line merge. */
  readonly merges: readonly ({ readonly path: string } & MergeTexts)[];
  readonly conflicts: readonly RevertConflict[];
  /** True if the commit changed no desired-state file. */
  readonly empty: boolean;
}

export interface RevertConflict {
  readonly path: string;
  readonly why: string;
}

/** Computes how to revert a commit. `before` and `after` are the files of its first parent and of the commit itself. */
export function planCommitRevert(before: DesiredFiles, after: DesiredFiles, now: DesiredFiles): CommitRevert {
  // The two ends may be only a role's files, which do not say whether bits count.
  const bits = tracksExecutableBits(now) ? changedBits(before, after) : [];
  const changed = [...new Set([...changedPaths(before, after), ...bits])];
  const writes: FileWrite[] = [];
  const merges: ({ path: string } & MergeTexts)[] = [];

  const conflicts: RevertConflict[] = [];
  for (const path of changed) {
    const [old, base, ours] = withEqualCounters(path, [before.read(path), after.read(path), now.read(path)]);
    const why = whyNotRevertible(path, old);
    const bit = executableBitOf(before.read(path), after.read(path));

    const keepsBit = bits.includes(path) && !now.read(path)?.isExecutable === !after.read(path)?.isExecutable;
    if (why !== null) conflicts.push({ path, why });
    else if (keepsBit && ours !== null && same(old, base)) writes.push({ path, text: ours, ...bit });
    else if (same(ours, old)) continue;
    else if (same(ours, base)) writes.push({ path, text: old, ...bit, ...placeOfFile(before, path) });
    else if (old === null || base === null || ours === null) conflicts.push({ path, why: goneWhy(ours) });
    else merges.push({ path, base, ours, theirs: old });
  }
  return { writes, merges, conflicts, empty: changed.length === 0 };
}

function whyNotRevertible(path: string, old: Uint8Array | null): string | null {
  if (path.startsWith("parcels/")) return "parcels are never deleted";
  return path === FLEET_FILE && old === null ? "the fleet needs this file" : null;
}

function goneWhy(ours: Uint8Array | null): string {
  return ours === null ? "it has been removed since" : "it was new then, or removed, and has been changed since";
}

type Bytes = Uint8Array | null;

/**
 * Returns the three versions of a file with the same `generation` or `version`, so that these counters cause no
 * conflict.
 */
function withEqualCounters(path: string, contents: readonly (FileContent | undefined)[]): [Bytes, Bytes, Bytes] {
  const [old = null, base = null, ours = null] = contents.map((content) => content?.bytes() ?? null);
  const kind = fileKind(path).kind;
  const key = kind === "fleet" ? "generation" : kind === "role" ? "version" : null;
  const number = key === null || ours === null ? null : numberOf(path, key, contents[2]);
  if (key === null || number === null) return [old, base, ours];
  return [withNumber(old, key, number), withNumber(base, key, number), ours];
}

function numberOf(path: string, key: string, content: FileContent | undefined): string | null {
  const value = content === undefined ? undefined : readYaml(path, content).source?.value[key];
  return typeof value === "string" ? value : null;
}

function withNumber(bytes: Bytes, key: string, number: string): Bytes {
  if (bytes === null) return null;
  const text = setScalar(new TextDecoder().decode(bytes), key, number, []);
  return text === null ? bytes : new TextEncoder().encode(text);
}

function same(a: Bytes, b: Bytes): boolean {
  return a === null || b === null ? a === b : sameBytes(a, b);
}
