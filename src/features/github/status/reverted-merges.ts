import { changedPaths } from "../../../desired/generation-fence.ts";
import type { Merge, MergeHistory } from "../../../engine/releases/merge-history.ts";
import { isRevert, revertsLines } from "../../../plan/releases/compare-release.ts";
import { renderingOf } from "../../../plan/releases/rendering.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import type { Repository } from "../../../ports/repository.ts";

/** How many earlier changes of the same files are compared. A revert of an older one leaves its status as it is. */
const MAX_COMPARED = 20;

/** Returns the pull requests of which a merge takes the last part out of main, whatever it calls itself. */
export async function findRevertedPullRequests(
  merges: MergeHistory,
  repository: Pick<Repository, "at">,
  revert: Merge,
): Promise<readonly number[]> {
  const own = await readLineChanges(repository, revert);
  const found = new Set<number>();
  if (revert.before === null || own.paths.length === 0) return [];

  let count = 0;
  for await (const { id, firstParent } of merges.commits({ head: revert.before, paths: own.paths })) {
    if (count++ === MAX_COMPARED) break;

    // Loading a commit is expensive, so its lines are compared first.
    const { added, removed } = await readLineChanges(repository, { before: firstParent, after: id });
    const [lines, undoing] = removed.size > 0 ? [removed, own.added] : [added, own.removed];
    if (![...lines].some((line) => undoing.has(line))) continue;

    const change = await merges.changeOf(id);
    if (change.pullRequest === null) continue;

    const merge = await merges.mergeOfChange(change);
    if ((await isUndoneIn(merges, merge, revert.after)) && !(await isUndoneIn(merges, merge, revert.before)))
      found.add(change.pullRequest);
  }
  return [...found];
}

/** Returns the lines that a merge adds and removes, each with its path. The counters change in every merge, and are left out. */
async function readLineChanges(
  repository: Pick<Repository, "at">,
  merge: Merge,
): Promise<Record<"added" | "removed", ReadonlySet<string>> & { readonly paths: readonly string[] }> {
  const before = merge.before && (await repository.at(merge.before));
  const after = await repository.at(merge.after);
  if (!before || !after) return { added: new Set(), removed: new Set(), paths: [] };

  const paths = changedPaths(before, after);
  const linesIn = (files: DesiredFiles): ReadonlySet<string> =>
    new Set(
      paths.flatMap((path) =>
        new TextDecoder()
          .decode(files.read(path)?.bytes())
          .split("\n")
          .flatMap((line) => (/^(version|generation):/.test(line) ? [] : `${path} ${line}`)),
      ),
    );
  const old = linesIn(before);

  const now = linesIn(after);
  const without = (all: ReadonlySet<string>, others: ReadonlySet<string>) =>
    new Set([...all].filter((line) => !others.has(line)));
  const added = without(now, old);
  const removed = without(old, now);
  const lines = [...added, ...removed];
  return { added, removed, paths: paths.filter((path) => lines.some((line) => line.startsWith(`${path} `))) };
}

async function isUndoneIn(merges: MergeHistory, merge: Merge, commit: string | null): Promise<boolean> {
  const commits = [merge.before, merge.after, commit];
  const [before, after, later] = await Promise.all(
    commits.map((commit) => (commit === null ? null : merges.stateAt(commit))),
  );
  if (!before || !after || !later) return false;

  return (await merges.unitsOf(merge)).every((unit) =>
    later.nodes.every((node) => {
      const [earlier, release, now] = [before, after, later].map((state) => renderingOf(state, unit, node));
      if (earlier?.key === release?.key) return true;
      if (!earlier || !release || !now) return now?.key === earlier?.key;
      return isRevert(now, earlier, release) || revertsLines(now, earlier, release);
    }),
  );
}
