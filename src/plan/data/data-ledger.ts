import type { DesiredState, Node } from "../../desired/desired-state.ts";
import { stageNameOf } from "../../desired/stage-of.ts";
import { compareText } from "../../kit/compare-text.ts";
import type { DataLedgerEntry as Entry } from "../../model/observed/data-ledger.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import {
  BACKUP_ASSET,
  type DataSet,
  type ExpectedData,
  lastingStorageOf,
  storageOf,
} from "../../resources/data/data-set.ts";
import { comparedAssignmentsOf } from "../../units/index.ts";
import { backupOf, dataOf, type RoleData } from "../../units/node-data.ts";
import { isOpenRename, listFormerData, mayContinue, renameNote } from "./renamed-moves.ts";

type Known = Pick<ObservedState, "states" | "reports" | "dataLedger" | "stackReadings">;

/** An entry, and whether main still gives the data to that node. */
export interface DataHolder extends Entry {
  readonly isDeclared: boolean;
}

/**
 * Returns which nodes have held which data, and which wait for it. It is empty until the fleet has a backup. A run stores it
 * before its first visit, because markers are lost with a replaced machine or a removed node, and because the first node of
 * a first rollout must not make the others wait. `imageVolumes` says which stacks the run has seen with and without volumes
 * that only their images declare.
 */
export function listDataHolders(
  state: DesiredState,
  known: Known,
  imageVolumes: ReadonlyMap<string, boolean> = new Map(),
): readonly DataHolder[] {
  const roles = new Map(state.nodes.map((node) => [node, comparedAssignmentsOf(node, state)]));
  if (known.dataLedger === undefined && ![...roles.values()].some(backupOf)) return [];

  const nodes = new Map(state.nodes.flatMap((node) => [...node.aliases, node.name].map((name) => [name, node])));
  const placeOf = (name: string, before?: Entry): Pick<Entry, "node" | "aliases" | "stage"> => {
    const node = nodes.get(name);
    if (node === undefined) return { node: name, aliases: before?.aliases ?? [], stage: before?.stage ?? null };
    return { node: node.name, aliases: [...node.aliases], stage: stageNameOf(node, state) };
  };
  const entries = new Map<string, Entry>();
  const put = (entry: Entry): void => void entries.set(keyOf(entry), entry);

  // Start from the stored entries, under the names that their nodes have today.
  const sets = [...roles].flatMap(([node, own]) => dataOf(own).map(({ set }) => ({ node, set })));
  const lasting = new Set(sets.filter(({ node, set }) => isLasting(node, set, known)).map(({ set }) => set.name));
  const isDisposable = (data: string): boolean => imageVolumes.get(data) === false && !lasting.has(data);
  const earlier = (known.dataLedger ?? []).map((entry) => ({ ...entry, ...placeOf(entry.node, entry) }));
  earlier.filter(({ data, note }) => note === undefined && !isDisposable(data)).forEach(put);

  const stored = new Set([...entries.values()].map(({ data }) => data));
  const isListed = (data: string): boolean => lasting.has(data) || stored.has(data);
  const declared = sets
    .filter(({ set }) => isListed(set.name) || imageVolumes.get(set.name))
    .map(({ node, set }) => ({ data: set.name, ...placeOf(node.name) }));

  // An image's volume shows only after the first node of its rollout.
  const firstRollouts = listFirstRollouts(earlier);
  const revealed = declared.filter((entry) => !isListed(entry.data) && firstRollouts.has(keyOf(entry)));
  for (const entry of revealed) put({ ...entry, state: "new", machine_id: null });

  const names = new Set([...stored, ...declared.map(({ data }) => data)]);
  const wanted = new Set(declared.map(keyOf));
  listAbandonedMoves([...entries.values()], wanted).forEach(put);

  // A node holds what it has verified.
  const arrived: Entry[] = [];
  for (const { data, node, machine_id } of listVerified(known).filter((holder) => names.has(holder.data))) {
    const before = entries.get(keyOf({ data, node }));
    const isWanted = wanted.has(keyOf({ data, node }));
    if (before?.state === "succeeded" && !isWanted) continue;

    // A node keeps its marker until its role is released, which may be after the role has come back.
    const state = isWanted && hasHandedOver(node, data, known) ? "awaited" : "held";
    if (before?.state === "awaited" && state === "held") arrived.push(before);
    const from = state === "awaited" && before?.from !== undefined && { from: before.from };
    put({ data, ...placeOf(node, before), state, machine_id, ...from });
  }

  // A move ends when its data has arrived.
  const listed = (): readonly DataHolder[] =>
    [...entries.values()].map((entry) => ({ ...entry, isDeclared: wanted.has(keyOf(entry)) }));
  for (const holder of arrived) {
    const source = findPredecessor(holder, listed());
    if (source !== undefined) put({ ...source, state: "succeeded" });
  }

  // Every other node that declares the data either waits for it, or is new.
  const kept = listed().filter(({ state, isDeclared }) => state === "held" || (state === "succeeded" && !isDeclared));
  const holders = Map.groupBy(
    kept.filter(({ state }) => state === "held"),
    ({ data }) => data,
  );
  const unknown = declared.filter(({ data }) => !stored.has(data) && !holders.has(data));
  const renames = listRenames({ unknown, declared }, sets, kept, known);
  const coming = declared.flatMap((holder): DataHolder | [] => {
    const { state: before, from } = entries.get(keyOf(holder)) ?? {};
    if (before === "held") return [];

    const others = holders.get(holder.data)?.filter((other) => sharesStage(holder, other)) ?? [];
    // A renamed stack may get another node while it waits.
    const isNoted = earlier.some((note) => listFormerData(holder.data, [note]).length > 0 && sharesStage(holder, note));
    const isRenamed = renames.has(keyOf(holder)) || (isNoted && before === undefined && others.length === 0);
    const state = isAwaited(before, others) || isRenamed ? "awaited" : "new";
    return { ...holder, state, machine_id: null, ...(from !== undefined && { from }), isDeclared: true };
  });

  // The remaining entries are notes: on backups, on the volumes of images, on stacks without storage, and on renames.
  const withBackup = [...roles].filter(([, own]) => backupOf(own) !== null);
  const backups = listBackups(
    withBackup.map(([node]) => placeOf(node.name)),
    earlier,
    kept,
  );

  const undeclared = new Set(
    sets
      .filter(({ set }) => storageOf(set, "covered", "possible", "disposable").length === 0)
      .map(({ set }) => set.name),
  );
  const noted = listDataWithVolumes(earlier);
  const hasImageVolumes = ({ data, node }: Entry): boolean =>
    imageVolumes.get(data) ?? (noted.has(data) || (undeclared.has(data) && wasSaved(node, data, known)));
  const volumes = kept
    .filter((holder) => holder.state === "held" && hasImageVolumes(holder))
    .map((holder): DataHolder => ({ ...holder, note: "volumes", isDeclared: false }));

  const unlisted = sets
    .filter(({ set }) => !names.has(set.name))
    .map(({ node, set }) => ({ data: set.name, ...placeOf(node.name) }));
  const stateless = listStateless(unlisted, { ...known, dataLedger: earlier }, imageVolumes);

  const waiting = coming.filter(({ state }) => state === "awaited");
  const stillNoted = earlier.filter(
    (note) =>
      waiting.some(({ data }) => listFormerData(data, [note]).length > 0) ||
      (isOpenRename(note, kept) && !coming.some(({ data }) => listFormerData(data, [note]).length > 0)),
  );
  const renamed = new Map([...stillNoted, ...[...renames.values()].flat()].map((note) => [keyOf(note), note]));
  const notes = [
    ...backups,
    ...volumes,
    ...stateless,
    ...[...renamed.values()].map((note) => ({ ...note, isDeclared: false })),
  ];

  return [...kept, ...coming, ...notes].sort((a, b) => compareText(keyOf(a), keyOf(b)));
}

function listDataWithVolumes(entries: readonly Entry[]): ReadonlySet<string> {
  return new Set(entries.filter(({ note }) => note === "volumes").map(({ data }) => data));
}

/**
 * Returns the notes for each new stack that may continue one which has just left its stage, by the key of its entry. A node
 * that has had the former stack judges a rename by itself.
 */
function listRenames(
  { unknown, declared }: Readonly<Record<"unknown" | "declared", readonly Omit<Entry, "state" | "machine_id">[]>>,
  sets: readonly { readonly node: Node; readonly set: DataSet }[],
  holders: readonly DataHolder[],
  known: Known,
): ReadonlyMap<string, readonly Entry[]> {
  if (unknown.length === 0) return new Map();

  const verified = new Set(listVerified(known).map(keyOf));
  const isStillVerified = ({ data, node, aliases }: Entry): boolean =>
    [node, ...aliases].some((name) => verified.has(keyOf({ data, node: name })));
  const keepsItsName = (former: Entry): boolean =>
    declared.some((place) => place.data === former.data && sharesStage(place, former));
  const departed = holders.filter(
    (holder) => holder.state === "held" && isStillVerified(holder) && !keepsItsName(holder),
  );

  const notes = unknown.map((place): readonly [string, readonly Entry[]] => {
    const { set } = sets.find(({ node, set }) => node.name === place.node && set.name === place.data) ?? {};
    const alike = departed.filter((former) => set && sharesStage(place, former) && mayContinue(set, former, known));
    const isLocal = alike.some(({ node }) => node === place.node);
    return [keyOf(place), isLocal ? [] : alike.map((former) => renameNote(place.data, former))];
  });
  return new Map(notes.filter(([, own]) => own.length > 0));
}

function selectStateless(entries: readonly Entry[], state: Entry["state"]): readonly Entry[] {
  return entries
    .filter((entry) => entry.note === "stateless" && entry.state === state)
    .map(({ note: _note, ...entry }) => entry);
}

function listFirstRollouts(entries: readonly Entry[]): ReadonlySet<string> {
  return new Set(selectStateless(entries, "new").map(keyOf));
}

function listStateless(
  unlisted: readonly Omit<Entry, "state" | "machine_id">[],
  known: Known,
  imageVolumes: ReadonlyMap<string, boolean>,
): readonly DataHolder[] {
  const firstRollouts = listFirstRollouts(known.dataLedger ?? []);
  const proven = new Set(selectStateless(known.dataLedger ?? [], "held").map(({ data }) => data));
  const started = new Set(listVerified(known).map(({ data }) => data));
  const isProven = (data: string): boolean => proven.has(data) || imageVolumes.get(data) === false;

  return unlisted
    .filter((place) => isProven(place.data) || !started.has(place.data) || firstRollouts.has(keyOf(place)))
    .map((place) => ({
      ...place,
      note: "stateless",
      state: isProven(place.data) ? "held" : "new",
      machine_id: null,
      isDeclared: false,
    }));
}

export interface UnlistedMove {
  readonly data: RoleData;
  /** The active nodes that can tell whether it has volumes. */
  readonly sources: readonly Node[];
  /** Whether an earlier run has seen it without any. */
  readonly wasStateless: boolean;
}

/** Lists the stacks without any known storage that have run on some node, and have yet to start on one that has joined since. */
export function listUnlistedMoves(state: DesiredState, known: Known): readonly UnlistedMove[] {
  const holders = listDataHolders(state, known);
  if (holders.length === 0) return [];

  const listed = new Set(holders.filter(({ note }) => note === undefined).map(({ data }) => data));
  const stateless = new Set(selectStateless(holders, "held").map(({ data }) => data));
  const firstRollouts = listFirstRollouts(holders);
  const verified = new Set(listVerified(known).map(keyOf));
  const isAmong = (keys: ReadonlySet<string>, { name, aliases }: Node, { set }: RoleData): boolean =>
    [name, ...aliases].some((node) => keys.has(keyOf({ data: set.name, node })));
  const declaredOn = (node: Node): readonly RoleData[] => dataOf(comparedAssignmentsOf(node, state));

  const coming = new Map<string, RoleData>();
  for (const node of state.nodes)
    for (const data of declaredOn(node).filter(({ set }) => !listed.has(set.name)))
      if (!isAmong(verified, node, data) && !isAmong(firstRollouts, node, data)) coming.set(data.set.name, data);

  return [...coming].map(([name, data]) => {
    const having = state.nodes.filter((node) => node.inactive === undefined && isAmong(verified, node, data));
    const leaving = having.filter((node) => !declaredOn(node).some(({ set }) => set.name === name));
    const wasStateless = stateless.has(name);
    return { data, sources: wasStateless ? leaving : having, wasStateless };
  });
}

/** Lists the nodes with a `backup`, and those that had one when they left data behind. */
function listBackups(
  present: readonly Pick<Entry, "node" | "aliases" | "stage">[],
  earlier: readonly Entry[],
  holders: readonly DataHolder[],
): readonly DataHolder[] {
  const left = new Set(
    holders.filter(({ state, isDeclared }) => state === "held" && !isDeclared).map(({ node }) => node),
  );
  const former = earlier.filter(({ note, node }) => note === "backup" && left.has(node));
  const places = new Map([...former, ...present].map((place) => [place.node, place]));

  return [...places.values()].map((place) => ({
    ...place,
    data: BACKUP_ASSET,
    note: "backup",
    state: "held",
    machine_id: null,
    isDeclared: false,
  }));
}

/** The target of a move may have started, and taken writes, without ever being verified. Its source's copy is then outdated. */
function listAbandonedMoves(entries: readonly Entry[], wanted: ReadonlySet<string>): readonly Entry[] {
  return entries.flatMap(({ from, ...target }): readonly Entry[] => {
    const isAbandoned = from !== undefined && target.state === "awaited" && !wanted.has(keyOf(target));
    if (!isAbandoned) return [];

    const sources = entries.filter(
      (entry) =>
        entry.data === target.data && [entry.node, ...entry.aliases].includes(from) && !wanted.has(keyOf(entry)),
    );
    return [{ ...target, state: "held" }, ...sources.map((source): Entry => ({ ...source, state: "succeeded" }))];
  });
}

/** A node that joins two others, none of which has left, is a replica. Otherwise this may be a move. */
function isAwaited(before: Entry["state"] | undefined, holders: readonly DataHolder[]): boolean {
  if (before === "awaited" || holders.some(({ isDeclared }) => !isDeclared)) return true;
  return before !== "new" && holders.length === 1;
}

/** Each node that has waited takes the place of one that has left: the one that its restore named, or else the one that was offered. */
function findPredecessor(arrived: Entry, all: readonly DataHolder[]): DataHolder | undefined {
  const departed = all
    .filter(({ state, isDeclared }) => state === "held" && !isDeclared)
    .filter((holder) => holder.data === arrived.data && sharesStage(arrived, holder))
    .sort((a, b) => compareText(a.node, b.node));

  const { from } = arrived;
  if (from === undefined) return departed[0];
  return departed.find(({ node, aliases }) => [node, ...aliases].includes(from));
}

/** Without a known stage, as after the stages were introduced, a holder counts for all. */
export function sharesStage(one: Pick<Entry, "stage">, other: Pick<Entry, "stage">): boolean {
  return one.stage === null || other.stage === null || one.stage === other.stage;
}

function keyOf({ note, data, former, node }: Pick<Entry, "note" | "data" | "former" | "node">): string {
  const subject = note === undefined ? data : `${note}:${data}`;
  return former === undefined ? `${subject} ${node}` : `${subject} ${former} ${node}`;
}

/** A reported backup reveals an image's volume too, unless it is from before some storage became disposable. */
function isLasting({ name }: Node, set: DataSet, known: Known): boolean {
  const isRevealed = wasSaved(name, set.name, known) && storageOf(set, "disposable").length === 0;
  return isRevealed || lastingStorageOf(set).length > 0;
}

function wasSaved(node: string, data: string, { reports }: Known): boolean {
  return reports.get(node)?.backups?.find(({ name }) => name === data)?.backed_up_at != null;
}

function hasHandedOver(node: string, data: string, { reports }: Known): boolean {
  const found = reports.get(node)?.items.map(({ action_to_apply }) => action_to_apply.params) ?? [];
  return found.some((params) => params?.awaits_data === data && params.is_outdated === true);
}

function listVerified({ states }: Known): readonly Pick<Entry, "data" | "node" | "machine_id">[] {
  return [...states.values()].flatMap(({ node, markers }) =>
    markers
      .filter(({ result }) => result !== "released")
      .flatMap(({ result, proved, machine_id }) => {
        // An unfinished visit may be the first on another machine.
        const machine = result === "converged" ? machine_id : null;
        return (proved?.resources ?? []).flatMap(({ type, removal }) =>
          removal ? { data: `${type}:${removal.name ?? removal.path}`, node, machine_id: machine } : [],
        );
      }),
  );
}

/** Returns the data that each node must not start without, by node and name. It or the other holder must have a `backup`. */
export function expectedDataOf(holders: readonly DataHolder[]): ReadonlyMap<string, ReadonlyMap<string, ExpectedData>> {
  const byData = Map.groupBy(
    holders.filter(({ note }) => note === undefined),
    ({ data }) => data,
  );
  const withVolumes = listDataWithVolumes(holders);
  const renames = holders.filter(({ note }) => note === "renamed");
  const expectation = (holder: DataHolder): readonly [string, ExpectedData] => {
    const others = (byData.get(holder.data) ?? []).filter(
      (other) => other !== holder && other.state === "held" && sharesStage(holder, other),
    );
    const source = others.find(({ isDeclared }) => !isDeclared) ?? others[0];
    const other = source === undefined ? null : { node: source.node, hasLeft: !source.isDeclared };

    const hasImageVolumes = withVolumes.has(holder.data);
    const expected = { machineId: holder.machine_id, other, hasImageVolumes };
    if (holder.state === "held") return [holder.data, { ...expected, from: null }];

    const noted = renames.filter((note) => sharesStage(holder, note));
    const formerly = other === null ? listFormerData(holder.data, noted) : [];
    if (formerly[0] === undefined) return [holder.data, { ...expected, from: other }];
    return [holder.data, { ...expected, from: { node: formerly[0].node, hasLeft: true }, formerly }];
  };

  const byNode = Map.groupBy(
    holders.filter(({ state, isDeclared }) => state !== "new" && isDeclared),
    ({ node }) => node,
  );

  const withBackup = new Set(holders.filter(({ note }) => note === "backup").map(({ node }) => node));
  const expectationsOn = (node: string, own: readonly DataHolder[]): ReadonlyMap<string, ExpectedData> =>
    new Map(own.map(expectation).filter(([, { from }]) => withBackup.has(node) || withBackup.has(from?.node ?? node)));
  return new Map([...byNode].map(([node, own]) => [node, expectationsOn(node, own)]));
}

export function ledgerEntriesOf(holders: readonly DataHolder[]): readonly Entry[] {
  return holders.map(({ isDeclared: _isDeclared, ...entry }) => entry);
}
