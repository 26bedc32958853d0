import type { DesiredState } from "../../../desired/desired-state.ts";
import type { MergeHistory } from "../../../engine/releases/merge-history.ts";
import type { RoleChange } from "../../../model/observed/rollback-events.ts";
import { isPlainRevert } from "../../../plan/releases/compare-release.ts";
import { renderingOf } from "../../../plan/releases/rendering.ts";
import { carriesChange, type StateChange } from "../../../plan/stages/carried-change.ts";
import { assignmentIn, hasNode } from "../../../units/assignment-in.ts";
import type { EarlierChange } from "../../plans/overview/other-changes.ts";

/** What a promotion of one unit would bring to the nodes of a stage. */
interface Release {
  readonly unit: string;
  /** `applied` is the commit of the version that the node has, or null if it has none. */
  readonly nodes: readonly { readonly node: string; readonly applied: string | null }[];
  readonly state: DesiredState;
  /** The commit of main from which to search back. */
  readonly head: string;
  /** The changes that were rolled back. Their hold speaks of them, and reverting one again would undo its fix. */
  readonly rolledBack: readonly RoleChange[];
}

/** The commits that changed a unit since a stage last got it, newest first. */
export interface UnreleasedChanges {
  /** Those of which the release contains something. */
  readonly included: readonly EarlierChange[];
  /** Those of which nothing is left: reverted changes, and their reverts. */
  readonly undone: readonly EarlierChange[];
}

/** The nodes that have the version of one commit. */
interface Cohort {
  nodes: readonly string[];
  readonly release: StateChange;
  /** The newest commit that they have, or null if they have none. */
  readonly end: string | null;
  /** Whether the search has arrived at that commit. */
  isReached: boolean;
}

export async function findUnreleasedChanges(merges: MergeHistory, release: Release): Promise<UnreleasedChanges> {
  const { unit, head } = release;
  const cohorts = await cohortsOf(merges, release);
  const included: EarlierChange[] = [];

  const undone: EarlierChange[] = [];
  for await (const { id, firstParent } of merges.commits({ head })) {
    const lacking = await cohortsThatLack(merges, cohorts, id);
    if (lacking.length === 0) break;
    if (!(await merges.changesUnit(unit, { id, firstParent }))) continue;

    const change = {
      before: firstParent === null ? null : await merges.stateAt(firstParent),
      after: await merges.stateAt(id),
    };

    const affects = (cohort: Cohort): boolean => carries(unit, { ...cohort, release: change }, change);
    // A node that only missed a change which the rest of its stage has, for example because it was down, holds nothing back.
    if (!cohorts.some((cohort) => cohort.isReached && affects(cohort))) {
      if (await reachesAny(merges, unit, lacking, change)) included.push(await merges.changeOf(id));
      else if (lacking.some(affects)) undone.push(await merges.changeOf(id));
    }

    // A node that has no version lacks everything since the unit was assigned to it.
    for (const cohort of lacking.filter(({ end }) => end === null))
      cohort.nodes = cohort.nodes.filter((node) => change.before && assignmentIn(change.before, unit, node));
  }

  const isWaiting = ({ commit, pullRequest }: EarlierChange): boolean =>
    !release.rolledBack.some((change) => change.commit === commit || (pullRequest ?? 0) === change.pull_request);
  return { included: included.filter(isWaiting), undone: undone.filter(isWaiting) };
}

async function cohortsThatLack(merges: MergeHistory, cohorts: readonly Cohort[], commit: string): Promise<Cohort[]> {
  for (const cohort of cohorts)
    cohort.isReached ||= cohort.end !== null && (await merges.hasReached(commit, cohort.end));
  return cohorts.filter(({ isReached, nodes }) => !isReached && nodes.length > 0);
}

/** Returns whether a release contains anything of a change that is not on main yet. */
export async function includesChange(merges: MergeHistory, release: Release, change: StateChange): Promise<boolean> {
  return (await cohortsOf(merges, release)).some((cohort) => carries(release.unit, cohort, change));
}

async function reachesAny(
  merges: MergeHistory,
  unit: string,
  cohorts: readonly Cohort[],
  change: StateChange,
): Promise<boolean> {
  for (const cohort of cohorts)
    if (carries(unit, cohort, change) && !(await goesBackPast(merges, unit, cohort, change))) return true;
  return false;
}

/**
 * Returns whether a release returns to the version before the deployed one, without a change that waits. Both take away
 * the lines of the deployed version, which would otherwise count as a part of that change.
 */
async function goesBackPast(merges: MergeHistory, unit: string, cohort: Cohort, change: StateChange): Promise<boolean> {
  const {
    end,
    nodes,
    release: { before: deployed, after },
  } = cohort;

  const isOverwritten = carries(unit, { ...cohort, release: { before: after, after: change.after } }, change);
  const [origin] = end !== null && isOverwritten ? await merges.originsOf(unit, [], end) : [];
  const commit = origin === undefined ? null : (await merges.mergeOfChange(await merges.changeOf(origin))).before;
  const before = commit === null ? null : await merges.stateAt(commit);
  if (before === null || deployed === null || after === null) return false;

  const own = new Set(nodes);
  return after.nodes.every((node) => {
    const [earlier, release, later] = [before, deployed, after].map((state) => renderingOf(state, unit, node));
    return !own.has(node.name) || (earlier && release && later && isPlainRevert(later, earlier, release));
  });
}

async function cohortsOf(merges: MergeHistory, { nodes, state }: Release): Promise<readonly Cohort[]> {
  const cohorts: Cohort[] = [];
  for (const [applied, own] of Map.groupBy(nodes, (node) => node.applied))
    cohorts.push({
      nodes: own.map(({ node }) => node),
      release: { before: applied === null ? null : await merges.stateAt(applied), after: state },
      end: applied === null ? null : ((await merges.fleetCommitAt(applied))?.id ?? null),
      isReached: false,
    });
  return cohorts;
}

/** A node that joins the roster gets whatever its stage gets, so adding it is no change that needs a promotion. */
function carries(unit: string, { nodes, release }: Cohort, change: StateChange): boolean {
  const isKnown = (node: string): boolean => change.before === null || hasNode(change.before, node);
  return nodes.some((node) => isKnown(node) && carriesChange(unit, node, release, change));
}
