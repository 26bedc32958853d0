import type { ObservedNode } from "../../../../engine/node/observe-node.ts";
import type { FleetHistory } from "../../../../engine/releases/fleet-history.ts";
import { isWithin } from "../../../../kit/paths.ts";
import { abbreviateList } from "../../../../kit/text.ts";
import { IS_CLOSED, IS_ROLLBACK } from "../../../../model/data/data-status.ts";
import { parseRestoreRecord, unreportedRestore } from "../../../../model/data/restore-record.ts";
import {
  describeUnreadableSnapshot,
  type Snapshot,
  type SnapshotList,
  shortSnapshotId,
} from "../../../../model/data/snapshot.ts";
import { type Advice, type Discarding, discarding, recommendCommand } from "../../../../model/next-step.ts";
import { describeObjections } from "../../../../plan/record/judge-move.ts";
import {
  type DeclaredStorage,
  selectTelling,
  storageOf,
  unsavedStorageOf,
} from "../../../../resources/data/data-set.ts";
import { dataStatusOf, requestedSnapshot } from "../../../../resources/data/node-records.ts";
import { resourceType } from "../../../../resources/index.ts";
import { dataOf, firstStartOf, type RoleData } from "../../../../units/node-data.ts";
import type { NodeRepository } from "../../node-repository.ts";
import {
  chooseSnapshot,
  countingBackups,
  dayResembling,
  describeOtherImages,
  describeSnapshot,
  LATEST,
  parseSnapshotChoice,
  REPAIR_SNAPSHOT,
} from "../../snapshots/choose-snapshot.ts";
import { findOtherRepositories, type KnownRepositories } from "../../snapshots/other-repositories.ts";
import type { NodeSelection, Restore, RestorePlan } from "../contract.ts";
import type { PlannedRestore } from "../planned-restore.ts";
import { withoutSnapshot } from "../planned-restore.ts";
import { type RestoreOrder, refusal, stepAfterFailure, stepOf } from "../restore-order.ts";
import { historyOf } from "../restore-run.ts";
import type { DataSource } from "./data-source.ts";
import { findReleaseWithImages } from "./find-release.ts";
import { refuseHeldRoles } from "./held-roles.ts";
import { declaredRole, judgeCommands, judgeSnapshot } from "./judge-snapshot.ts";
import { refuseRebuildObstacles } from "./rebuild-obstacles.ts";
import { findRepeatedRestore, isSameRestore, planVerification } from "./repeated-restore.ts";
import { describeRotatedSecrets } from "./rotated-secrets.ts";
import { needsSnapshot, refuseEmptySelection } from "./select-data.ts";

/** How many earlier backups a refusal offers. */
const OFFERED = 3;

const FILL_STORAGE = {
  do: "follow",
  text: "copy or mount the files that no backup covers, and repeat the command",
} as const;

interface RestoreSetting {
  readonly observed: ObservedNode;
  readonly repository: NodeRepository;
  readonly history: FleetHistory;
  /** Null unless the data moves from another node. */
  readonly source: DataSource | null;
  readonly initialHistory: FleetHistory;
}

interface DataWithSnapshots {
  readonly data: RoleData;
  readonly list: SnapshotList;
}

interface DueData {
  readonly due: readonly DataWithSnapshots[];
  /** Whether the order names a snapshot of this data by its id. */
  readonly isNamed: boolean;
}

/** Chooses a snapshot for each selected data. It refuses the whole order if any has none, or has two readings. */
export async function planRestore(
  restore: Restore,
  node: NodeSelection,
  source: DataSource | null,
): Promise<RestorePlan> {
  const { order, fleet, initialHistory } = restore;
  const { observed, selected, repository } = node;
  const setting = { observed, repository, source, history: historyOf(fleet), initialHistory };

  await refuseRebuildObstacles(restore, node, async () =>
    planDueData(order, await listDueData(order, selected, setting), setting),
  );
  const listed = await listDueData(order, selected, setting);

  // The other refusals offer commands that a hold would stop. A repeated move must first say that its data has arrived.
  const chosen = listed.due.map(({ data }) => data);
  const isRepeatedMove = source?.isAnswering === true && source.hasHandedOver;
  if (!isRepeatedMove) refuseHeldRoles(restore, chosen, observed);
  const planned = await planDueData(order, listed, setting);
  if (isRepeatedMove) refuseHeldRoles(restore, chosen, observed);

  const unfinished = planned.filter(({ finished }) => finished === undefined);
  await Promise.all(unfinished.map(({ data }) => refuseLaterCommands(order, data, setting)));

  const notes = [...describeDoubt(listed)];
  for (const entry of planned) notes.push(...(await describeRotatedSecrets(entry, fleet)));
  return { node, planned, notes };
}

/** The snapshot that restic has skipped may be the newest backup of any data. */
function describeDoubt({ due, isNamed }: DueData): readonly string[] {
  const list = due.find((entry) => entry.list.hasUnreadable)?.list;
  if (list === undefined || isNamed) return [];

  const names = abbreviateList(due.map(({ data }) => data.set.name));
  return [
    `${describeUnreadableSnapshot(list)}, and may be a newer backup of ${names}; run restic check on the repository`,
  ];
}

async function listDueData(
  order: RestoreOrder,
  selected: readonly RoleData[],
  { observed, repository, source }: RestoreSetting,
): Promise<DueData> {
  const listed = await repository.listSnapshotsOfAll(selected, ({ set }) => set.name, source?.names);

  // An id belongs to one stack or directory.
  const choice = order.snapshot === null ? null : parseSnapshotChoice(order.snapshot);
  const namesId = choice !== null && "id" in choice;
  const named = listed.filter(({ list }) => namesId && chooseSnapshot(list.snapshots, choice));
  const holding = listed.filter(
    ({ data, list }) => source?.isAnswering || needsSnapshot(data, observed) || chooseSnapshot(list.snapshots, null),
  );
  const due = named.length > 0 ? named : holding;
  if (due.length === 0) throw refuseUnreadable(order, listed, []) ?? refuseEmptySelection(order);
  return { due, isNamed: named.length > 0 };
}

async function planDueData(
  order: RestoreOrder,
  { due, isNamed }: DueData,
  setting: RestoreSetting,
): Promise<readonly PlannedRestore[]> {
  const { observed, source } = setting;

  // A source that answers still takes a last backup.
  const needsBackups = !isNamed && !source?.isAnswering;
  const missing = due.filter((entry) => needsBackups && !hasBackup(entry, observed));
  const unsaved = due.flatMap(({ data }) => listUnsavedStorage(data, observed, source));
  if (missing.length > 0 && !order.allowsMissing)
    throw (
      refuseUnreadable(order, missing, due) ??
      refuseMissing(order, missing, due.length, unsaved, await findOtherRepositories(observed, setting.history))
    );
  if (unsaved.length > 0 && !order.allowsMissing) throw refuseUnsaved(order, unsaved);

  const planned: PlannedRestore[] = [];
  for (const entry of due) {
    if (missing.includes(entry)) planned.push({ ...withoutSnapshot(entry.data), isMissing: true });
    else planned.push(await planOne(order, entry.data, entry.list, setting));
  }
  return planned;
}

/** A snapshot that the node has already been asked for counts in any state. */
function hasBackup({ data, list }: DataWithSnapshots, { facts }: ObservedNode): boolean {
  const status = dataStatusOf(data.set.name, facts);
  const requested = requestedSnapshot(status);
  return (
    unreportedRestore(status) !== null ||
    list.snapshots.some(({ id, state }) => state === "complete" || id === requested)
  );
}

/** Names the storage that would start empty, because no backup covers it. */
function listUnsavedStorage(data: RoleData, { facts }: ObservedNode, source: DataSource | null): readonly string[] {
  const start = firstStartOf(data, facts);
  const leftOut = storageOf(data.set, "presumed").filter((storage) => isLeftOut(storage, data, source));
  const empty = start.isUndecided ? start.selectEmpty([...leftOut, ...unsavedStorageOf(data.set)]) : [];
  return empty.map(({ key }) => `${key} of ${data.set.name}`);
}

function isLeftOut({ nodeKey = "" }: DeclaredStorage, { set }: RoleData, source: DataSource | null): boolean {
  return source?.isAnswering === true && source.leftOutOf(set.name).includes(nodeKey);
}

function refuseUnsaved(order: RestoreOrder, unsaved: readonly string[]): Error {
  return refusal("no-backup", describeUnsaved(unsaved), [
    FILL_STORAGE,
    stepOf({ ...order, allowsMissing: true }, discarding("restores the rest, and starts without those files")),
  ]);
}

function describeUnsaved(unsaved: readonly string[]): string {
  return `no backup covers ${unsaved.join(", ")}, which would start empty`;
}

async function planOne(
  order: RestoreOrder,
  data: RoleData,
  list: SnapshotList,
  setting: RestoreSetting,
): Promise<PlannedRestore> {
  const { observed, source } = setting;
  const { name } = data.set;
  const status = dataStatusOf(name, observed.facts);

  const choice = order.snapshot === null ? null : parseSnapshotChoice(order.snapshot);
  const requested = parseRestoreRecord(status.request);
  const continuesRequest = requested !== null && (choice === null || isSameRestore(order, requested, list));
  if (continuesRequest) return planRequested(order, data, list, setting);

  // The other node of a move may have returned to service since.
  const hasNewSource = source?.isAnswering === true && !source.hasHandedOver;
  const finished = hasNewSource ? null : findRepeatedRestore(order, data, observed, list);
  if (finished !== null) return planVerification(order, data, list, finished, observed.finishedAt);

  const own = { ...order, unit: data.role.unit };
  const takesLastBackup = source?.isAnswering === true && (choice === null || order.snapshot === LATEST);
  const snapshot = takesLastBackup ? null : await requireSnapshot(order, { data, list }, setting);
  if (status["handed-over"] !== undefined && source === null && choice === null) throw refuseOutdated(own, data);

  const contents = snapshot && (await setting.repository.readContents(name, list.repository, snapshot.id));
  const brought = storageOf(data.set, "presumed").filter((storage) =>
    contents === null ? !isLeftOut(storage, data, source) : isSavedIn(storage, contents.storage),
  );
  const overwrites = hasData(data, brought, observed);

  const hasOthers = dataOf([data.role]).length > 1;
  if (choice === null) refuseUnnamed(own, { name, list, overwrites, hasOthers }, source);

  const planned = { data, repository: list.repository, snapshot, isRequested: false, overwrites };
  if (takesLastBackup) await refuseOtherImages(order, data, source.imagesOf(name), setting);
  if (contents !== null) {
    if (!overwrites) refuseLackingStorage(order, data, contents.storage, observed);
    await refuseOtherImages(order, data, contents.images, setting);
    await refuseLaterWriter(order, data, contents.records, setting);
  }
  return planned;
}

async function requireSnapshot(
  order: RestoreOrder,
  { data, list }: DataWithSnapshots,
  { observed, history }: RestoreSetting,
): Promise<Snapshot> {
  const choice = order.snapshot === null ? null : parseSnapshotChoice(order.snapshot);
  const snapshot = chooseSnapshot(list.snapshots, choice);
  if (snapshot === undefined)
    throw (
      refuseUnreadable(order, [{ data, list }], []) ??
      refuseUnknownSnapshot(order, data, list, await findOtherRepositories(observed, history))
    );

  const namesId = choice !== null && "id" in choice;
  if (list.hasUnreadable && !namesId && !order.allowsMissing)
    throw refuseEarlierSnapshot({ ...order, unit: data.role.unit }, data.set.name, list, snapshot);
  return snapshot;
}

/** Finishes what the node has been asked for. The rollback that has left such a request may have been given up since. */
async function planRequested(
  order: RestoreOrder,
  data: RoleData,
  { repository, snapshots }: SnapshotList,
  setting: RestoreSetting,
): Promise<PlannedRestore> {
  const status = dataStatusOf(data.set.name, setting.observed.facts);
  const snapshot = snapshots.find(({ id }) => id === requestedSnapshot(status)) ?? null;
  const isRollback = [IS_ROLLBACK, IS_CLOSED].some((line) => status.request?.includes(line));
  if (isRollback && snapshot !== null) {
    const { images } = await setting.repository.readContents(data.set.name, repository, snapshot.id);
    await refuseOtherImages(order, data, images, setting);
  }

  const overwrites = status.request?.includes("overwrites yes") === true;
  // With the present images, an ordinary request replaces the rollback's, so that their jobs run.
  const needsNewRequest = isRollback && order.keepsImages;
  return { data, repository, snapshot, overwrites, isRequested: !needsNewRequest };
}

function isSavedIn({ source, places }: DeclaredStorage, saved: readonly string[]): boolean {
  return saved.some((storage) => places.includes(storage) || (source !== null && isWithin(source, storage)));
}

/** Storage may have been added since the backup, or may have had no container then. A disk of media may be in place again. */
export function refuseLackingStorage(
  order: RestoreOrder,
  data: RoleData,
  saved: readonly string[],
  { facts }: ObservedNode,
): void {
  const { set } = data;
  const start = firstStartOf(data, facts);
  const empty = start.isUndecided ? start.selectEmpty(storageOf(set, "presumed")) : [];
  const lacking = [...storageOf(set, "covered"), ...empty].filter((storage) => !isSavedIn(storage, saved));
  if (lacking.length === 0 || order.allowsMissing) return;

  const keys = abbreviateList(lacking.map(({ key }) => key));
  const rest = stepOf({ ...order, allowsMissing: true }, discarding(`restores the rest, and starts without ${keys}`));
  throw refusal(
    "no-backup",
    `the snapshot of ${set.name} lacks ${keys}`,
    empty.some((storage) => lacking.includes(storage)) ? [FILL_STORAGE, rest] : [rest],
  );
}

/** Half a restore is no data, and neither is a copy that was handed over or that a package has just created. */
function hasData({ resource, set }: RoleData, brought: readonly DeclaredStorage[], { facts }: ObservedNode): boolean {
  const status = dataStatusOf(set.name, facts);
  if (status["handed-over"] !== undefined) return false;
  if (status.request !== undefined) return status.request.includes("overwrites yes");

  const { data } = resourceType(resource.spec.type);
  const covered = storageOf(set, "covered");
  const isDeployed = data?.isDeployed(resource, facts) === true;
  if (covered.length === 0 && isDeployed) return true;

  const saved = isDeployed ? covered : storageOf(set, "covered", "possible");
  return selectTelling([...saved, ...brought]).some(
    ({ source }) => source !== null && data?.fillingOf(source, facts, resource) === "filled",
  );
}

async function refuseOtherImages(
  order: RestoreOrder,
  data: RoleData,
  images: ReadonlyMap<string, string>,
  setting: RestoreSetting,
): Promise<void> {
  const changes = describeOtherImages(images, data.set.images);
  if (changes.length === 0 || order.keepsImages) return;

  // A rollback has chosen its release already, so no other is offered.
  const release =
    order.kind === "rollback" ? null : await findReleaseWithImages(order.node, data, images, setting.initialHistory);
  if (order.to !== null && order.to === release) return;

  const keep = stepOf(
    { ...order, to: null, keepsImages: true },
    "keeps the present images, which must be able to read that data, and runs their jobs",
  );
  const rest = order.unit === null ? "; it restores no other role, so repeat your command afterwards" : "";
  const back =
    release &&
    stepOf(
      { ...order, unit: data.role.unit, to: release },
      discarding(`undoes the later release, and holds the role${rest}`),
    );
  throw refusal(
    "other-images",
    `other images wrote the data of ${data.set.name}: ${changes.join(", ")}`,
    back ? [keep, back] : [keep],
  );
}

/** A job or a command can convert data without a new image. */
async function refuseLaterWriter(
  order: RestoreOrder,
  { role, set }: RoleData,
  records: readonly string[],
  { observed, history }: RestoreSetting,
): Promise<void> {
  if (order.keepsImages || order.to !== null) return;

  const judgment = await judgeSnapshot(order.node.name, { role: declaredRole(role, observed), set }, records, history);
  if (judgment === null || judgment.verdict === "allowed") return;

  const keep = stepOf(
    { ...order, keepsImages: true },
    "keeps the present release, which must be able to read that data",
  );
  throw refusal("other-images", `a later release wrote the data of ${set.name}: ${describeObjections(judgment)}`, [
    keep,
  ]);
}

async function refuseLaterCommands(
  order: RestoreOrder,
  { role, set }: RoleData,
  { observed, history }: RestoreSetting,
): Promise<void> {
  if (order.keepsImages || order.to !== null) return;
  // `rollback` has asked the judge already.
  if (role.returnsFrom !== undefined) return;

  const judgment = await judgeCommands(role, observed, history);
  if (judgment.verdict === "allowed") return;

  const accept = stepOf(
    { ...order, keepsImages: true },
    "starts the earlier release, which must be able to work with the rest",
  );
  throw refusal("other-images", `${describeObjections(judgment)}, and only ${set.name} goes back`, [accept]);
}

function refuseUnknownSnapshot(
  order: RestoreOrder,
  { role, set }: RoleData,
  { repository }: SnapshotList,
  { asked, advice: others }: KnownRepositories,
): Error {
  const message = `the repository of ${repository} has no snapshot ${order.snapshot} of ${set.name} at ${asked}`;
  const listing = recommendCommand("backup", role.unit, order.node.name, "--list");

  const day = dayResembling(order.snapshot ?? "");
  const byDay = day === null ? [] : [stepOf({ ...order, snapshot: day }, "the last backup up to the end of that day")];
  return refusal("unknown-snapshot", message, [listing, ...byDay, ...others]);
}

function refuseOutdated(order: RestoreOrder, { resource, set }: RoleData): Error {
  const other = resource.expectedData?.other;
  const message = `${order.node.name} has handed ${set.name} over, so its own backups lack what was written since`;
  return refusal("later-snapshot", message, [
    ...(other?.hasLeft ? [stepOf({ ...order, from: other.node }, "moves it back")] : []),
    stepOf(
      { ...order, snapshot: LATEST },
      discarding("restores the state of the hand-over, without what was written since"),
    ),
  ]);
}

interface UnnamedData {
  readonly name: string;
  readonly list: SnapshotList;
  readonly overwrites: boolean;
  /** Whether its role has further data. */
  readonly hasOthers: boolean;
}

/** Without `--snapshot`, only the newest data may go to a node that has none. */
function refuseUnnamed(
  order: RestoreOrder,
  { name, list, overwrites, hasOthers }: UnnamedData,
  source: DataSource | null,
): void {
  // An id would restore only this part of the role's data.
  const offer = (count: number): Advice =>
    hasOthers
      ? [stepOf({ ...order, snapshot: LATEST }, "the newest backups of all its data; a time selects earlier ones")]
      : offerBackups(order, list, count);

  if (overwrites) {
    const message = `${order.node.name} has data in ${name}, so the snapshot that replaces it must be named`;
    if (!source?.isAnswering) throw refusal("data-exists", message, offer(OFFERED));

    const last = (effect: string | Discarding): Advice[number] => stepOf({ ...order, snapshot: LATEST }, effect);
    const again = [
      stepAfterFailure(order, true),
      last(discarding(`discards what was written since ${order.from} stopped`)),
    ];
    throw refusal(
      "data-exists",
      message,
      source.hasHandedOver ? again : [last(`takes a last backup on ${order.from}`)],
    );
  }

  const newest = chooseSnapshot(list.snapshots, null);
  if (newest === undefined || source?.isAnswering) return;
  if (source !== null) {
    const message = `${order.from} ${source.obstacle}, so what it has written since its ${describeSnapshot(newest)} would be missing`;
    throw refusal("source-unreachable", message, offer(1));
  }

  const later = list.snapshots.slice(0, list.snapshots.indexOf(newest)).find(({ state }) => state === "emptied");
  if (later === undefined) return;

  const message = `${name} has a later snapshot than its newest backup, in which some storage had become empty`;
  const emptied = stepOf({ ...order, snapshot: shortSnapshotId(later.id) }, describeSnapshot(later));
  throw refusal("later-snapshot", message, [...offer(1), emptied]);
}

/** Returns null if restic has read every snapshot. The data may be intact, so no start without it is offered. */
function refuseUnreadable(
  order: RestoreOrder,
  missing: readonly DataWithSnapshots[],
  due: readonly DataWithSnapshots[],
): Error | null {
  const list = missing.find((entry) => entry.list.hasUnreadable)?.list;
  if (list === undefined) return null;

  const names = abbreviateList(missing.map(({ data }) => data.set.name));
  const units = new Set(due.map(({ data }) => data.role.unit));
  const whole = [...units].filter((unit) => !missing.some(({ data }) => data.role.unit === unit));
  return refusal("unreadable-snapshot", `${describeUnreadableSnapshot(list)}, and may be the backup of ${names}`, [
    { ...stepOf(order), before: REPAIR_SNAPSHOT },
    ...whole.slice(0, OFFERED).map((unit) => stepOf({ ...order, unit }, `restores ${unit} meanwhile`)),
  ]);
}

/** Nothing says to which data or time an unreadable snapshot belongs, so only an id can pass it over. */
function refuseEarlierSnapshot(order: RestoreOrder, name: string, list: SnapshotList, readable: Snapshot): Error {
  const effect = discarding(`restores ${describeSnapshot(readable)}, without what the damaged one has`);
  return refusal("unreadable-snapshot", `${describeUnreadableSnapshot(list)}, and may be a newer backup of ${name}`, [
    { ...stepOf(order), before: REPAIR_SNAPSHOT },
    stepOf({ ...order, snapshot: shortSnapshotId(readable.id) }, effect),
  ]);
}

/** `--empty` is offered only if it leaves no backup unused. */
function refuseMissing(
  order: RestoreOrder,
  missing: readonly DataWithSnapshots[],
  count: number,
  unsaved: readonly string[],
  { asked, advice: others }: KnownRepositories,
): Error {
  const names = abbreviateList(missing.map(({ data }) => data.set.name));
  const way =
    missing.length < count
      ? stepOf({ ...order, allowsMissing: true }, discarding(`restores the rest, and starts ${names} without data`))
      : stepOf({ ...order, from: null, snapshot: null, isEmpty: true }, discarding("starts without the data"));

  const text = "check the repository's address, or name the node that had it with --from";
  const message = `the repository of ${missing[0]?.list.repository} has no backup of ${names} at ${asked}`;
  return unsaved.length === 0
    ? refusal("no-backup", message, [...others, { do: "follow", text }, way])
    : refusal("no-backup", `${message}; ${describeUnsaved(unsaved)}`, [...others, FILL_STORAGE, way]);
}

function offerBackups(order: RestoreOrder, { snapshots }: SnapshotList, count: number): Advice {
  const offer = (snapshot: Snapshot): Advice[number] =>
    stepOf({ ...order, snapshot: shortSnapshotId(snapshot.id) }, describeSnapshot(snapshot));
  return countingBackups(snapshots).slice(0, count).map(offer);
}
