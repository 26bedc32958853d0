import { existsSync, readFileSync, statSync } from "node:fs";
import { dirname, join, relative, resolve, sep } from "node:path";

/**
 * Finds the `.git` directory for `root`, or returns null outside a repository. It searches the disk because git exits
 * with 128 both outside a repository and on any other error.
 */
export function gitDirectoryOf(root: string): string | null {
  const git = join(root, ".git");
  if (existsSync(join(git, "HEAD"))) return git;
  // In a linked worktree, `.git` is a file that points to the real directory.
  if (statSync(git, { throwIfNoEntry: false })?.isFile())
    return resolve(root, /^gitdir: (.+)$/m.exec(readFileSync(git, "utf8"))?.[1] ?? "");
  return dirname(root) === root ? null : gitDirectoryOf(dirname(root));
}

/** Returns the root of the working tree that contains `directory`, or `directory` itself outside git. */
export function workTreeOf(directory: string): string {
  for (let root = resolve(directory); ; root = dirname(root)) {
    if (existsSync(join(root, ".git"))) return root;
    if (dirname(root) === root) return resolve(directory);
  }
}

/**
 * Returns the path of `directory` within its repository with a trailing slash, such as `infra/`. It is empty at the
 * root.
 */
export function repositoryPrefixOf(directory: string): string {
  const path = relative(workTreeOf(directory), directory).split(sep).join("/");
  return path === "" ? "" : `${path}/`;
}
