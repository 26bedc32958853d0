import type { FileContent } from "../../model/file-content.ts";
import { byteContent } from "../../model/text-content.ts";
import { tryGit } from "./git-process.ts";
import { runGitSync } from "./start-git.ts";

/** Maps each file below the directories that the history of `head` has deleted to the last commit that had it. */
export async function listDeletedFiles(
  root: string,
  head: string,
  directories: readonly string[],
): Promise<ReadonlyMap<string, string>> {
  const selection = ["--first-parent", "-m", "--no-renames", "--no-follow", "--diff-filter=D", "--reverse"];
  const format = ["--no-show-signature", "--format=%x01%P", "--name-only", "--relative", "-z"];
  const log = await tryGit(root, "--literal-pathspecs", "log", ...selection, ...format, head, "--", ...directories);

  const deleted = new Map<string, string>();
  for (const entry of log?.split("\u0001") ?? []) {
    const [parents = "", ...paths] = entry.split(/\0\n?/).filter(Boolean);
    const [firstParent = ""] = parents.split(" ");
    for (const path of paths) deleted.set(path, firstParent);
  }
  return deleted;
}

/** Reads the file at one of these paths in a commit, or else just before the first-parent commit that last deleted it. */
export function readLastVersion(root: string, commit: string, paths: readonly string[]): FileContent | undefined {
  const readAt = (ref: string): FileContent | undefined => {
    const shown = paths.map((path) => runGitSync(root, ["cat-file", "blob", `${ref}:./${path}`]));
    const found = shown.find(({ code }) => code === 0);
    return found && byteContent(found.out);
  };

  const present = readAt(commit);
  if (present !== undefined) return present;

  const selection = ["--first-parent", "-m", "--no-renames", "--no-follow", "--diff-filter=D", "--max-count=1"];
  const format = ["--no-show-signature", "--no-patch", "--format=%P"];
  const { out } = runGitSync(root, ["--literal-pathspecs", "log", ...selection, ...format, commit, "--", ...paths]);
  const [parent = ""] = out.toString("utf8").trim().split(" ");
  return parent === "" ? undefined : readAt(parent);
}
