import type { Node } from "../../desired/desired-state.ts";
import { EMPTY_OBSERVED_STATE } from "../../observed/observed-state.ts";
import { describeOtherImages } from "../../plan/data/choose-snapshot.ts";
import type { UnverifiedRelease } from "../../plan/deployed/deployed-version.ts";
import { attemptsOf } from "../../plan/releases/attempts.ts";
import { assignmentIn } from "../../units/assignment-in.ts";
import type { Assignment } from "../../units/contract.ts";
import { unitsOf } from "../../units/index.ts";
import { dataOf, type RoleData } from "../../units/node-data.ts";
import { TODAY } from "../deployed/earlier-commits.ts";
import type { FleetHistory } from "../releases/fleet-history.ts";
import { listReleases, runningRelease } from "../releases/list-releases.ts";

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
  const earlier = stage && running ? stage.releases.slice(stage.releases.indexOf(running) + 1) : [];
  for (const { commit } of earlier.filter(({ state }) => state === "verified")) {
    const state = await fleet.commits.load(commit, unit, TODAY);
    if (state && hasImages(assignmentIn(state, unit, node.name), set.name, images)) return commit.slice(0, 12);
  }
  return null;
}

/** Returns the release that wrote some data, if the node has tried it since its last verified one. Only then are the images read. */
export async function findUnverifiedWriter(
  node: Node,
  { role: { unit }, set }: RoleData,
  readImages: () => Promise<ReadonlyMap<string, string>>,
  { observedState, commits }: Omit<FleetHistory, "state">,
): Promise<UnverifiedRelease | null> {
  const attempts = attemptsOf(observedState.rollouts, unit).filter((one) => one.node === node.name);
  const later = attempts.slice(attempts.findLastIndex(({ result }) => result === "verified") + 1);
  if (later.length === 0) return null;
  const images = await readImages();
  if (describeOtherImages(images, set.images).length === 0) return null;
  // Of several with these images, the first has brought them, and the others may have been rolled back to it.
  for (const { commit, digest, unitDigest } of later) {
    const state = await commits.load(commit, unit);
    const declared = state && unitsOf(state, EMPTY_OBSERVED_STATE).find(({ id }) => id === unit);
    if (declared && hasImages(assignmentIn(state, unit, node.name), set.name, images))
      return { commit, digest, unit_digest: unitDigest, spec: declared.spec, version: declared.version };
  }
  return null;
}

function hasImages(role: Assignment | undefined, data: string, images: ReadonlyMap<string, string>): boolean {
  const own = role && dataOf([role]).find(({ set }) => set.name === data);
  return own !== undefined && describeOtherImages(images, own.set.images).length === 0;
}
