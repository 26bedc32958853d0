import type { RoleChange } from "../../model/observed/rollback-events.ts";
import type { RevertTrial } from "../../plan/record/return-advice.ts";
import { containsRelease } from "../../plan/releases/compare-release.ts";
import { renderingOf } from "../../plan/releases/rendering.ts";
import { type EarlierCommits, TODAY } from "../deployed/earlier-commits.ts";
import type { FleetHistory } from "./fleet-history.ts";
import { declareAlike, type Release, releaseBefore, type StageReleases } from "./list-releases.ts";

/** The commits of main, and their pull requests. */
export interface MainCommits {
  readonly head: string;
  /** Yields the commits that can have changed a role, from `head` back to the one after `until`. */
  changes(
    unit: string,
    head: string,
    until?: string,
  ): AsyncIterable<{ readonly id: string; readonly firstParent: string | null }>;
  /** Returns the full id of a commit of main, or null if there is no such commit. */
  resolve(name: string): Promise<string | null>;
  pullRequestOf(commit: string): Promise<number | null>;
  /** Returns the title of a commit's pull request, or else its subject. */
  titleOf(commit: string): Promise<string>;
  /** Prepares the revert of a commit on main, and writes nothing. */
  tryRevert(commit: string): Promise<RevertTrial>;
}

export interface MergedFleet extends FleetHistory {
  readonly main: MainCommits;
}

/** Returns the commits that made a release differ from the one before it in its stage, oldest first. */
export async function changesOf(
  unit: string,
  stage: StageReleases,
  release: Release,
  { commits, main }: MergedFleet,
): Promise<readonly RoleChange[]> {
  const before = await predecessorOf(unit, stage, release, commits);
  const isAlike = (one: string, other: string) => declareAlike(unit, stage.nodes, [one, other], commits);

  const found: string[] = [];
  for await (const { id, firstParent } of main.changes(unit, release.commit, before?.commit)) {
    if (firstParent !== null && (await isAlike(id, firstParent))) continue;
    found.unshift(id);
    if (firstParent === null || before === undefined || (await isAlike(firstParent, before.commit))) break;
  }

  const changes: RoleChange[] = [];
  for (const commit of found.length === 0 ? [release.commit] : found)
    changes.push({ commit, pull_request: await main.pullRequestOf(commit) });
  return changes;
}

/** A rolled-back release is passed over if a later one has brought its change to the stage again. */
async function predecessorOf(
  unit: string,
  stage: StageReleases,
  release: Release,
  commits: EarlierCommits,
): Promise<Release | undefined> {
  for (const entry of stage.releases.slice(stage.releases.indexOf(release) + 1)) {
    const hasOtherRollback = entry.rolledBackBy !== undefined && entry.rolledBackBy !== release.rolledBackBy;
    const base = hasOtherRollback ? releaseBefore(stage, entry) : undefined;
    if (base === undefined) return entry;
    // The stage has verified its revert since.
    if (entry.generation < base.latest.generation && base.latest.generation < release.generation) return base;

    const states = await Promise.all([release, base, entry].map(({ commit }) => commits.load(commit, unit, TODAY)));
    const isContained = stage.nodes.some((node) => {
      const [later, earlier, own] = states.map((state) => state && renderingOf(state, unit, node));
      return later && earlier && own && containsRelease(later, earlier, own);
    });
    if (!isContained) return entry;
  }
  return undefined;
}

/** Names a release for people, as in `version 3 (0123456)`. */
export function describeRelease({ version, commit }: Release): string {
  return `version ${version ?? "unknown"} (${commit.slice(0, 7)})`;
}
