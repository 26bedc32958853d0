import { existsSync, readFileSync, statSync } from "node:fs";
import { join, resolve } from "node:path";
import { keepsExecutableBit } from "../../model/desired-paths.ts";
import { gitDirectoryOf } from "../git/git-directory.ts";
import { runGitSync } from "../git/start-git.ts";

const OWNER_EXECUTES = 0o100;

/** Returns a predicate for whether git would store a role's file as executable. git runs only if it may disagree with the disk. */
export function executableInGit(root: string): (path: string) => boolean {
  let staged: ReadonlySet<string> | null | undefined;
  let mayIgnoreModes: boolean | undefined;
  return (path) => {
    if (!keepsExecutableBit(path)) return false;
    const mode = statSync(join(root, path), { throwIfNoEntry: false })?.mode ?? 0;
    const isOnDisk = (mode & OWNER_EXECUTES) !== 0;
    mayIgnoreModes ??= !statesFileMode(root);
    if (!isOnDisk && !mayIgnoreModes) return false;

    if (staged === undefined) staged = stagedExecutables(root);
    return staged?.has(path) ?? isOnDisk;
  };
}

/** `git init` and `git clone` write this setting, so most repositories need no process to tell that modes on disk count. */
function statesFileMode(root: string): boolean {
  const directory = gitDirectoryOf(root);
  if (directory === null) return true;

  const read = (path: string): string => (existsSync(path) ? readFileSync(path, "utf8") : "");
  const config = read(resolve(directory, read(join(directory, "commondir")).trim(), "config"));
  return /^\s*filemode = true$/im.test(config);
}

/** With `core.fileMode=false`, git takes modes from its index. Elsewhere this returns null. */
function stagedExecutables(root: string): ReadonlySet<string> | null {
  const git = (...words: string[]): string =>
    runGitSync(root, ["-c", "core.fsmonitor=false", ...words]).out.toString("utf8");
  if (git("config", "--type=bool", "core.fileMode").trim() !== "false") return null;
  const rows = git("ls-files", "-z", "--stage", "--", ":/").split("\0");
  return new Set(rows.flatMap((row) => /^100755 [^\t]*\t(.*)$/s.exec(row)?.[1] ?? []));
}
