import type { Node } from "../../../../desired/desired-state.ts";
import { TODAY } from "../../../../engine/deployed/earlier-commits.ts";
import type { ObservedNode } from "../../../../engine/node/observe-node.ts";
import type { FleetHistory } from "../../../../engine/releases/fleet-history.ts";
import { listReleases, runningRelease } from "../../../../engine/releases/list-releases.ts";
import { unreadableVersion } from "../../../../engine/releases/unreadable-version.ts";
import { EMPTY_OBSERVED_STATE } from "../../../../observed/observed-state.ts";
import type { UnverifiedRelease } from "../../../../plan/deployed/deployed-version.ts";
import { markerOf } from "../../../../plan/fleet/plan-context.ts";
import { judgeMove } from "../../../../plan/record/judge-move.ts";
import type { LoggedVisit } from "../../../../plan/record/logged-visits.ts";
import { listUnverifiedVisits } from "../../../../plan/record/logged-visits.ts";
import { namesOf, releaseOn } from "../../../../plan/record/release-on.ts";
import { codeOfRole } from "../../../../plan/record/role-code.ts";
import { assignmentIn } from "../../../../units/assignment-in.ts";
import { unitsOf } from "../../../../units/index.ts";
import { dataOf, type RoleData } from "../../../../units/node-data.ts";
import type { SnapshotContents } from "../../node-repository.ts";
import { describeOtherImages } from "../../snapshots/choose-snapshot.ts";
import { declaredRole, isWrittenByCommands, judgeSnapshot } from "./judge-snapshot.ts";

/**
 * Returns the commit of the newest earlier release that has these images. A rollback takes a whole stage back, so there is
 * none if another node of the stage has the role, whose data would stay as it is.
 */
export async function findReleaseWithImages(
  node: Node,
  { role: { unit }, set }: RoleData,
  images: ReadonlyMap<string, string>,
  fleet: FleetHistory,
): Promise<string | null> {
  const stage = (await listReleases(unit, fleet)).find(
    ({ nodes }) => nodes.length === 1 && nodes[0]?.name === node.name,
  );
  const running = stage && runningRelease(stage);
  if (stage === undefined || running === undefined) return null;

  const earlier = stage.releases.slice(stage.releases.indexOf(running) + 1);
  for (const { commit } of earlier.filter(({ state }) => state === "verified")) {
    const state = await fleet.commits.load(commit, unit, TODAY);
    if (hasImages(state && assignmentIn(state, unit, node.name), set.name, images)) return commit.slice(0, 12);
  }
  return null;
}

/**
 * Returns the unverified release that a restore must start in place of the verified one in `data`, or null. Among those with the
 * snapshot's images, it takes the one that is below the fewest writers.
 */
export async function chooseRestoredRelease(
  observed: ObservedNode,
  { role, set }: RoleData,
  { images, records }: SavedCode,
  fleet: FleetHistory,
): Promise<UnverifiedRelease | null> {
  const { name: node } = observed.work.node;
  const { unit } = role;
  const countObjections = async (candidate: RoleData["role"], generation: number): Promise<number> => {
    const onSnapshot = await judgeSnapshot(node, { role: candidate, set }, records, fleet);
    if (onSnapshot !== null && isWrittenByCommands({ role, set })) return onSnapshot.objections.length;

    // A snapshot without a record may have been written by any code that has run on the node.
    const purpose = onSnapshot === null ? "return" : "restore";
    const onNode = judgeMove({ node, unit, code: codeOfRole(candidate), generation, purpose }, fleet, observed.facts);
    return (onSnapshot?.objections.length ?? 0) + onNode.objections.length;
  };

  let chosen: UnverifiedRelease | null = null;
  let fewest = hasImages(role, set.name, images) ? await countObjections(declaredRole(role, observed), 0) : Infinity;
  if (fewest === 0) return null;

  const unverified = await loadUnverifiedReleases(node, unit, fleet);
  for (const candidate of unverified.filter((other) => hasImages(other.role, set.name, images))) {
    const count = await countObjections(candidate.role, candidate.generation);
    if (count >= fewest) continue;
    chosen = candidate.release;
    fewest = count;
  }
  return chosen;
}

export type SavedCode = Pick<SnapshotContents, "images" | "records">;

interface LoadedRelease {
  readonly release: UnverifiedRelease;
  readonly role: RoleData["role"];
  readonly generation: number;
}

/** Returns the merged releases that a node may have got since its verified one: its present one, and then the newest first. */
async function loadUnverifiedReleases(
  name: string,
  unit: string,
  fleet: FleetHistory,
): Promise<readonly LoadedRelease[]> {
  const { observedState, commits } = fleet;
  const marker = markerOf(unit, name, fleet);
  const visits = marker === undefined ? [] : listUnverifiedVisits(namesOf(name, observedState), marker, observedState);
  const { present } = releaseOn(name, unit, observedState);
  const isPresent = ({ release }: LoggedVisit): boolean => release.digest === present?.digest;
  const newestFirst = visits.toReversed();
  const ordered = [...newestFirst.filter(isPresent), ...newestFirst.filter((visit) => !isPresent(visit))];

  const loaded: LoadedRelease[] = [];
  for (const { node, release, generation } of ordered) {
    const { commit } = release;
    if (commit === null) continue;

    const state = await commits.load(commit, unit);
    const declared = state && unitsOf(state, EMPTY_OBSERVED_STATE).find(({ id }) => id === unit);
    if (!declared) throw unreadableVersion(unit, commit);

    const role = assignmentIn(state, unit, node);
    if (role !== undefined)
      loaded.push({
        release: { ...release, commit, spec: declared.spec, version: declared.version },
        role,
        generation,
      });
  }
  return loaded;
}

function hasImages(
  role: RoleData["role"] | null | undefined,
  name: string,
  images: ReadonlyMap<string, string>,
): boolean {
  const data = role ? dataOf([role]).find(({ set }) => set.name === name) : undefined;
  return data !== undefined && describeOtherImages(images, data.set.images).length === 0;
}
