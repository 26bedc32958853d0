import { type Dirent, existsSync, readFileSync } from "node:fs";
import { readdir, readlink } from "node:fs/promises";
import { basename, join } from "node:path";
import { DESIRED_DIRECTORIES } from "../../model/desired-paths.ts";
import type { FileContent } from "../../model/file-content.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import { gitDirectoryOf } from "../git/git-directory.ts";
import { runGitOrThrow, tryGit } from "../git/git-process.ts";
import { isStagingFile } from "./atomic-write.ts";
import { type DesiredEntry, resolveEntries } from "./desired-entries.ts";
import { executableInGit } from "./executable-files.ts";
import { LazyFile } from "./lazy-file.ts";
import { lineEndConversion } from "./line-endings.ts";

export interface WorkingTree extends DesiredFiles {
  /** Returns the file's content if it is already cached in memory. Later changes on disk do not affect it. */
  known(path: string): FileContent | undefined;
}

/**
 * Lists the desired-state files of a working tree as `git add -A` would store them. Files are read and hashed lazily.
 */
export async function workingTreeFiles(root: string): Promise<WorkingTree> {
  const entries = new Map<string, DesiredEntry>();
  for (const directory of DESIRED_DIRECTORIES) await list(root, directory, entries);
  for (const path of await ignoredPaths(root)) entries.delete(path);
  for (const [path, filter] of await filteredPaths(root, [...entries.keys()])) {
    entries.set(path, { kind: "other", what: `not in git as it is here: its filter is ${filter} (.gitattributes)` });
  }
  const { files, refused, storedAs } = resolveEntries(entries);
  const isConverted = lineEndConversion(root);
  const isExecutable = executableInGit(root);
  const contents = new Map<string, LazyFile>();
  return {
    origin: root,
    paths: [...files.keys()],
    refused,
    storedAs,
    read(path) {
      const file = files.get(path);
      if (file === undefined) return undefined;
      const known = contents.get(file);
      if (known !== undefined) return known;
      const content = new LazyFile(
        `${root}/${file}`,
        () => isConverted(file),
        () => isExecutable(file),
      );
      contents.set(file, content);
      return content;
    },
    known(path) {
      const content = contents.get(files.get(path) ?? "");
      return content?.isKept ? content : undefined;
    },
  };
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
 * Returns the paths that git stores through a filter such as Git LFS or git-crypt, each with the filter's name. Nodes
 * would receive different content from what the author sees.
 */
async function filteredPaths(root: string, paths: readonly string[]): Promise<readonly (readonly [string, string])[]> {
  if (!hasFilters(root, paths)) return [];
  const input = paths.map((path) => `${path}\0`).join("");
  const answer = await runGitOrThrow(root, ["check-attr", "-z", "--stdin", "filter"], { input });
  // The output has three NUL-terminated fields for each file: the path, `filter` and the attribute's value.
  const words = answer.toString().split("\0");
  return paths.flatMap((path, index) => {
    const value = words[3 * index + 2] ?? "unspecified";
    return value === "unspecified" || value === "unset" ? [] : [[path, value] as const];
  });
}

/** Returns true if any git attributes file that applies to `paths` mentions a filter. */
function hasFilters(root: string, paths: readonly string[]): boolean {
  const own = paths.filter((path) => path.endsWith(".gitattributes") && basename(path) === ".gitattributes");
  return [".gitattributes", ".git/info/attributes", ...own].some((path) => namesFilter(join(root, path)));
}

function namesFilter(file: string): boolean {
  return existsSync(file) && /\bfilter\b/.test(readFileSync(file, "utf8"));
}
