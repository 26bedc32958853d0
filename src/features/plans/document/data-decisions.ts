import type { DesiredState, Node } from "../../../desired/desired-state.ts";
import { stageNameOf } from "../../../desired/stage-of.ts";
import { abbreviateList } from "../../../kit/text.ts";
import { MAX_UNASKED_GIB } from "../../../model/data/unasked-storage.ts";
import { affectedNodes } from "../../../model/document/affected-nodes.ts";
import type { PlanDecision, PlannedUnit } from "../../../model/document/plan-document.ts";
import type { Known } from "../../../plan/data/data-ledger.ts";
import { listUnmovedData, type UnmovedData } from "../../../plan/data/unmoved-data.ts";
import {
  type DataSet,
  type DeclaredStorage,
  findLoadedStorage,
  hasRepository,
  lastingStorageOf,
  storageOf,
} from "../../../resources/data/data-set.ts";
import { resourceType } from "../../../resources/index.ts";
import type { Assignment } from "../../../units/contract.ts";
import { enforcedOf } from "../../../units/enforced.ts";
import { assignmentsOf, comparedAssignmentsOf } from "../../../units/index.ts";
import { backupOf, dataOf, repositoryAddressOf } from "../../../units/node-data.ts";

export interface DataChange {
  readonly state: DesiredState;
  readonly baseState: DesiredState | null;
  readonly observedState: Known;
  /** The nodes that the change gives another machine. */
  readonly replaced: ReadonlySet<string>;
}

type Statement = readonly [code: PlanDecision["code"], text: string];

/** Lists what a change means for the data on the nodes that it reaches. */
export function dataDecisions(units: readonly PlannedUnit[], change: DataChange): readonly PlanDecision[] {
  const reached = new Set(units.flatMap(affectedNodes));
  const former = new Map(change.baseState?.nodes.map((node) => [node.name, node]));
  const formerOf = (node: Node): Node | undefined =>
    [node.name, ...node.aliases].map((name) => former.get(name)).find(Boolean);

  // A node whose data moves is not reached until the move ends.
  const planned = new Set<string>(units.map(({ unit }) => unit));
  const moves = listUnmovedData(change.state, change.observedState);
  const found = change.state.nodes.flatMap((node) => [
    ...(reached.has(node.name) ? decisionsOn(node, formerOf(node), change) : []),
    ...listStayingData(node, formerOf(node), moves, change).filter(({ unit }) => planned.has(unit ?? "")),
  ]);

  const alike = Map.groupBy(found, ({ code, unit, subject, text }) => JSON.stringify([code, unit, subject, text]));
  return [...alike.values()].flatMap((those) =>
    those.slice(0, 1).map((first) => ({ ...first, nodes: those.flatMap(({ nodes }) => nodes).sort() })),
  );
}

function decisionsOn(node: Node, before: Node | undefined, change: DataChange): readonly PlanDecision[] {
  const roles = assignmentsOf(node, change.state);
  if (dataOf(roles).length === 0) return [];

  const formerRoles = before && change.baseState ? comparedAssignmentsOf(before, change.baseState) : [];
  const backup = backupOf(roles);
  const isSaved = hasRepository(backup);
  const wasSaved = hasRepository(backupOf(enforcedOf(formerRoles)));
  const names = new Set(dataOf(roles).map(({ set }) => set.name));
  const dropped = dataOf(formerRoles)
    .map(({ set }) => set)
    .filter(({ name }) => !names.has(name));

  const ofData = dataOf(roles).flatMap(({ role, set }) => {
    const former = dataOf(formerRoles).find((data) => data.set.name === set.name)?.set;
    const statements = [
      ...(former ? describeOtherStorage(former, set) : describeDroppedData(dropped, set)),
      ...describeMissingData(node.name, set, backup !== null, change),
      ...(isSaved ? describeCoverage(wasSaved ? former : undefined, set) : []),
      ...(wasSaved && !isSaved && former ? describeEndOfBackups(former) : []),
    ];
    return statements.map(([code, text]) => ({ code, unit: role.unit, subject: set.name, nodes: [node.name], text }));
  });
  return [...ofData, ...announceFirstBackup(node, roles, enforcedOf(formerRoles))];
}

/** A resource that is still declared, as absent or without `data`, has its own line in the plan. */
function listStayingData(
  node: Node,
  before: Node | undefined,
  moves: readonly UnmovedData[],
  { state, baseState }: DataChange,
): readonly PlanDecision[] {
  const formerData = before && baseState ? dataOf(comparedAssignmentsOf(before, baseState)) : [];
  if (formerData.length === 0) return [];

  const roles = comparedAssignmentsOf(node, state);
  const resources = roles.flatMap((role) => role.resources);
  const declared = new Set(resources.map((resource) => resourceType(resource.spec.type).data?.nameOf(resource)));
  const used = new Set(dataOf(roles).flatMap(({ set }) => set.storage.flatMap(({ source }) => source ?? [])));

  return formerData.flatMap(({ role, set }): PlanDecision | [] => {
    const lasting = lastingStorageOf(set);
    const left = lasting.filter(({ source }) => !used.has(source ?? ""));
    const hasImageVolumes = lasting.length === 0 && state.leftData?.get(node.name)?.includes(set.name) === true;
    if (declared.has(set.name) || (left.length === 0 && !hasImageVolumes)) return [];

    const places = abbreviateList(left.map(({ source, key }) => source ?? key)) || "the volumes of its images";
    const move = moves.find(({ data, from }) => data === set.name && from === node.name);
    const end = move === undefined ? "" : `, and ${abbreviateList(move.to)} gets a copy only from a restore`;
    const text = `its data stays on the node, in ${places}${end}`;
    return { code: "data-stays", unit: role.unit, subject: set.name, nodes: [node.name], text };
  });
}

function announceFirstBackup(
  node: Node,
  roles: readonly Assignment[],
  formerRoles: readonly Assignment[],
): readonly PlanDecision[] {
  const address = repositoryAddressOf(roles);
  const former = repositoryAddressOf(formerRoles);
  const unit = roles.find((role) => backupOf([role]) !== null)?.unit;
  if (unit === undefined || address === null || address === former) return [];

  const left = former === null ? "" : `; the earlier snapshots stay in ${former}, which a restore no longer reads`;
  const text = `a first backup starts about ten minutes later, and stalls the services that write data for a moment${left}`;
  return [{ code: "first-backup", unit, subject: address, nodes: [node.name], text }];
}

function describeOtherStorage(former: DataSet, set: DataSet): readonly Statement[] {
  const isKept = (storage: DeclaredStorage, place: string): boolean =>
    set.storage.some(({ source, places }) => source === storage.source && (source !== null || places.includes(place)));

  return storageOf(former, "covered", "presumed", "uncovered", "external").flatMap((storage) =>
    storage.places.flatMap((place): Statement[] => {
      const now = set.storage.find(({ places }) => places.includes(place));
      const isUnchanged = now === undefined ? isKept(storage, place) : now.source === storage.source;
      if (isUnchanged) return [];

      const from = storage.source ?? storage.key;
      const service = place.replace(/:.*/s, "");
      const loaded = findLoadedStorage(former, set).find(({ dump }) => dump?.service === service);
      const isReplacedByLoaded = loaded !== undefined && (now === undefined || now === loaded);
      if (isReplacedByLoaded) {
        const text = `${service} gets ${loaded.source ?? loaded.key}, loaded from a dump of ${from}, which stays on the node`;
        return [["other-storage", text]];
      }

      const to = now?.source ?? now?.key;
      const change = to === undefined ? `no longer gets ${from}` : `gets ${to} instead of ${from}`;
      return [["other-storage", `${place} ${change}, whose data stays on the node, and is not copied`]];
    }),
  );
}

/** Only the node knows which storage has files, so a plan names every likely rename. A directory's writer may be renamed with it. */
function describeDroppedData(dropped: readonly DataSet[], set: DataSet): readonly Statement[] {
  const usesOf = ({ places }: DeclaredStorage): readonly string[] =>
    places.length === 0 ? ["directory"] : places.map((place) => place.slice(place.indexOf(":")));
  const uses = new Set(lastingStorageOf(set).flatMap(usesOf));

  return dropped.flatMap((former): readonly Statement[] => {
    const left = lastingStorageOf(former)
      .filter((storage) => usesOf(storage).some((use) => uses.has(use)))
      .filter(({ source }) => source === null || !set.storage.some((storage) => storage.source === source));
    if (left.length === 0) return [];

    const sources = abbreviateList(left.map(({ source, key }) => source ?? key));
    const text = `it does not get ${sources} of ${former.name}, whose data stays on the node; for a rename, keep the former name and path`;
    return [["other-storage", text]];
  });
}

function describeMissingData(node: string, set: DataSet, hasBackup: boolean, change: DataChange): readonly Statement[] {
  const expected = change.state.expectedData?.get(node)?.get(set.name);
  const isNewMachine = change.replaced.has(node);
  if (expected === undefined) return describeReplica(node, set, change);
  if (expected.from === null && !isNewMachine) return [];

  // No restore brings data under another name.
  const former = abbreviateList((expected.formerly ?? []).map(({ data, node: holder }) => `${data} on ${holder}`));
  if (former !== "")
    return [
      [
        "data-missing",
        `it looks like ${former}, and waits instead of starting empty; move that first, and rename it afterwards`,
      ],
    ];

  const source = expected.from === null ? "" : ` from ${expected.from.node}`;
  const need = hasBackup ? "" : "; the node has no backup to restore with";
  const text = `with empty storage, it waits until a restore brings its data${source}, or starts it empty${need}`;
  return [["data-missing", text]];
}

/** The first half of a move in two changes looks the same. */
function describeReplica(node: string, set: DataSet, { state }: DataChange): readonly Statement[] {
  const own = state.nodes.find(({ name }) => name === node);
  const others = state.nodes.filter((other) => {
    const hasHeldIt = state.expectedData?.get(other.name)?.get(set.name)?.from === null;
    return hasHeldIt && own !== undefined && stageNameOf(other, state) === stageNameOf(own, state);
  });
  if (others.length === 0) return [];

  const names = abbreviateList(others.map(({ name }) => name));
  const text = `it starts as a replica, without the data of ${names}; for a move, take the role off the old node in this change`;
  return [["data-missing", text]];
}

function describeCoverage(former: DataSet | undefined, set: DataSet): readonly Statement[] {
  const isNew = (storage: DeclaredStorage): boolean =>
    !former?.storage.some(
      ({ key, use, dump }) => key === storage.key && use === storage.use && dump?.service === storage.dump?.service,
    );

  const describeNew = (
    code: PlanDecision["code"],
    storage: readonly DeclaredStorage[],
    remark: string,
  ): readonly Statement[] => {
    const keys = abbreviateList(storage.filter(isNew).map(({ key }) => key));
    return keys === "" ? [] : [[code, `${keys}${remark}`]];
  };

  const files = storageOf(set, "covered").filter(({ dump }) => !dump);
  const dumps = storageOf(set, "covered").filter(({ dump }) => dump);
  const stall = set.writers.length === 0 ? "" : `; each backup stalls ${abbreviateList(set.writers)} for a moment`;
  return [
    ...describeNew("backed-up", files, stall),
    ...describeNew(
      "backed-up",
      dumps,
      ", as a dump without a stall; the dump and the other files are saved at different times",
    ),
    ...describeNew("backed-up", storageOf(set, "possible"), `, if it gets files that git does not have${stall}`),
    ...describeNew(
      "backed-up",
      storageOf(set, "presumed"),
      `, unless it is a share or already has over ${MAX_UNASKED_GIB} GiB${stall}`,
    ),
    ...describeNew(
      "not-backed-up",
      storageOf(set, "uncovered").filter(({ source }) => source === null),
      "; backups and audits fail until you name it under data",
    ),
    ...describeNew(
      "not-backed-up",
      storageOf(set, "uncovered").filter(({ source }) => source !== null),
      ", as a path of the system; to save it, include it under data",
    ),
    ...describeNew("not-backed-up", storageOf(set, "disposable", "external"), ", as data declares"),
  ];
}

function describeEndOfBackups(former: DataSet): readonly Statement[] {
  return storageOf(former, "covered", "possible", "presumed").length === 0
    ? []
    : [["not-backed-up", "its backups end; the snapshots stay"]];
}
