import { TODAY } from "../../../engine/deployed/earlier-commits.ts";
import { declareAlike, type Release, type StageReleases } from "../../../engine/releases/list-releases.ts";
import type { MergedFleet } from "../../../engine/releases/release-changes.ts";
import { isRevert } from "../../../plan/releases/compare-release.ts";
import { renderingOf } from "../../../plan/releases/rendering.ts";
import type { RoleRollback } from "../../../plan/rollback/role-rollback.ts";

/** The releases of a role in the stages that a request concerns. */
export interface RoleReleases {
  readonly unit: string;
  readonly stages: readonly StageReleases[];
  readonly last: RoleRollback | undefined;
  readonly fleet: MergedFleet;
}

/** The release that shall run in each stage. A stage without an entry stays as it is. */
export type Targets = ReadonlyMap<StageReleases, Release>;

/** Returns the role with only the stage of this name, or with all of them for null. */
export function inStage(role: RoleReleases, stage: string | null): RoleReleases {
  return { ...role, stages: role.stages.filter(({ name }) => stage === null || name === stage) };
}

export function describeStage({ name }: StageReleases): string {
  return name ?? "the fleet";
}

/** Returns the release to which the last rollback took a stage, unless the stage has got another one since. */
export function returnedTo({ releases }: StageReleases, last: RoleRollback | undefined): Release | undefined {
  const hasReturned = last !== undefined && last.endedBy !== "operator" && releases[0]?.state === "rolled-back";
  return hasReturned ? releases.find(({ state }) => state === "verified") : undefined;
}

export function isAlike(role: RoleReleases, { nodes }: StageReleases, one: string, other: string): Promise<boolean> {
  return declareAlike(role.unit, nodes, [one, other], role.fleet.commits);
}

/** Returns the first of the releases that declares the same for a stage as a commit does. */
export async function findAlike(
  role: RoleReleases,
  stage: StageReleases,
  releases: readonly Release[],
  commit: string,
): Promise<Release | undefined> {
  for (const release of releases) if (await isAlike(role, stage, release.commit, commit)) return release;
  return undefined;
}

/** Returns whether the last of three commits undoes, for a stage, what the second changed in the first. */
export async function reverts(
  { unit, fleet }: RoleReleases,
  { nodes }: StageReleases,
  commits: readonly [string, string, string],
): Promise<boolean> {
  const states = await Promise.all(commits.map((commit) => fleet.commits.load(commit, unit, TODAY)));
  return nodes.every((node) => {
    const [earlier, release, later] = states.map((state) => state && renderingOf(state, unit, node));
    if (!earlier || !release || !later) return false;

    const wasUnchanged = earlier.key === release.key;
    return wasUnchanged || isRevert(later, earlier, release);
  });
}
