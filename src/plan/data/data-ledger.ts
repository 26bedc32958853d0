import type { DesiredState, Node } from "../../desired/desired-state.ts";
import { stageNameOf } from "../../desired/stage-of.ts";
import { compareText } from "../../kit/compare-text.ts";
import type { DataLedgerEntry as Entry } from "../../model/observed/data-ledger.ts";
import { listVerifiedNames } from "../../model/observed/verified-names.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { type DataSet, type ExpectedData, lastingStorageOf, storageOf } from "../../resources/data/data-set.ts";
import { comparedAssignmentsOf } from "../../units/index.ts";
import { dataOf, type RoleData } from "../../units/node-data.ts";
import { isOpenRename, listFormerData, mayContinue, renameNote } from "./renamed-moves.ts";

export type Known = Pick<ObservedState, "states" | "reports" | "dataLedger" | "stackReadings">;

/** An entry, and whether main still gives the data to that node. */
export interface DataHolder extends Entry {
  readonly isDeclared: boolean;
}

/**
 * Returns which nodes have held which data, and which wait for it. A run stores it before its first visit, because markers
 * are lost with a replaced machine or a removed node. `imageVolumes` says which stacks the run has seen with and without
 * volumes that only their images declare.
 */
export function listDataHolders(
  state: DesiredState,
  known: Known,
  imageVolumes: ReadonlyMap<string, boolean> = new Map(),
): readonly DataHolder[] {
  const sets = state.nodes.flatMap((node) =>
    dataOf(comparedAssignmentsOf(node, state)).map(({ set }) => ({ node, set })),
  );
  if (known.dataLedger === undefined && sets.length === 0) return [];

  const nodes = new Map(state.nodes.flatMap((node) => [...node.aliases, node.name].map((name) => [name, node])));
  const placeOf = (name: string, before?: Entry): Pick<Entry, "node" | "aliases" | "stage"> => {
    const node = nodes.get(name);
    if (node === undefined) return { node: name, aliases: before?.aliases ?? [], stage: before?.stage ?? null };
    return { node: node.name, aliases: [...node.aliases], stage: stageNameOf(node, state) };
  };
  const entries = new Map<string, Entry>();
  const put = (entry: Entry): void => void entries.set(keyOf(entry), entry);

  // Start from the stored entries, under the names that their nodes have today.
  const lasting = new Set(sets.filter(({ node, set }) => isLasting(node, set, known)).map(({ set }) => set.name));
  const isDisposable = (data: string): boolean => imageVolumes.get(data) === false && !lasting.has(data);
  const earlier = (known.dataLedger ?? []).map((entry) => ({ ...entry, ...placeOf(entry.node, entry) }));
  earlier.filter(({ data, note }) => note === undefined && !isDisposable(data)).forEach(put);

  const stored = new Set([...entries.values()].map(({ data }) => data));
  const isListed = (data: string): boolean => lasting.has(data) || stored.has(data);
  const declared = sets
    .filter(({ set }) => isListed(set.name) || imageVolumes.get(set.name))
    .map(({ node, set }) => ({ data: set.name, ...placeOf(node.name) }));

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
    // A node that joins others, none of which has left, is a replica.
    const isMove = before === "awaited" || others.some(({ isDeclared }) => !isDeclared);
    const state = isMove || isRenamed ? "awaited" : "new";
    return { ...holder, state, machine_id: null, ...(from !== undefined && { from }), isDeclared: true };
  });

  // The remaining entries are notes: on the volumes of images, on stacks without storage, and on renames.
  const undeclared = new Set(
    sets
      .filter(({ set }) => storageOf(set, "covered", "possible", "presumed", "disposable").length === 0)
      .map(({ set }) => set.name),
  );
  const noted = listDataWithVolumes(earlier);
  const hasImageVolumes = ({ data, node }: Entry): boolean =>
    imageVolumes.get(data) ?? (noted.has(data) || (undeclared.has(data) && wasSaved(node, data, known)));
  const volumes = kept
    .filter((holder) => holder.state === "held" && hasImageVolumes(holder))
    .map((holder): DataHolder => ({ ...holder, note: "volumes", isDeclared: false }));

  const wasStateless = listStatelessData(earlier);
  const stateless = sets
    .filter(({ set }) => !names.has(set.name) && (wasStateless.has(set.name) || imageVolumes.get(set.name) === false))
    .map(({ node, set }): DataHolder => {
      const place = placeOf(node.name);
      return { data: set.name, ...place, note: "stateless", state: "held", machine_id: null, isDeclared: false };
    });

  const waiting = coming.filter(({ state }) => state === "awaited");
  const stillNoted = earlier.filter(
    (note) =>
      waiting.some(({ data }) => listFormerData(data, [note]).length > 0) ||
      (isOpenRename(note, kept) && !coming.some(({ data }) => listFormerData(data, [note]).length > 0)),
  );
  const renamed = new Map([...stillNoted, ...[...renames.values()].flat()].map((note) => [keyOf(note), note]));
  const notes = [...volumes, ...stateless, ...[...renamed.values()].map((note) => ({ ...note, isDeclared: false }))];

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

function listStatelessData(entries: readonly Entry[]): ReadonlySet<string> {
  return new Set(entries.filter(({ note }) => note === "stateless").map(({ data }) => data));
}

export interface UnlistedMove {
  readonly data: RoleData;
  /** The active nodes that can tell whether it has volumes. */
  readonly sources: readonly Node[];
  /** Whether an earlier run has seen it without any. */
  readonly wasStateless: boolean;
}

/** Lists the stacks without any known storage that have left one node, and have yet to start on another. */
export function listUnlistedMoves(state: DesiredState, known: Known): readonly UnlistedMove[] {
  const holders = listDataHolders(state, known);
  const listed = new Set(holders.filter(({ note }) => note === undefined).map(({ data }) => data));
  const stateless = listStatelessData(holders);
  const verified = Map.groupBy(listVerified(known), ({ data }) => data);

  const unlisted = state.nodes.flatMap((node) =>
    dataOf(comparedAssignmentsOf(node, state))
      .filter(({ set }) => !listed.has(set.name))
      .map((data) => ({ node, data })),
  );
  const namesOf = ({ name, aliases }: Node): readonly string[] => [name, ...aliases];

  return [...Map.groupBy(unlisted, ({ data }) => data.set.name)].flatMap(([name, places]): UnlistedMove | [] => {
    const having = new Set(verified.get(name)?.map(({ node }) => node));
    const left = having.difference(new Set(places.flatMap(({ node }) => namesOf(node))));
    const coming = places.find(({ node }) => !namesOf(node).some((own) => having.has(own)));
    if (coming === undefined || left.size === 0) return [];

    const wasStateless = stateless.has(name);
    const asked = wasStateless ? left : having;
    const sources = state.nodes.filter(
      (node) => node.inactive === undefined && namesOf(node).some((own) => asked.has(own)),
    );
    return { data: coming.data, sources, wasStateless };
  });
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
    markers.flatMap((marker) => {
      // An unfinished visit may be the first on another machine.
      const machine_id = marker.result === "converged" ? marker.machine_id : null;
      return listVerifiedNames(marker).map((data) => ({ data, node, machine_id }));
    }),
  );
}

/** Returns the data that each node must not start without, by node and name. */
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

  return new Map([...byNode].map(([node, own]) => [node, new Map(own.map(expectation))]));
}

/** Returns the data that each node has, although main no longer gives it to that node. */
export function leftDataOf(holders: readonly DataHolder[]): ReadonlyMap<string, readonly string[]> {
  const left = holders.filter(({ note, isDeclared }) => note === undefined && !isDeclared);
  return new Map([...Map.groupBy(left, ({ node }) => node)].map(([node, own]) => [node, own.map(({ data }) => data)]));
}

export function ledgerEntriesOf(holders: readonly DataHolder[]): readonly Entry[] {
  return holders.map(({ isDeclared: _isDeclared, ...entry }) => entry);
}
