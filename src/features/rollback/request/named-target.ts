import { TODAY } from "../../../engine/deployed/earlier-commits.ts";
import { type Release, runningRelease, type StageReleases } from "../../../engine/releases/list-releases.ts";
import { changesOf, describeRelease, type MergedFleet } from "../../../engine/releases/release-changes.ts";
import type { Advice } from "../../../model/next-step.ts";
import { discarding } from "../../../model/next-step.ts";
import { ownerOf } from "../../../model/unit.ts";
import { MAX_RELEASES } from "../../../plan/releases/attempts.ts";
import { nameChanges } from "../../../plan/rollback/role-rollback.ts";
import { offerReverts } from "./other-causes.ts";
import { describeStage, findAlike, type RoleReleases, type Targets } from "./role-releases.ts";
import { ambiguous, type RollbackRefusal } from "./rollback-request.ts";

/** Returns the commit that `--to` names: `v3`, `pr:5` or a commit of main. */
export async function resolveRelease(
  written: string,
  roles: readonly RoleReleases[],
  fleet: MergedFleet,
): Promise<string | RollbackRefusal> {
  const [, version, pull] = /^(?:v(\d+)|(?:pr:|#)(\d+))$/.exec(written) ?? [];
  if (version !== undefined) {
    const [role] = roles;
    if (role === undefined || roles.length > 1) return unknown(`${written} names a different release in each role`);
    return commitOfVersion(Number(version), role);
  }

  if (pull !== undefined) {
    const units = roles.map(({ unit }) => unit).join(", ");
    return (await commitOfPull(Number(pull), roles, fleet)) ?? unknown(notListed(`#${pull}`, units));
  }

  if (!/^[0-9a-f]{7,64}$/.test(written))
    return unknown("--to takes a version such as v3, a commit, or a pull request such as pr:5");
  return (await fleet.main.resolve(written)) ?? unknown(`${written} is not a commit on main`);
}

/** Returns the release that declares the same as a commit, for each stage. Each of them must have verified it. */
export async function targetsAt(
  role: RoleReleases,
  commit: string,
  written: string,
): Promise<Targets | RollbackRefusal> {
  const targets = new Map<StageReleases, Release>();
  for (const stage of role.stages) {
    const running = runningRelease(stage);
    if (running === undefined) continue;

    const earlier = stage.releases.slice(stage.releases.indexOf(running)).filter(({ isVerified }) => isVerified);
    // A rolled-back revert declares the same as the release that it restored, which is the better target.
    const preferred = earlier.filter((release) => release.state === "verified" || release.commit === commit);
    const target = await findAlike(role, stage, [...preferred, ...earlier], commit);
    if (target === undefined) return refuseMissing(role, stage, commit, written);
    targets.set(stage, target);
  }
  return targets;
}

async function refuseMissing(
  role: RoleReleases,
  stage: StageReleases,
  commit: string,
  written: string,
): Promise<RollbackRefusal> {
  const release = await findAlike(role, stage, stage.releases, commit);
  const place = describeStage(stage);
  if (release?.isVerified) {
    const refusal = unknown(`${describeRelease(release)} of ${role.unit} is newer than what ${place} runs`);
    return role.last?.endedBy === null ? { ...refusal, hint: await adviseForward(role, stage, release) } : refusal;
  }

  const generation = (await role.fleet.commits.load(commit, role.unit, TODAY))?.fleet.generation ?? 0;
  const isOld = release === undefined && generation < (stage.releases.at(-1)?.generation ?? 0);
  return unknown(
    isOld ? notListed(written, `${role.unit} in ${place}`) : `${place} has not verified ${written} of ${role.unit}`,
  );
}

/** A hold that went too far back ends with `start`, once main has lost what followed the wanted release. */
async function adviseForward({ unit, fleet }: RoleReleases, stage: StageReleases, wanted: Release): Promise<Advice> {
  const later = stage.releases.slice(0, stage.releases.indexOf(wanted)).toReversed();
  const changes = (await Promise.all(later.map((release) => changesOf(unit, stage, release, fleet)))).flat();
  const lead = changes.length === 0 ? "" : `once main has lost ${nameChanges(changes)}: `;
  return [
    ...(await offerReverts(changes, fleet)),
    { do: "start", unit, before: lead, ...discarding("ends the rollback, and releases main as it is") },
  ];
}

/** A variable makes a release without a new number, and a number can change without a release. */
async function commitOfVersion(version: number, role: RoleReleases): Promise<string | RollbackRefusal> {
  const found: Release[] = [];
  for (const stage of role.stages)
    for (const release of stage.releases) {
      const latest = await role.fleet.commits.load(release.latest.commit, role.unit, TODAY);
      if (![release.version, latest?.roles.get(ownerOf(role.unit))?.version].includes(version)) continue;
      if (!(await findAlike(role, stage, found, release.commit))) found.push(release);
    }

  if (found.length > 1) return ambiguous(`${found.length} releases of ${role.unit} have version ${version}`);
  return found[0]?.commit ?? unknown(notListed(`v${version}`, role.unit));
}

async function commitOfPull(
  number: number,
  roles: readonly RoleReleases[],
  fleet: MergedFleet,
): Promise<string | null> {
  for (const { unit, stages } of roles)
    for (const stage of stages)
      for (const release of stage.releases) {
        const changes = await changesOf(unit, stage, release, fleet);
        const change = changes.findLast(({ pull_request }) => pull_request === number);
        if (change !== undefined) return change.commit;
      }
  return null;
}

function notListed(written: string, of: string): string {
  return `${written} is not among the last ${MAX_RELEASES} releases of ${of}`;
}

function unknown(message: string): RollbackRefusal {
  return { code: "unknown-release", message };
}
