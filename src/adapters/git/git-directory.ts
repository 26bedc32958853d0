import { existsSync, readFileSync, statSync } from "node:fs";
import { dirname, join, relative, resolve, sep } from "node:path";

/**
 * git's own folder around `root`, where no status shows a file; of a linked work tree its own. null: there is none. Asked of the disk, because
 * git's answer to it is the same as to any trouble: 128 and a sentence.
 */
export function gitDirectoryOf(root: string): string | null {
  const git = join(root, ".git");
  if (existsSync(join(git, "HEAD"))) return git;
  // Of a linked work tree `.git` is a file that names its folder.
  if (statSync(git, { throwIfNoEntry: false })?.isFile())
    return resolve(root, /^gitdir: (.+)$/m.exec(readFileSync(git, "utf8"))?.[1] ?? "");
  return dirname(root) === root ? null : gitDirectoryOf(dirname(root));
}

/** The root of the working tree around `folder`, or `folder` itself outside git. */
export function workTreeOf(directory: string): string {
  for (let root = resolve(directory); ; root = dirname(root)) {
    if (existsSync(join(root, ".git"))) return root;
    if (dirname(root) === root) return resolve(directory);
  }
}

/** The path from the repository's root to `folder` with a trailing slash, such as `infra/`. Empty at the root. */
export function prefixOf(directory: string): string {
  const path = relative(workTreeOf(directory), directory).split(sep).join("/");
  return path === "" ? "" : `${path}/`;
}
