import type { DesiredState, Node } from "../../desired/desired-state.ts";
import { stageNameOf } from "../../desired/stage-of.ts";
import { TODAY } from "../../engine/deployed/earlier-commits.ts";
import { isWorkingOnData } from "../../engine/node/await-data-work.ts";
import type { RunContext } from "../../engine/node/run-context.ts";
import { unreadableVersion } from "../../engine/releases/unreadable-version.ts";
import { isWithin } from "../../kit/paths.ts";
import { type DataStatus, IS_CLOSED, SKIPS_JOBS } from "../../model/data/data-status.ts";
import { unreportedRestore } from "../../model/data/restore-record.ts";
import { describeUnreadableSnapshot, type Snapshot, shortSnapshotId } from "../../model/data/snapshot.ts";
import { recommendCommand } from "../../model/next-step.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { markerOf } from "../../plan/fleet/plan-context.ts";
import { describeObjections } from "../../plan/record/judge-move.ts";
import { restoreStep } from "../../plan/record/return-advice.ts";
import type { RoleRollback } from "../../plan/rollback/role-rollback.ts";
import { type DataSet, isSavedBefore, storageOf } from "../../resources/data/data-set.ts";
import { dataStatusOf, requestedSnapshot } from "../../resources/data/node-records.ts";
import { requestRestore } from "../../shell/backup/backup-operations.ts";
import { assignmentIn, nodeIn } from "../../units/assignment-in.ts";
import { dataOf, type RoleData, sparedPathsOf } from "../../units/node-data.ts";
import { NodeRepository, type SnapshotContents } from "../backups/node-repository.ts";
import { judgePresentData, judgeSnapshot } from "../backups/restore/plan/judge-snapshot.ts";
import { type RestoreFlags, refusal } from "../backups/restore/restore-order.ts";
import { historyOf, type RestoreFleet, RestoreRun } from "../backups/restore/restore-run.ts";
import { describeOtherImages, REPAIR_SNAPSHOT } from "../backups/snapshots/choose-snapshot.ts";

/** The data of one stack on one node that goes back with its role. */
export interface ReturningData {
  readonly node: Node;
  readonly name: string;
  /** The snapshot from before the first release that is undone. */
  readonly snapshot: Snapshot;
  /** Leaves the request on the node. From then on the role waits there until the data is back. */
  request(): Promise<void>;
}

/** Finds the snapshot to which each node of a rollback returns. It refuses all if one has none, and changes nothing. */
export async function planDataRollback(
  { unit, pins, span }: RoleRollback,
  stage: string | null,
  fleet: RestoreFleet,
  run: RunContext,
): Promise<readonly ReturningData[]> {
  const load = (commit: string): Promise<DesiredState | null> => fleet.commits.load(commit, unit, TODAY);
  // A release that an earlier rollback has left is none of these changes.
  const generations: number[] = [];
  for (const { commit } of span.changes) generations.push((await load(commit))?.fleet.generation ?? 0);
  const oldest = generations.length === 0 ? 0 : Math.min(...generations);

  const planned: ReturningData[] = [];
  let hasUnfinishedRelease = false;
  for (const [name, { from, to }] of pins) {
    const node = nodeIn(fleet.state, name);
    // The request also has the pins of stages that went back earlier, and may have kept their data on purpose.
    const isAsked = node !== undefined && (stage === null || stageNameOf(node, fleet.state) === stage);
    if (from === null || !isAsked) continue;

    const later = await load(from.commit);
    const earlier = await load(to.commit);
    if (earlier === null) throw unreadableVersion(unit, to.commit);

    const since = Math.max(oldest, earlier.fleet.generation + 1);
    for (const { set } of dataIn(later, unit, name)) {
      const target = dataIn(earlier, unit, name).find((data) => data.set.name === set.name);
      if (target === undefined || !isSavedBefore(target.set, set)) continue;

      hasUnfinishedRelease ||= markerOf(unit, name, fleet.recorder)?.result === "begun";
      planned.push(...(await planOne(node, target, since, fleet, run)));
    }
  }

  // A node may have undone such a release by itself, so that only its role has to return.
  if (planned.length > 0 || hasUnfinishedRelease) return planned;

  const message = `${unit} has no data to roll back: it is back already, or no release since has saved it with rollback_data`;
  throw refusal("nothing-to-restore", message, "to leave the data as it is, repeat the command without --with-data");
}

/** Returns the image that rollcall has last given each service on the node. */
function deployedImages({ name }: DataSet, { stacks }: NodeFacts): ReadonlyMap<string, string> {
  const services = stacks?.records.get(name.replace("compose:", ""))?.services ?? [];
  return new Map(Array.from(services, ([service, { image }]) => [service, image]));
}

function dataIn(state: DesiredState | null, unit: string, node: string): readonly RoleData[] {
  const role = state && assignmentIn(state, unit, node);
  return role ? dataOf([role]) : [];
}

async function planOne(
  node: Node,
  { role, set }: RoleData,
  since: number,
  fleet: RestoreFleet,
  run: RunContext,
): Promise<readonly ReturningData[]> {
  const observed = await new RestoreRun(node.name, fleet, run).observe();
  const { work, facts } = observed;
  if (isWorkingOnData(work, facts))
    throw refusal(
      "in-work",
      `${node.name} is still working on its data for an earlier run`,
      "repeat the command later",
    );
  const history = historyOf(fleet);

  const status = dataStatusOf(set.name, facts);
  const oldestUndone = parseSavedReleases(status.releases).findLast(({ generation }) => generation >= since);
  // A release that is still closed has its snapshot only in its request, and so has a rollback after its swap.
  const isUndoing = [IS_CLOSED, SKIPS_JOBS].some((line) => status.request?.includes(line));
  const wanted = oldestUndone?.snapshotId ?? (isUndoing ? requestedSnapshot(status) : undefined);
  const repository = new NodeRepository(work.target, run);

  const listing = {
    ...recommendCommand("backup", role.unit, node.name, "--list"),
    effect: "lists what restore can bring",
  };
  if (wanted === undefined) {
    // A job can convert data without a new image.
    const { objections } = await judgePresentData(role, observed, history);
    const hasLaterWriter = objections.some(({ data }) => data === set.name);
    const hasOtherImages = describeOtherImages(deployedImages(set, facts), set.images).length > 0;
    const isBack = status.request === undefined && !hasLaterWriter && !hasOtherImages;
    if (isBack) return planUnreported(node, set.name, status, repository);

    const message = `${node.name} knows no snapshot of ${set.name} from before the release`;
    throw refusal("unknown-snapshot", message, status.request ? [restoreStep([node.name])] : [listing]);
  }

  const list = await repository.listSnapshots(set.name);
  const snapshot = list.snapshots.find(({ id }) => id === wanted);
  if (snapshot === undefined && list.hasUnreadable) {
    const message = `${describeUnreadableSnapshot(list)}, and may be ${shortSnapshotId(wanted)} of ${set.name}, from before the release`;
    throw refusal("unreadable-snapshot", message, [
      { do: "follow", text: `${REPAIR_SNAPSHOT}repeat the command` },
      listing,
    ]);
  }
  if (snapshot === undefined) {
    const message = `the repository of ${node.name} no longer has snapshot ${shortSnapshotId(wanted)} of ${set.name}, from before the release`;
    throw refusal("unknown-snapshot", message, [listing]);
  }

  const contents = await repository.readContents(set.name, list.repository, wanted);
  const judgment = await judgeSnapshot(node.name, { role, set }, contents.records, history);
  const isBelowSnapshot = judgment !== null && judgment.verdict !== "allowed";
  const misfit = describeMisfit(set, contents) ?? (isBelowSnapshot ? describeObjections(judgment) : null);
  if (misfit !== null)
    throw refusal(
      "other-images",
      `the snapshot of ${set.name} on ${node.name} does not fit the earlier release: ${misfit}`,
      [listing],
    );

  const request = requestRestore({
    name: set.name,
    snapshot: wanted,
    repository: list.repository,
    overwrites: true,
    spared: sparedPathsOf(set, [...work.everyRole, role]),
    isRollback: true,
    skipsJobs: true,
  });
  const isRequested = requestedSnapshot(status) === wanted;
  return [
    { node, name: set.name, snapshot, request: async () => (isRequested ? undefined : repository.send([request])) },
  ];
}

/** A rollback whose end no command has seen needs no request. It is verified, and its undo is printed. */
async function planUnreported(
  node: Node,
  name: string,
  status: DataStatus,
  repository: NodeRepository,
): Promise<readonly ReturningData[]> {
  const finished = unreportedRestore(status);
  if (!finished?.isRollback) return [];

  const snapshot = (await repository.listSnapshots(name)).snapshots.find(({ id }) => id === finished.snapshot);
  return snapshot === undefined ? [] : [{ node, name, snapshot, request: async () => {} }];
}

/** A node lists the snapshot that each closed release began with, newest first. */
function parseSavedReleases(lines: readonly string[] = []): readonly { snapshotId: string; generation: number }[] {
  return lines.map((line) => ({ snapshotId: line.slice(0, 64), generation: Number(line.slice(65)) }));
}

/** No job runs in a rollback, so the snapshot must have exactly the images and the storage of the earlier release. */
function describeMisfit(set: DataSet, { images, storage }: SnapshotContents): string | null {
  const changes = describeOtherImages(images, set.images);
  if (changes.length > 0) return changes.join(", ");

  const saved = storageOf(set, "covered", "possible", "presumed").filter(({ source, places }) =>
    storage.some((name) => name === source || places.includes(name)),
  );
  const isInsideSaved = (path: string | null): boolean =>
    path !== null && saved.some(({ source }) => source !== null && isWithin(path, source));
  const lacking = storageOf(set, "covered").find((needed) => !saved.includes(needed) && !isInsideSaved(needed.source));
  return lacking === undefined ? null : `it lacks ${lacking.key}`;
}

/** Returns the order that restores one snapshot of a recorded rollback, or else all that the node has been asked for. */
export function orderOf(unit: string, node: Node, snapshot?: Snapshot): RestoreFlags {
  return {
    node,
    unit,
    snapshot: snapshot === undefined ? null : shortSnapshotId(snapshot.id),
    from: null,
    to: null,
    isEmpty: false,
    allowsMissing: false,
    keepsImages: false,
    dryRun: false,
  };
}
