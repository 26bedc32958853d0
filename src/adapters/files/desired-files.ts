import { type Dirent, existsSync, readFileSync } from "node:fs";
import { readdir, readlink } from "node:fs/promises";
import { basename, join } from "node:path";
import { cached, once } from "../../kit/cached.ts";
import { DESIRED_DIRECTORIES, readAllReferences, referencedPaths } from "../../model/desired-paths.ts";
import type { FileContent } from "../../model/file-content.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import { readLastVersion } from "../git/deleted-files.ts";
import { gitDirectoryOf, repositoryPrefixOf, workTreeOf } from "../git/git-directory.ts";
import { runGitOrThrow, tryGit } from "../git/git-process.ts";
import { findFilesNamed, listTrackedFiles, toPathspec } from "../git/referenced-paths.ts";
import { createCommandMap } from "../system/command-state.ts";
import { isStagingFile } from "./atomic-write.ts";
import { type DesiredEntry, resolveEntries, withReferencedEntries } from "./desired-entries.ts";
import { executableInGit } from "./executable-files.ts";
import { findIgnoreRule } from "./ignored-writes.ts";
import { LazyFile } from "./lazy-file.ts";
import { lineEndConversion } from "./line-endings.ts";
import { listTrackedEntries } from "./referenced-files.ts";

export interface WorkingTree extends DesiredFiles {
  /** Returns the file's content if it is small or already cached in memory. Later changes on disk do not affect it. */
  known(path: string): FileContent | undefined;
}

/**
 * Lists the desired-state files of a working tree as `git add -A` would store them, except that a referenced file must
 * be tracked already. Files are read and hashed lazily.
 */
export async function workingTreeFiles(root: string, converter?: DesiredFiles["converter"]): Promise<WorkingTree> {
  const entries = new Map<string, DesiredEntry>();
  for (const directory of DESIRED_DIRECTORIES) await list(root, directory, entries);
  for (const path of await ignoredPaths(root)) entries.delete(path);
  if (hasFilters(root, [...entries.keys()])) await markFilteredEntries(root, entries);
  const own = resolveEntries(entries);

  const isExecutable = executableInGit(root);
  const contents = new Map<string, LazyFile>();
  const open = (file: string, isConverted: (path: string) => boolean): LazyFile =>
    cached(contents, file, () =>
      reuseEarlierFile(
        new LazyFile(
          join(root, file),
          () => isConverted(file),
          () => isExecutable(file),
        ),
      ),
    );
  const isOwnConverted = lineEndConversion(root, ["--others", "--", ...DESIRED_DIRECTORIES]);

  const prefix = repositoryPrefixOf(root);
  const references = readAllReferences(own.files.keys(), (path) => open(own.files.get(path) ?? path, isOwnConverted));
  const roots = referencedPaths(references);
  const referenced = await listTrackedEntries(root, roots);
  if (referenced.size > 0) await markFilteredEntries(workTreeOf(root), referenced);
  const { files, refused, storedAs } = withReferencedEntries(own, references, referenced, prefix);
  const isReferencedConverted = lineEndConversion(root, ["--", ...roots.map(toPathspec)]);

  const read = (path: string): LazyFile | undefined => {
    const file = files.get(path);
    return file === undefined ? undefined : open(file, entries.has(file) ? isOwnConverted : isReferencedConverted);
  };

  return {
    origin: root,
    converter,
    paths: [...files.keys()],
    refused,
    storedAs,
    repository: {
      prefix,
      listTracked: once(() => (gitDirectoryOf(root) === null ? [] : listTrackedFiles(root))),
      readLastVersion: (paths) => readLastVersion(root, "HEAD", paths),
      findNamed: (names) => (gitDirectoryOf(root) === null ? [] : findFilesNamed(root, names)),
      findIgnoreRule: (path) => findIgnoreRule(root, path),
    },
    read,
    known(path) {
      const content = read(path);
      return content?.keepIfSmall() ? content : undefined;
    },
  };
}

const openedFiles = createCommandMap<LazyFile>();

/** What was parsed and rendered is cached by its content object, so an unchanged file keeps its object in the next listing. */
function reuseEarlierFile(file: LazyFile): LazyFile {
  const earlier = openedFiles.get(file.path);
  const isComparable = earlier?.isKept === true && file.keepIfSmall();
  if (isComparable && earlier.sha256 === file.sha256 && earlier.isExecutable === file.isExecutable) return earlier;

  openedFiles.set(file.path, file);
  return file;
}

/** Reads the regular files that git tracks in a directory of the repository, by their repository paths. */
export async function readTrackedFiles(root: string, directory: string): Promise<ReadonlyMap<string, FileContent>> {
  const top = workTreeOf(root);
  const entries = await listTrackedEntries(root, [directory || "."]);
  if (entries.size > 0) await markFilteredEntries(top, entries);

  const isConverted = lineEndConversion(top, ["--", toPathspec(directory)]);
  const isExecutable = executableInGit(top);
  const paths = [...entries].filter(([, { kind }]) => kind === "file").map(([path]) => path);
  return new Map(
    paths.map((path) => [
      path,
      new LazyFile(
        join(top, path),
        () => isConverted(path),
        () => isExecutable(path),
      ),
    ]),
  );
}

async function ignoredPaths(root: string): Promise<readonly string[]> {
  if (gitDirectoryOf(root) === null || !existsSync(root)) return [];

  const listed = await tryGit(
    root,
    "-c",
    "core.fsmonitor=false",
    "ls-files",
    "-z",
    "--others",
    "--ignored",
    "--exclude-standard",
    "--",
    ...DESIRED_DIRECTORIES,
  );
  const paths = (listed ?? "").split("\0").map((path) => path.replace(/\/$/, ""));
  // If git ignores the whole fleet, as in a scratch directory, the surrounding repository's ignore rules do not apply.
  return paths.some((path) => /^roster\/fleet\.ya?ml$/.test(path)) ? [] : paths;
}

const FILE: DesiredEntry = { kind: "file" };

async function list(root: string, directory: string, entries: Map<string, DesiredEntry>): Promise<void> {
  const inside = await children(join(root, directory));
  if (inside.some(({ name }) => name === ".git")) {
    entries.set(directory, { kind: "other", what: "a submodule" });
    return;
  }

  for (const child of inside) {
    const path = `${directory}/${child.name}`;
    if (child.isDirectory()) await list(root, path, entries);
    else if (!isStagingFile(child.name))
      entries.set(path, child.isFile() ? FILE : await entryOf(`${root}/${path}`, child));
  }
}

async function children(directory: string): Promise<Dirent[]> {
  try {
    return await readdir(directory, { withFileTypes: true });
  } catch (error) {
    if (["ENOENT", "ENOTDIR"].includes((error as NodeJS.ErrnoException).code ?? "")) return [];
    throw error;
  }
}

async function entryOf(path: string, child: Dirent): Promise<DesiredEntry> {
  if (child.isSymbolicLink()) return { kind: "link", target: await readlink(path) };
  return { kind: "other", what: "not a regular file or directory" };
}

/**
 * Refuses the entries that git stores through a filter such as Git LFS or git-crypt. Nodes
 * would receive different content from what the author sees.
 */
async function markFilteredEntries(root: string, entries: Map<string, DesiredEntry>): Promise<void> {
  const paths = [...entries.keys()];
  const input = paths.map((path) => `${path}\0`).join("");
  const answer = await runGitOrThrow(root, ["check-attr", "-z", "--stdin", "filter"], { input });

  // The output has three NUL-terminated fields for each file: the path, `filter` and the attribute's value.
  const words = answer.toString().split("\0");
  for (const [index, path] of paths.entries()) {
    const filter = words[3 * index + 2] ?? "unspecified";
    if (filter === "unspecified" || filter === "unset") continue;
    entries.set(path, { kind: "other", what: `not in git as it is here: its filter is ${filter} (.gitattributes)` });
  }
}

/** Returns true if any git attributes file that applies to `paths` mentions a filter. */
function hasFilters(root: string, paths: readonly string[]): boolean {
  const own = paths.filter((path) => path.endsWith(".gitattributes") && basename(path) === ".gitattributes");
  return [".gitattributes", ".git/info/attributes", ...own].some((path) => namesFilter(join(root, path)));
}

function namesFilter(file: string): boolean {
  return existsSync(file) && /\bfilter\b/.test(readFileSync(file, "utf8"));
}
