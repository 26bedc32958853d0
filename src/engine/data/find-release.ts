import type { Node } from "../../desired/desired-state.ts";
import { EMPTY_OBSERVED_STATE } from "../../observed/observed-state.ts";
import { describeOtherImages } from "../../plan/data/choose-snapshot.ts";
import type { UnverifiedRelease } from "../../plan/deployed/deployed-version.ts";
import { attemptsOf, findStayedAttempt } from "../../plan/releases/attempts.ts";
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
    const role = state && assignmentIn(state, unit, node.name);
    const then = role && dataOf([role]).find((one) => one.set.name === set.name);
    if (then && describeOtherImages(images, then.set.images).length === 0) return commit.slice(0, 12);
  }
  return null;
}

/** Returns the release of a role that has failed and stayed on a node since its last verified one, or null. */
export async function findStayedRelease(
  { name, aliases }: Node,
  unit: string,
  { observedState, commits }: Omit<FleetHistory, "state">,
): Promise<UnverifiedRelease | null> {
  const marker = observedState.states.get(name)?.markers.find((one) => one.unit === unit);
  const attempt =
    marker?.proved && findStayedAttempt(marker, [name, ...aliases], attemptsOf(observedState.rollouts, unit));
  if (!attempt) return null;
  const { commit, digest, unitDigest } = attempt;
  const state = await commits.load(commit, unit);
  const declared = state && unitsOf(state, EMPTY_OBSERVED_STATE).find(({ id }) => id === unit);
  if (!declared) throw unreadableVersion(unit, commit);
  return { commit, digest, unit_digest: unitDigest, spec: declared.spec, version: declared.version };
}
