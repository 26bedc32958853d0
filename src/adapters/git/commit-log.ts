import { resolve } from "node:path";
import type { CommitLog, LoggedCommit } from "../../ports/commit-log.ts";
import { commitCache } from "./commit-cache.ts";
import { readCommitChanges } from "./commit-changes.ts";
import { gitDirectoryOf } from "./git-directory.ts";
import { parentsOf, resolveCommit } from "./git-objects.ts";
import { gitLine, tryGit } from "./git-process.ts";
import { deepenOnce } from "./git-remote.ts";
import { mainBranchOf } from "./git-repository.ts";

/** Reads first-parent history. Replacement objects are ignored, because other clones do not have them. */
export function gitCommitLog(directory: string): CommitLog {
  const root = resolve(directory);
  const deepen = deepenOnce(root);
  const bases = new Map<string, string>();

  async function findBase(commit: string, main: string): Promise<string> {
    const mergeBase = () => tryGit(root, "--no-replace-objects", "merge-base", commit, main);
    // A shallow clone may lack the commit that both lines share.
    return (await mergeBase()) ?? ((await deepen(main)) ? await mergeBase() : undefined) ?? commit;
  }

  return {
    async locate(ref) {
      const commit = gitDirectoryOf(root) === null ? undefined : await resolveCommit(root, ref);
      if (commit === undefined) return undefined;
      const main = (await mainBranchOf(root))?.commit ?? commit;
      const base = main === commit ? commit : (bases.get(commit + main) ?? (await findBase(commit, main)));
      bases.set(commit + main, base);
      return { commit, base };
    },
    firstParents: (head, max) => listFirstParents(root, head, max),
    changes: (commits, needsContent) => readCommitChanges(root, commits, needsContent),
    deepen,
    cache: commitCache(root, "counters-3"),
  };
}

async function listFirstParents(root: string, head: string, max: number): Promise<readonly LoggedCommit[]> {
  const options = ["--first-parent", "--parents", `--max-count=${max}`];
  const lines = (await gitLine(root, "--no-replace-objects", "rev-list", ...options, head, "--")).split("\n");
  const commits = lines.map((line): LoggedCommit => {
    const [id = "", parent = null] = line.split(" ");
    return { id, parent };
  });
  const last = commits.at(-1);

  // git presents the oldest commit of a shallow clone as a root, although the commit itself names a parent.
  const isCut = last?.parent === null && (await parentsOf(root, last.id)).length > 0;
  return isCut ? commits.slice(0, -1) : commits;
}
