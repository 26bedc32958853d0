import type { Build, BuildBase } from "./build.ts";
import type { MergedBuild } from "./build-history.ts";
import { isSameBuild, listBuildsOf } from "./build-records.ts";
import { findSameCode } from "./identify-build.ts";
import type { BuildPorts } from "./release-ports.ts";

/** What has become of a build on main. */
export interface BuildFate {
  readonly kind: "merged" | "superseded" | "unchanged" | "reverted";
  /** The build on main that this is about: the build itself, or the one in its place. */
  readonly merged: MergedBuild;
}

interface JobState {
  readonly merges: boolean;
  /** Whether this job has seen its build on main. */
  readonly isMerged: boolean;
}

/** Returns null if the build has yet to get to main. */
export async function findFate(
  ports: BuildPorts,
  build: Build,
  main: BuildBase,
  { merges, isMerged }: JobState,
): Promise<BuildFate | null> {
  const all = await ports.builds.list(build.role, main.commit);
  const own = all.find((merged) => isSameBuild(build, merged));
  if (main.writes.length === 0 && own !== undefined) return { kind: "merged", merged: own };

  const parts = await readParts(ports, build, main);
  const firstRival = parts.flatMap(({ rivals }) => rivals)[0];
  if (main.writes.length === 0 && firstRival !== undefined) return { kind: "merged", merged: firstRival };

  // One checkout may be built again with other values, as for a new base image. The job that runs last then wins.
  // A later checkout of the same code counts only on request, because each release's merge is such a checkout.
  const isRequested = (ports.application.fleet?.trigger ?? "push") !== "push";
  const isRebuild = ({ commit, checkout = commit }: MergedBuild): boolean =>
    isRequested ? commit === build.commit : checkout === build.checkout;
  const isAfterOwn = (merged: MergedBuild): boolean => own === undefined || all.indexOf(merged) < all.indexOf(own);
  const findSuccessor = ({ declared, rivals }: PartState): MergedBuild | undefined => {
    const rival = merges ? declared : (declared ?? rivals.find(({ commit }) => commit !== build.commit));
    return rival !== undefined && (!isRebuild(rival) || (isMerged && isAfterOwn(rival))) ? rival : undefined;
  };

  const missing = parts.filter(({ part }) => main.changedParts.includes(part));
  const successors = missing.map(findSuccessor).filter((successor) => successor !== undefined);
  const replacement = successors.find((successor) => successor.commit !== build.commit || isRebuild(successor));
  if (successors[0] !== undefined && successors.length === missing.length)
    return { kind: replacement === undefined ? "unchanged" : "superseded", merged: replacement ?? successors[0] };

  // Main has had this code, and has since gone back before it.
  const reverted = missing
    .filter(({ declared }) => declared === undefined || (isRebuild(declared) && !isAfterOwn(declared)))
    .flatMap(({ ofCommit }) => ofCommit)
    .find((merged) => merged === own || !isRebuild(merged));
  // A person reads a pull request that the job does not merge, so `git revert` lets such a job open another one.
  const mayReopen = !merges && main.record?.commit !== build.commit;
  return reverted === undefined || mayReopen ? null : { kind: "reverted", merged: reverted };
}

/** Returns why merging a build could move one of its parts backward or in a circle, or null if all move forward. */
export async function findDisorder(
  ports: BuildPorts,
  build: Build,
  main: BuildBase,
): Promise<"diverged" | "after-revert" | "after-release" | null> {
  for (const { part, rivals, isDiverged } of await readParts(ports, build, main)) {
    const hasNewerBuild = rivals.some(({ commit }) => commit !== build.commit);
    if (hasNewerBuild || (isDiverged && main.record !== undefined)) return "diverged";
    if (await mayRepeatReverted(ports, build, main, part)) return "after-revert";
    if (rivals.length > 0 && (await mayBeStartedByRelease(ports))) return "after-release";
  }
  return null;
}

/** Returns whether main has lost the last build of a part that may have had the same code. */
async function mayRepeatReverted(ports: BuildPorts, build: Build, main: BuildBase, part: string): Promise<boolean> {
  const merged = await ports.builds.listOfPart(build.role, main.commit, part);
  const commits = merged.map(({ commit }) => commit);
  const sameCode = await findSameCode(ports, commits);
  const last = merged.find(({ commit }) => commit === sameCode);
  return last !== undefined && !(await ports.builds.isDeclared(last, part, main.commit));
}

/** The time that workflows may take from a push to the release that they dispatch for it. */
const MAX_DISPATCH_DELAY_MS = 2 * 60 * 60_000;

/** A workflow that dispatches with a person's token after each push differs from that person only by its timing. */
async function mayBeStartedByRelease({ application, repository, clock }: BuildPorts): Promise<boolean> {
  if (application.fleet?.trigger !== "dispatch") return false;

  const isRecent = clock.now().getTime() - application.committedAt.getTime() < MAX_DISPATCH_DELAY_MS;
  return isRecent && (await listBuildsOf(repository, application.commit)).length > 0;
}

interface PartState {
  readonly part: string;
  /** Its merged builds of this commit or a descendant, newest first. */
  readonly rivals: readonly MergedBuild[];
  /** The rival whose value main has. */
  readonly declared: MergedBuild | undefined;
  readonly ofCommit: readonly MergedBuild[];
  /** Whether its last build is from another line of history. */
  readonly isDiverged: boolean;
}

async function readParts({ builds, application }: BuildPorts, build: Build, main: BuildBase): Promise<PartState[]> {
  const states: PartState[] = [];
  for (const part of build.parts) {
    const merged = await builds.listOfPart(build.role, main.commit, part);
    const rivals: MergedBuild[] = [];
    let declared: MergedBuild | undefined;
    let isDiverged = false;

    for (const candidate of merged) {
      // A person has merged each change to another line of history, and the commits before it may be gone.
      const order = await application.compare(candidate.commit, build.commit);
      isDiverged = order === "diverged" && candidate === merged[0];
      if (order === "diverged") break;
      if (order === "older") continue;

      rivals.push(candidate);
      if (declared === undefined && (await builds.isDeclared(candidate, part, main.commit))) declared = candidate;
    }

    const ofCommit = merged.filter(({ commit }) => commit === build.commit);
    states.push({ part, rivals, declared, ofCommit, isDiverged });
  }
  return states;
}
