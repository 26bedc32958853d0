import { resolve } from "node:path";
import type { CommitLog, LoggedCommit } from "../../ports/commit-log.ts";
import { commitCache } from "./commit-cache.ts";
import { readCommitChanges } from "./commit-changes.ts";
import { gitDirectoryOf } from "./git-directory.ts";
import { parentsOf, resolveCommit } from "./git-objects.ts";
import { gitLine, tryGit } from "./git-process.ts";
import { deepenOnce } from "./git-remote.ts";
import { mainBranchOf } from "./git-repository.ts";

/** Plans also ask about earlier commits, which one longer list answers. */
const LISTED_AT_ONCE = 3000;

/** Reads first-parent history. Replacement objects are ignored, because other clones do not have them. */
export function gitCommitLog(directory: string): CommitLog {
  const root = resolve(directory);
  const deepen = deepenOnce(root);
  const bases = new Map<string, string>();
  /** The first parents that have been listed. Those of a commit never change. */
  const parents = new Map<string, string | null>();

  async function firstParents(head: string, max: number): Promise<readonly LoggedCommit[]> {
    const known = followParents(head, max, parents);
    if (known.length === max || known.at(-1)?.parent === null) return known;

    const listed = await listFirstParents(root, head, Math.max(max, LISTED_AT_ONCE));
    for (const { id, parent } of listed) parents.set(id, parent);
    return listed.slice(0, max);
  }

  async function findBase(commit: string, main: string): Promise<string> {
    const isOnMain = followParents(main, Number.POSITIVE_INFINITY, parents).some(({ id }) => id === commit);
    if (isOnMain) return commit;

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
    firstParents,
    changes: (commits, needsContent) => readCommitChanges(root, commits, needsContent),
    deepen,
    cache: commitCache(root, "counters-3"),
  };
}

function followParents(head: string, max: number, parents: ReadonlyMap<string, string | null>): LoggedCommit[] {
  const commits: LoggedCommit[] = [];
  for (let id: string | null = head; id !== null && commits.length < max;) {
    const parent = parents.get(id);
    if (parent === undefined) break;
    commits.push({ id, parent });
    id = parent;
  }
  return commits;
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
