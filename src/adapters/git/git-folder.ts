import { existsSync, readFileSync, statSync } from "node:fs";
import { dirname, join, relative, resolve, sep } from "node:path";

/**
 * git's own folder around `root`, where no status shows a file; of a linked work tree its own. null: there is none. Asked of the disk, because
 * git's answer to it is the same as to any trouble: 128 and a sentence.
 */
export function gitFolderOf(root: string): string | null {
  const git = join(root, ".git");
  if (existsSync(join(git, "HEAD"))) return git;
  // Of a linked work tree `.git` is a file that names its folder.
  if (statSync(git, { throwIfNoEntry: false })?.isFile())
    return resolve(root, /^gitdir: (.+)$/m.exec(readFileSync(git, "utf8"))?.[1] ?? "");
  return dirname(root) === root ? null : gitFolderOf(dirname(root));
}

/** The root of the working tree around `folder`, or `folder` itself outside git. */
export function workTreeOf(folder: string): string {
  for (let root = resolve(folder); ; root = dirname(root)) {
    if (existsSync(join(root, ".git"))) return root;
    if (dirname(root) === root) return resolve(folder);
  }
}

/** The path from the repository's root to `folder` with a trailing slash, such as `infra/`. Empty at the root. */
export function prefixOf(folder: string): string {
  const path = relative(workTreeOf(folder), folder).split(sep).join("/");
  return path === "" ? "" : `${path}/`;
}
