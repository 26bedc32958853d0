import { statSync } from "node:fs";
import { join } from "node:path";
import { keepsExecutableBit } from "../../model/desired-paths.ts";
import { runGitSync } from "../git/start-git.ts";

const OWNER_EXECUTES = 0o100;

/** Returns a predicate for whether git would store a role's file as executable. git runs only if a file is executable. */
export function executableInGit(root: string): (path: string) => boolean {
  let staged: ReadonlySet<string> | null | undefined;
  return (path) => {
    if (!keepsExecutableBit(path)) return false;
    const mode = statSync(join(root, path), { throwIfNoEntry: false })?.mode ?? 0;
    if ((mode & OWNER_EXECUTES) === 0) return false;
    if (staged === undefined) staged = stagedExecutables(root);
    return staged?.has(path) ?? true;
  };
}

/** On file systems that show every file as executable, git takes modes from its index. Elsewhere this returns null. */
function stagedExecutables(root: string): ReadonlySet<string> | null {
  const git = (...words: string[]): string =>
    runGitSync(root, ["-c", "core.fsmonitor=false", ...words]).out.toString("utf8");
  if (git("config", "--type=bool", "core.fileMode").trim() !== "false") return null;
  const rows = git("ls-files", "-z", "--stage", "--", ":/").split("\0");
  return new Set(rows.flatMap((row) => /^100755 [^\t]*\t(.*)$/s.exec(row)?.[1] ?? []));
}
