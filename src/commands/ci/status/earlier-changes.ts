import type { DesiredState } from "../../../desired/desired-state.ts";
import { cached } from "../../../kit/cached.ts";
import { groupBy } from "../../../kit/group-by.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import type { UnitPlan, UnitStage } from "../../../plan/fleet/fleet-plan.ts";
import { appliedProof, assignmentIn, carriesChange, stagesWaitingAt } from "../../../plan/stages/carried-change.ts";
import { firstClosedStage } from "../../../plan/waves/plan-stages.ts";
import type { CarriedChange, EarlierChange } from "../../../render/plan/overview/other-changes.ts";
import type { MergeHistory } from "./merge-history.ts";

/** What a promotion of one unit would bring to the nodes of a stage. */
interface Release {
  readonly unit: string;
  /** `applied` is the commit of the version that the node has, or null if it has none. */
  readonly nodes: readonly { readonly node: string; readonly applied: string | null }[];
  readonly state: DesiredState;
  /** The newest commit of main that is not part of the promoted change. */
  readonly before: string;
}

/** Returns the commits that a release includes besides the promoted change, newest first. Reverted ones are left out. */
export async function findIncludedChanges(merges: MergeHistory, release: Release): Promise<readonly EarlierChange[]> {
  const commits = new Set<string>();
  for (const [applied, nodes] of groupBy(release.nodes, (one) => one.applied))
    for await (const commit of includedCommits(merges, { ...release, nodes }, applied)) commits.add(commit);
  const changes: EarlierChange[] = [];
  for (const commit of commits)
    changes.push({ commit, pullRequest: (await merges.pullRequestOf(commit))?.number ?? null });
  return changes;
}

/** Searches main back to the commit `applied`, whose version all of the release's nodes have. */
async function* includedCommits(
  merges: MergeHistory,
  { unit, nodes, state, before }: Release,
  applied: string | null,
): AsyncGenerator<string> {
  const stateAt = async (commit: string | null) => (commit === null ? null : merges.stateAt(commit));
  const release = { before: await stateAt(applied), after: state };
  const end = applied === null ? null : (await merges.fleetCommitAt(applied))?.id;
  let lacking = nodes.map(({ node }) => node);
  for await (const { id, firstParent } of merges.commits(before)) {
    if (id === end || lacking.length === 0) return;
    if (!(await merges.unitsOf({ before: firstParent, after: id })).includes(unit)) continue;
    const change = { before: await stateAt(firstParent), after: await stateAt(id) };
    if (lacking.some((node) => carriesChange(unit, node, release, change))) yield id;
    // A node that has no version lacks everything since the unit was assigned to it.
    if (applied === null) lacking = lacking.filter((node) => change.before && assignmentIn(change.before, unit, node));
  }
}

/** Finds the earlier changes that promoting the newest merge of each unit would release too. */
export async function findCarriedChanges(
  merges: MergeHistory,
  plans: readonly UnitPlan[],
  { state, observedState }: { readonly state: DesiredState; readonly observedState: ObservedState },
  now: Date,
): Promise<readonly CarriedChange[]> {
  const carried: CarriedChange[] = [];
  const stagesAt = new Map<string, ReadonlyMap<string, UnitStage>>();
  for (const { unit, stages } of plans) {
    const stage = firstClosedStage(stages);
    const newest = stage === undefined ? undefined : (await merges.replacements([unit.id])).get(unit.id);
    if (stage === undefined || newest === undefined) continue;
    const merge = newest.pullRequest === null ? null : await merges.mergeOf(newest.pullRequest);
    const before = merge === null ? ((await merges.fleetCommitAt(newest.commit))?.firstParent ?? null) : merge.before;
    if (before === null) continue;
    const earlier = await merges.stateAt(before);
    // A node that only missed an approved change, for example because it was down, holds nothing back.
    const waiting =
      earlier && cached(stagesAt, before, () => stagesWaitingAt(earlier, observedState, now)).get(unit.id);
    const nodes = (waiting?.nodes ?? [])
      .filter((node) => stage.nodes.includes(node))
      .map((node) => ({ node, applied: appliedProof(observedState, unit.id, node)?.commit ?? null }));
    const changes = await findIncludedChanges(merges, { unit: unit.id, nodes, state, before });
    if (changes.length > 0) carried.push({ unit: unit.id, stage: stage.name, changes });
  }
  return carried;
}
