import {
  type Release,
  releaseBefore,
  runningRelease,
  type StageReleases,
} from "../../../engine/releases/list-releases.ts";
import { describeRelease } from "../../../engine/releases/release-changes.ts";
import { refuseOtherChange } from "./other-causes.ts";
import {
  describeStage,
  findAlike,
  isAlike,
  type RoleReleases,
  returnedTo,
  reverts,
  type Targets,
} from "./role-releases.ts";
import { ambiguous, type RollbackAsked, type RollbackRefusal } from "./rollback-request.ts";
import { refuseUnrecordedTrial } from "./unmerged-changes.ts";

type PullRequest = NonNullable<RollbackAsked["pullRequest"]>;

/** A stage with the newest release that it runs. */
type Running = readonly [StageReleases, Release];

/** Decides where the stages return to if nobody names the release. It refuses whatever has two readings. */
export async function selectTargets(role: RoleReleases, pull: PullRequest | null): Promise<Targets | RollbackRefusal> {
  const running = role.stages.flatMap((stage) => {
    const release = runningRelease(stage);
    return release === undefined ? [] : [[stage, release] as const];
  });
  const targets = await (pull === null ? undoLastChange(role, running) : undoPullRequest(role, running, pull));
  if ("code" in targets) return targets;

  const doubtful = [...targets].find(([, release]) => release.isDoubtful);
  if (doubtful === undefined) return targets;

  const [stage, target] = doubtful;
  return ambiguous(
    `the record cannot tell whether ${describeStage(stage)} verified ${describeRelease(target)} of ${role.unit}`,
  );
}

async function undoLastChange(role: RoleReleases, running: readonly Running[]): Promise<Targets | RollbackRefusal> {
  const failed = running.find(hasFailedSince);
  if (failed !== undefined) return refuseAfterFailure(role, failed);

  const returned = new Map<StageReleases, Release>();
  for (const [stage] of running) {
    const target = returnedTo(stage, role.last);
    if (target !== undefined) returned.set(stage, target);
  }
  if (returned.size > 0) return followReturned(role, running, returned);

  const targets = await undoNewest(role, running);
  const movesNodes = !("code" in targets) && targets.size > 0;
  return (movesNodes ? refuseUnrecordedTrial(role) : null) ?? targets;
}

/** The other stages follow if they run what was rolled back. Once that is over, a later release in one of them leaves a choice. */
async function followReturned(
  role: RoleReleases,
  running: readonly Running[],
  returned: Targets,
): Promise<Targets | RollbackRefusal> {
  const targets = new Map(returned);
  const isOver =
    role.last?.endedBy !== null && [...returned].every(([stage, release]) => runningRelease(stage) === release);

  for (const [stage, release] of running.filter(([stage]) => !returned.has(stage)))
    for (const [leader, target] of returned) {
      if (await isAlike(role, stage, release.commit, target.commit)) continue;

      const rolledBack = leader.releases.slice(0, leader.releases.indexOf(target));
      if (await findAlike(role, stage, rolledBack, release.commit)) {
        const verified = stage.releases.filter(({ state }) => state === "verified");
        const own = (await findAlike(role, stage, verified, target.commit)) ?? releaseBefore(stage, release);
        if (own !== undefined) targets.set(stage, own);
      } else if (isOver && release.generation > target.generation) return ambiguousStage(role, running);
    }
  return targets;
}

async function undoNewest(role: RoleReleases, running: readonly Running[]): Promise<Targets | RollbackRefusal> {
  const [lead, ...others] = running.toSorted(([, a], [, b]) => b.generation - a.generation);
  if (lead === undefined) return new Map();

  const [leader, newest] = lead;
  const before = releaseBefore(leader, newest);
  const targets = new Map(before === undefined ? [] : [[leader, before]]);
  for (const [stage, release] of others) {
    const own = releaseBefore(stage, release);
    if (await isAlike(role, stage, release.commit, newest.commit)) {
      if (own === undefined) continue;
      const isUnaffected = before !== undefined && (await isAlike(role, stage, release.commit, before.commit));
      if (isUnaffected) continue;

      // An older release that changed nothing for the leading stage is another change.
      const isOther =
        release.generation < newest.generation && (await isAlike(role, leader, own.commit, release.commit));
      if (!isOther) targets.set(stage, own);
      continue;
    }

    // A stage that runs the revert has already returned.
    const hasReturned = own && (await reverts(role, stage, [own.commit, release.commit, newest.commit]));
    return hasReturned ? undoNewest(role, others) : ambiguousStage(role, running);
  }

  const undone = running.filter(([stage]) => targets.has(stage));
  return (await findOtherChange(role, undone)) ?? targets;
}

async function findOtherChange(role: RoleReleases, undone: readonly Running[]): Promise<RollbackRefusal | null> {
  for (const [stage, release] of undone) {
    const refusal = release.hasChangedSince ? await refuseOtherChange(role, stage, release) : null;
    if (refusal !== null) return refusal;
  }
  return null;
}

async function undoPullRequest(
  role: RoleReleases,
  running: readonly Running[],
  pull: PullRequest,
): Promise<Targets | RollbackRefusal> {
  const targets = new Map<StageReleases, Release>();
  const failed: Running[] = [];
  for (const [stage, release] of running) {
    const [newest = release] = stage.releases;
    const hasArrived = await contains(role, newest, pull);
    const hasChangedStage = hasArrived && !(await isAlike(role, stage, pull.before ?? pull.after, pull.after));
    if (!hasChangedStage) continue;

    if (hasFailedSince([stage, release])) {
      if (!(await isAlike(role, stage, newest.commit, pull.after))) return refuseAfterFailure(role, [stage, release]);
      failed.push([stage, release]);
    }

    const target = await releaseWithout(role, [stage, release], pull);
    if (target !== undefined && "code" in target) return target;
    if (target !== undefined) targets.set(stage, target);
  }
  return targets.size === 0 && failed[0] !== undefined ? refuseAfterFailure(role, failed[0]) : targets;
}

/** Returns where a stage goes to lose a pull request, or undefined if it does not run that. */
async function releaseWithout(
  role: RoleReleases,
  [stage, release]: Running,
  pull: PullRequest,
): Promise<Release | RollbackRefusal | undefined> {
  const { number, before, after } = pull;
  const returned = returnedTo(stage, role.last);
  if (returned !== undefined && !(await contains(role, returned, pull))) return returned;

  const target = releaseBefore(stage, release);
  if (target === undefined || !(await contains(role, release, pull))) return undefined;
  if (await reverts(role, stage, [before ?? after, after, release.commit])) return undefined;

  const isNewestChange = (await isAlike(role, stage, release.commit, after)) && !(await contains(role, target, pull));
  if (isNewestChange) return target;
  return ambiguous(`#${number} is not the newest change of ${role.unit} that ${describeStage(stage)} runs`);
}

function contains({ fleet }: RoleReleases, { commit }: Release, { after }: PullRequest): Promise<boolean> {
  return fleet.commits.isAncestor(after, commit);
}

function hasFailedSince([{ releases }, release]: Running): boolean {
  return releases[0] !== release && releases[0]?.state === "failed";
}

/** The failed release may have been a bad one, or the fix for a bad one. */
function refuseAfterFailure({ unit }: RoleReleases, [stage, release]: Running): RollbackRefusal {
  const failed = describeRelease(stage.releases[0] ?? release);
  const running = describeRelease(release);
  return ambiguous(`${failed} of ${unit} failed, and ${describeStage(stage)} still runs ${running}`);
}

function ambiguousStage({ unit }: RoleReleases, running: readonly Running[]): RollbackRefusal {
  const versions = running.map(([stage, release]) => `${describeStage(stage)} ${describeRelease(release)}`);
  return { code: "ambiguous-stage", message: `the stages run different releases of ${unit}: ${versions.join(", ")}` };
}
