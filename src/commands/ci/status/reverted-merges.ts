import { carriesChange } from "../../../plan/stages/carried-change.ts";
import type { Merge, MergeHistory } from "./merge-history.ts";

/** Each searched commit has to be loaded, and a revert rarely reaches further back. */
const MAX_SEARCHED = 20;

/**
 * Returns the pull requests of which a merge takes the last part out of main. Only a merge that calls itself a revert is
 * examined, because an ordinary edit can also replace every line that an earlier one added.
 */
export async function findRevertedPullRequests(merges: MergeHistory, revert: Merge): Promise<readonly number[]> {
  const pull = await merges.pullRequestOf(revert.after);
  if (pull === null || revert.before === null || !/\brevert/i.test(`${pull.title} ${pull.headBranch}`)) return [];
  const units = await merges.unitsOf(revert);
  const found = new Set<number>();
  let count = 0;
  for await (const { id, firstParent } of merges.commits(revert.before)) {
    if (count++ === MAX_SEARCHED) break;
    if (!(await merges.unitsOf({ before: firstParent, after: id })).some((unit) => units.includes(unit))) continue;
    const change = await merges.changeOf(id);
    if (change.pullRequest === null) continue;
    const merge = await merges.mergeOfChange(change);
    if (!(await isContainedIn(merges, merge, revert.after)) && (await isContainedIn(merges, merge, revert.before)))
      found.add(change.pullRequest);
  }
  return [...found];
}

async function isContainedIn(merges: MergeHistory, merge: Merge, commit: string): Promise<boolean> {
  const before = merge.before === null ? null : await merges.stateAt(merge.before);
  const [after, later] = [await merges.stateAt(merge.after), await merges.stateAt(commit)];
  if (later === null) return true;
  return (await merges.unitsOf(merge)).some((unit) =>
    later.nodes.some(({ name }) => carriesChange(unit, name, { before, after: later }, { before, after })),
  );
}
