import { randomBytes } from "node:crypto";
import {
  closeSync,
  fchmodSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { readdir, rm, rmdir } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { baseName } from "../../kit/paths.ts";
import { DESIRED_DIRECTORIES } from "../../model/desired-paths.ts";
import type { DesiredEditor, FileWrite } from "../../ports/desired-editor.ts";
import { type DesiredFiles, realPathOf } from "../../ports/desired-files.ts";
import { branchPointFleetFile } from "../git/git-repository.ts";
import { isStagingFile, stagingPathFor } from "./atomic-write.ts";
import { withStoredPaths } from "./desired-entries.ts";
import { workingTreeFiles } from "./desired-files.ts";
import { takeEditLock } from "./edit-lock.ts";
import { refuseIgnoredWrites } from "./ignored-writes.ts";
import { refuseOccupiedPath, trackFiles } from "./referenced-files.ts";

/** The default lock timeout in milliseconds. Validating an edit of 10,000 nodes takes a few seconds. */
const LOCK_TIMEOUT_MS = 30_000;

export interface EditorOptions {
  readonly converter?: DesiredFiles["converter"];
  /** Adds derived counters to the files. It runs under the lock, so that `--generation` sees every earlier edit. */
  readonly addCounters?: (files: DesiredFiles) => Promise<DesiredFiles>;
  /** How long to wait for another process to release the edit lock, in milliseconds. */
  readonly patience?: number;
  /** A hook that runs before each rename or removal. Tests use it to kill the process midway. */
  readonly beforeOperation?: (path: string) => void;
}

/** Returns an editor for the working tree that runs one edit at a time and writes either all files or none. */
export function desiredEditor(directory: string, options: EditorOptions = {}): DesiredEditor {
  const root = resolve(directory);
  return {
    branchPoint: () => branchPointFleetFile(root),
    refuseIgnored: (paths) => refuseIgnoredWrites(root, paths),
    async exclusively(edit) {
      const lock = await takeEditLock(root, options.patience ?? LOCK_TIMEOUT_MS);
      if ("kind" in lock) return lock;

      try {
        await removeLeftovers(root);
        const tree = await workingTreeFiles(root, options.converter);
        const files = (await options.addCounters?.(tree)) ?? tree;
        const { writes, result } = edit(files, randomBytes(16).toString("hex"));
        const stored = withStoredPaths(writes, files);
        const present = new Set(tree.paths.map((path) => realPathOf(tree, path)));
        const added = stored.filter(
          ({ path, text, mayBeIgnored }) => text !== null && !mayBeIgnored && !present.has(path),
        );
        await refuseIgnoredWrites(
          root,
          added.map(({ path }) => path),
        );
        const newlyReferenced = stored.filter(({ path, isReferenced }) => isReferenced && !present.has(path));
        for (const write of newlyReferenced) await refuseOccupiedPath(root, write);

        await removeLeftoversBeside(root, stored);
        await writeAll(root, stored, options.beforeOperation ?? (() => {}));
        await trackFiles(
          root,
          newlyReferenced.map(({ path }) => path),
        );
        for (const { path, text } of writes) if (text === null) await removeEmptyDirectories(root, dirname(path));
        return { kind: "done", result };
      } finally {
        await lock.release();
      }
    },
  };
}

interface Staged {
  readonly target: string;
  /** The temporary file with the new content, or null if the target is to be deleted. */
  readonly fresh: string | null;
  /** A backup of the target for rollback, or null if the target does not exist yet. */
  readonly old: string | null;
}

/**
 * Writes all files to temporary names and then renames them into place, rolling back on failure. A killed process can
 * leave only the first files changed, so the file with the generation must come first.
 */
async function writeAll(
  root: string,
  writes: readonly FileWrite[],
  beforeOperation: (path: string) => void,
): Promise<void> {
  const staged: Staged[] = [];
  const done: Staged[] = [];
  try {
    for (const write of writes) staged.push(stage(root, write));
    for (const file of staged) {
      beforeOperation(file.target);
      done.push(file);
      if (file.fresh === null) rmSync(file.target, { force: true });
      else renameSync(file.fresh, file.target);
      // The generation must be on disk before any other change.
      if (done.length === 1) syncDirectory(dirname(file.target));
    }
    for (const directory of new Set(staged.map(({ target }) => dirname(target)))) syncDirectory(directory);
  } catch (error) {
    for (const { target, old } of done.reverse())
      if (old === null) rmSync(target, { force: true });
      else renameSync(old, target);
    // A file that failed during staging is not in `staged` yet, so its temporary copies are found by name.
    await removeLeftovers(root);
    await removeLeftoversBeside(root, writes);
    throw error;
  } finally {
    for (const path of staged.flatMap(({ fresh, old }) => [fresh, old]))
      if (path !== null) rmSync(path, { force: true });
  }
}

/** Removes the directories of a role that a deletion has emptied, as git does. */
async function removeEmptyDirectories(root: string, directory: string): Promise<void> {
  if (!directory.startsWith("host-roles/")) return;
  await rmdir(join(root, directory)).then(
    () => removeEmptyDirectories(root, dirname(directory)),
    () => {},
  );
}

/** The calls are synchronous, because the thread pool would double the time of an edit of many small files. */
function stage(root: string, { path, text, isExecutable }: FileWrite): Staged {
  const named = join(root, path);
  mkdirSync(dirname(named), { recursive: true });

  const existing = existingFile(named);
  const target = existing?.target ?? named;
  const old = existing === null ? null : stagingPathFor(target);
  if (old !== null) writeSynced(old, existing?.bytes ?? new Uint8Array(), existing?.mode ?? 0o644);
  if (text === null) return { target: named, fresh: null, old: existing?.target === named ? old : null };

  const fresh = stagingPathFor(target);
  const bytes = typeof text === "string" ? new TextEncoder().encode(text) : text;
  writeSynced(fresh, bytes, withExecutableBits(existing?.mode ?? 0o644, isExecutable));
  return { target, fresh, old };
}

/** As in a checkout, an executable file can be run by all who can read it. */
function withExecutableBits(mode: number, isExecutable: boolean | undefined): number {
  if (isExecutable === undefined) return mode;
  return isExecutable ? mode | ((mode & 0o444) >> 2) : mode & ~0o111;
}

/**
 * Reads the file at `path`, or returns null if it is missing. Symlinks are resolved because a rename would replace the
 * link itself.
 */
function existingFile(path: string): { target: string; mode: number; bytes: Uint8Array } | null {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined) return null;
  const target = realpathSync.native(path);
  return { target, mode: stats.mode & 0o777, bytes: readFileSync(target) };
}

function writeSynced(path: string, bytes: Uint8Array, mode: number): void {
  const file = openSync(path, "wx", mode);
  try {
    writeFileSync(file, bytes);
    // The umask restricts the mode passed to `open`.
    fchmodSync(file, mode);
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
}

function syncDirectory(directory: string): void {
  const handle = openSync(directory, "r");
  try {
    fsyncSync(handle);
  } finally {
    closeSync(handle);
  }
}

/** Removes temporary files left by an interrupted edit. The caller must hold the edit lock. */
async function removeLeftovers(root: string): Promise<void> {
  for (const directory of DESIRED_DIRECTORIES) {
    const names = await readdir(join(root, directory), { recursive: true }).catch(() => []);
    for (const name of names) {
      if (isStagingFile(baseName(name))) await rm(join(root, directory, name), { force: true });
    }
  }
}

/** Does the same beside referenced files. Their subdirectories may hold data, and are not searched. */
async function removeLeftoversBeside(root: string, writes: readonly FileWrite[]): Promise<void> {
  const directories = writes.filter(({ isReferenced }) => isReferenced).map(({ path }) => join(root, dirname(path)));
  for (const directory of new Set(directories)) {
    const names = await readdir(directory).catch(() => []);
    for (const name of names.filter(isStagingFile)) await rm(join(directory, name), { force: true });
  }
}
