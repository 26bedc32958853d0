import { TODAY } from "../../../engine/deployed/earlier-commits.ts";
import {
  listReleases,
  type Release,
  releaseBefore,
  type StageReleases,
} from "../../../engine/releases/list-releases.ts";
import { changesOf, type MergedFleet } from "../../../engine/releases/release-changes.ts";
import { ownerOf } from "../../../model/unit.ts";
import { pickJsonFields } from "../../../output/json/fields.ts";
import { findImageUpdates } from "../../../plan/unattended/image-updates.ts";
import type { RecordedFleet } from "../../board/read-board.ts";
import { listBuildsOf } from "../../releases/build-records.ts";
import { type MainCommitPorts, readMainCommits } from "../../revert/main-commits.ts";
import type { ReleaseRow } from "./release-lines.ts";

/** Returns the releases of a role for `history`, stage by stage and newest first. */
export async function readReleaseRows(
  ports: MainCommitPorts,
  { board, state, observedState, commits }: RecordedFleet,
  unit: string,
): Promise<readonly ReleaseRow[]> {
  const { branch, commit } = board.desired;
  if (branch === null || commit === null) return [];

  const fleet = { state, observedState, commits, main: readMainCommits(ports, { branch, commit }, observedState) };
  const rows: ReleaseRow[] = [];
  for (const stage of await listReleases(unit, fleet))
    for (const release of stage.releases) {
      const changes = await changesOf(unit, stage, release, fleet);
      const builds = await Promise.all(changes.map((change) => listBuildsOf(ports.repository, change.commit)));
      rows.push({
        stage: stage.name,
        version: release.version,
        commit: release.commit,
        pull_requests: [...new Set(changes.flatMap(({ pull_request }) => pull_request ?? []))],
        title: await fleet.main.titleOf(changes.at(-1)?.commit ?? release.commit),
        builds: builds.flat().filter(({ role }) => role === ownerOf(unit)),
        images: await changedImages(unit, stage, release, fleet),
        at: release.at,
        state: release.state,
        reason: release.rolledBackBy?.request.reason ?? null,
        nodes: release.nodes.map(({ node }) => node.name),
        uncertain_nodes: release.nodes.filter(({ isCertain }) => !isCertain).map(({ node }) => node.name),
      });
    }
  return rows;
}

export function releaseJson(row: ReleaseRow): object {
  return {
    ...pickJsonFields(
      row,
      "stage",
      "version",
      "commit",
      "pull_requests",
      "title",
      "at",
      "state",
      "reason",
      "nodes",
      "uncertain_nodes",
    ),
    builds: row.builds.map((build) => pickJsonFields(build, "application", "commit", "title")),
    images: row.images.map((image) => pickJsonFields(image, "service", "from", "to")),
  };
}

/** Compares a release with the one that its stage ran before. */
async function changedImages(
  unit: string,
  stage: StageReleases,
  release: Release,
  { commits }: MergedFleet,
): Promise<ReleaseRow["images"]> {
  const earlier = releaseBefore(stage, release);
  const before = earlier && (await commits.load(earlier.commit, unit, TODAY));
  const after = await commits.load(release.commit, unit, TODAY);
  if (!before || !after) return [];

  const names = new Set(stage.nodes.map(({ name }) => name));
  const inStage = { ...after, nodes: after.nodes.filter(({ name }) => names.has(name)) };
  const updates = findImageUpdates(before, inStage, ownerOf(unit)).map(({ service, from, to }) => ({
    service,
    from,
    to: to.image,
  }));
  return [...new Map(updates.map((update) => [JSON.stringify(update), update])).values()];
}
