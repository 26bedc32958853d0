import type { Node } from "../../desired/desired-state.ts";
import { EMPTY_OBSERVED_STATE } from "../../observed/observed-state.ts";
import { describeOtherImages } from "../../plan/data/choose-snapshot.ts";
import type { UnverifiedRelease } from "../../plan/deployed/deployed-version.ts";
import { attemptsOf } from "../../plan/releases/attempts.ts";
import { assignmentIn } from "../../units/assignment-in.ts";
import { unitsOf } from "../../units/index.ts";
import { dataOf, type RoleData } from "../../units/node-data.ts";
import { TODAY } from "../deployed/earlier-commits.ts";
import type { FleetHistory } from "../releases/fleet-history.ts";
import { listReleases, runningRelease } from "../releases/list-releases.ts";
import { unreadableVersion } from "../rollback/rollback-request.ts";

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
    if (hasImages(state && assignmentIn(state, unit, node.name), set.name, images)) return commit.slice(0, 12);
  }
  return null;
}

/** Returns the newest of these changes of a node that has these images, or null. */
export async function findStayedRelease(
  { name, aliases }: Node,
  { role: { unit }, set }: RoleData,
  digests: readonly (string | undefined)[],
  images: ReadonlyMap<string, string>,
  { observedState, commits }: Omit<FleetHistory, "state">,
): Promise<UnverifiedRelease | null> {
  const own = attemptsOf(observedState.rollouts, unit).filter(({ node }) => node === name || aliases.includes(node));
  for (const { node, commit, digest, unitDigest } of own.filter((one) => digests.includes(one.digest)).toReversed()) {
    const state = await commits.load(commit, unit);
    const declared = state && unitsOf(state, EMPTY_OBSERVED_STATE).find(({ id }) => id === unit);
    if (!declared) throw unreadableVersion(unit, commit);
    if (hasImages(assignmentIn(state, unit, node), set.name, images))
      return { commit, digest, unit_digest: unitDigest, spec: declared.spec, version: declared.version };
  }
  return null;
}

function hasImages(
  role: RoleData["role"] | null | undefined,
  name: string,
  images: ReadonlyMap<string, string>,
): boolean {
  const data = role ? dataOf([role]).find(({ set }) => set.name === name) : undefined;
  return data !== undefined && describeOtherImages(images, data.set.images).length === 0;
}
