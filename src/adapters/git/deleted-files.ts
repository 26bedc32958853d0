import { tryGit } from "./git-process.ts";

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
