import { lstatSync, readFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { RefusedError } from "../../kit/expected-error.ts";
import type { FileWrite } from "../../ports/desired-editor.ts";
import { gitDirectoryOf, workTreeOf } from "../git/git-directory.ts";
import { gitLine, runGitOrThrow } from "../git/git-process.ts";
import type { DesiredEntry } from "./desired-entries.ts";

const GIT_OPTIONS = ["-c", "core.fsmonitor=false", "--literal-pathspecs"];

/**
 * Lists the tracked files at or below repository paths, as the working tree has them. It never reads a directory,
 * because decrypted secrets and data are often beside a stack's files.
 */
export async function listTrackedEntries(root: string, paths: readonly string[]): Promise<Map<string, DesiredEntry>> {
  const entries = new Map<string, DesiredEntry>();
  if (paths.length === 0 || gitDirectoryOf(root) === null) return entries;

  const top = workTreeOf(root);
  const index = await runGitOrThrow(top, [...GIT_OPTIONS, "ls-files", "-z", "--stage", "--", ...paths]);
  for (const [, mode = "", path = ""] of index.toString("utf8").matchAll(/(\d+) [^\t]*\t(.*?)\0/gs)) {
    const entry = describeTrackedFile(top, path, mode);
    if (entry !== null) entries.set(path, entry);
  }
  return entries;
}

/** Returns null for a file that git counts as deleted. */
function describeTrackedFile(top: string, path: string, mode: string): DesiredEntry | null {
  if (mode === "160000") return { kind: "other", what: "a submodule" };
  if (path.includes("\ufffd")) return { kind: "other", what: "not named in UTF-8" };
  if (findBlockingParent(top, path) !== null) return { kind: "other", what: "below a link or a file" };

  const stats = lstatSync(join(top, path), { throwIfNoEntry: false });
  if (stats === undefined || stats.isDirectory()) return null;
  if (mode === "120000" || stats.isSymbolicLink()) return { kind: "other", what: "a link" };
  return stats.isFile() ? { kind: "file" } : { kind: "other", what: "not a regular file or directory" };
}

/** Returns the first parent of a repository path that exists and is not a directory. A link could lead anywhere. */
function findBlockingParent(top: string, path: string): string | null {
  const parent = dirname(path);
  if (parent === ".") return null;

  const higher = findBlockingParent(top, parent);
  if (higher !== null) return higher;
  return lstatSync(join(top, parent), { throwIfNoEntry: false })?.isDirectory() === false ? parent : null;
}

/** Refuses a new referenced file if it would go through a link, or replace content that no commit has. */
export async function refuseOccupiedPath(root: string, { path, text }: FileWrite): Promise<void> {
  const top = workTreeOf(root);
  const file = join(root, path);
  const parent = findBlockingParent(top, relative(top, file));
  if (parent !== null) throw occupiedPathError(`${relative(root, join(top, parent))} is not a directory`);

  const stats = lstatSync(file, { throwIfNoEntry: false });
  if (stats === undefined) return;
  if (!stats.isFile()) throw occupiedPathError(`${path} is not a regular file`);
  if (readFileSync(file).equals(Buffer.from(text ?? ""))) return;

  const status = await gitLine(root, ...GIT_OPTIONS, "status", "--porcelain", "--ignored", "-uall", "--", path);
  if (status !== "") throw occupiedPathError(`${path} has content that is not committed`);
}

function occupiedPathError(reason: string): RefusedError {
  return new RefusedError({
    code: "edit-not-possible",
    message: `nothing was written, because ${reason}`,
    hint: "move it away, and run the command again",
  });
}

/** Puts the names of new files into the index, without which they would not be desired state. */
export async function trackFiles(root: string, paths: readonly string[]): Promise<void> {
  if (paths.length === 0) return;
  const words = ["add", "--intent-to-add", "--force", "--pathspec-from-file=-", "--pathspec-file-nul"];
  await runGitOrThrow(root, [...GIT_OPTIONS, ...words], { input: paths.join("\0") });
}
