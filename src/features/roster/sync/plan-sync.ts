import type { Fleet, Node } from "../../../desired/desired-state.ts";
import { readDraft } from "../../../desired/draft.ts";
import type { EditRequest } from "../../../desired/edit/guarded-edit.ts";
import type { NodeChange } from "../../../desired/edit/node-change.ts";
import { setNode } from "../../../desired/edit/node-edits.ts";
import { formatFlowMap, formatYamlString } from "../../../desired/edit/yaml-text.ts";
import { knownHostsText } from "../../../desired/key-fingerprints.ts";
import { fileKind, KNOWN_HOSTS, nodeFile } from "../../../desired/layout.ts";
import { withFleetDefaults } from "../../../desired/schema/node.ts";
import type { Diagnostic } from "../../../kit/diagnostic.ts";
import { knownHostName, replaceHostKeys } from "../../../kit/ssh/host-names.ts";
import { type KnownHosts, lookUpHostIdentity, parseKnownHosts } from "../../../kit/ssh/known-hosts.ts";
import { formatPublicKey, type PublicKey } from "../../../kit/ssh/public-key.ts";
import type { FileWrite } from "../../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import { LISTED_KEYS, type ListedNode, type MatchedNode } from "./listed-node.ts";
import { findSyncConflicts } from "./sync-conflicts.ts";

export interface SyncRequest {
  readonly source: string;
  readonly nodes: readonly ListedNode[];
  readonly prune: boolean;
}

export interface ChangedNode {
  readonly name: string;
  /** The keys of its file that change, and `host_key`. */
  readonly keys: readonly string[];
  /** True if it has none of the host keys that the roster knew. */
  readonly isNewMachine: boolean;
}

export interface SyncPlan {
  readonly writes: readonly FileWrite[];
  readonly added: readonly string[];
  readonly changed: readonly ChangedNode[];
  /** The nodes of the source that the input lacks. The writes remove them only with `prune`. */
  readonly vanished: readonly string[];
  /** The names of all nodes of the input, as the roster has them. */
  readonly listed: readonly string[];
}

/** Computes the edit that makes the nodes of one source equal to a list. */
export function planSync(
  files: DesiredFiles,
  { source, nodes: input, prune }: SyncRequest,
): SyncPlan | { readonly diagnostics: readonly Diagnostic[] } {
  const draft = readDraft(files);
  // The source and address of a node with an invalid file are unknown.
  const unreadable = draft.diagnostics.filter(
    ({ severity, file }) => severity === "error" && ["fleet", "node"].includes(fileKind(file).kind),
  );
  if (draft.fleet === null || unreadable.length > 0) return { diagnostics: unreadable };
  const { defaults } = draft.fleet.value;
  const roster = draft.nodes.map(({ value }) => withFleetDefaults(value, defaults));
  const matched = matchNodes(input, roster, defaults);
  const names = new Set(matched.map(({ name }) => name));
  const unlisted = roster.filter(({ name }) => !names.has(name));
  const vanished = unlisted.filter((node) => node.source === source);
  const removed = prune ? vanished : [];
  const staying = prune ? unlisted.filter((node) => node.source !== source) : unlisted;
  const conflicts = findSyncConflicts(source, matched, staying);
  if (conflicts.length > 0) return { diagnostics: conflicts };

  const knownBefore = knownHostsText(files);
  const hosts = { known: parseKnownHosts(knownBefore), owners: Map.groupBy(roster, hostOf) };
  const edits = matched.map((node) => editNode(node, keyChangeOf(node, hosts), { source, files, defaults }));
  const diagnostics = edits.flatMap(({ request }) => ("diagnostics" in request ? request.diagnostics : []));
  if (diagnostics.length > 0) return { diagnostics };
  const needed = new Set([...staying.map(hostOf), ...matched.map(({ host }) => host)]);
  const abandoned = roster.map(hostOf).filter((host) => !needed.has(host));
  const newKeys = new Map<string, readonly string[]>([
    ...abandoned.map((host) => [host, []] as const),
    ...edits.flatMap(({ host, hostKeys }) =>
      hostKeys === null ? [] : [[host, hostKeys.map(formatPublicKey)] as const],
    ),
  ]);
  const known = newKeys.size === 0 ? knownBefore : replaceHostKeys(knownBefore, newKeys);
  return {
    writes: [
      // The keys go first, so that a killed edit never leaves a new node with the key of an old machine.
      ...(known === knownBefore ? [] : [{ path: KNOWN_HOSTS, text: known }]),
      ...removed.map(({ name }) => ({ path: nodeFile(name), text: null })),
      ...edits.flatMap(({ request }) => ("writes" in request ? request.writes : [])),
    ],
    added: matched.flatMap(({ name, before }) => (before === undefined ? name : [])),
    changed: edits.flatMap(({ change }) => change ?? []),
    vanished: vanished.map(({ name }) => name),
    listed: [...names],
  };
}

function hostOf({ address, port }: Node): string {
  return knownHostName(address, port);
}

/** A renamed node is found by its alias, so the input can keep the old name. */
function matchNodes(
  input: readonly ListedNode[],
  roster: readonly Node[],
  defaults: Fleet["defaults"],
): readonly MatchedNode[] {
  const byName = new Map(roster.flatMap((node) => [node.name, ...node.aliases].map((name) => [name, node] as const)));
  return input.map((listed) => {
    const before = byName.get(listed.name);
    const port = Number(listed.keys.port ?? before?.port ?? defaults.port);
    return { name: before?.name ?? listed.name, listed, before, port, host: knownHostName(listed.keys.address, port) };
  });
}

interface KnownMachines {
  readonly known: KnownHosts;
  /** The nodes of the roster, by their names in known_hosts. */
  readonly owners: ReadonlyMap<string, readonly Node[]>;
}

interface KeyChange {
  /** The new keys of the node's address, or null if known_hosts stays as it is. */
  readonly hostKeys: readonly PublicKey[] | null;
  readonly isNewMachine: boolean;
}

/** Only the input can say that a key belongs to a machine. A key never follows a node, or stays for the next one. */
function keyChangeOf({ listed, before, host, port }: MatchedNode, { known, owners }: KnownMachines): KeyChange {
  const keysAt = (address: string, at: number): readonly PublicKey[] => lookUpHostIdentity(known, address, at).keys;
  const isIn = (keys: readonly PublicKey[]) => (key: PublicKey) => keys.some(({ base64 }) => base64 === key.base64);
  const given = listed.hostKeys;
  const staysAtAddress = before !== undefined && hostOf(before) === host;
  if (given.length === 0) {
    const isInherited = !staysAtAddress && owners.has(host);
    return { hostKeys: isInherited ? [] : null, isNewMachine: false };
  }

  const earlier = before === undefined ? [] : keysAt(before.address, before.port);
  const isNewMachine = earlier.length > 0 && !given.some(isIn(earlier));
  const isKnown = given.every(isIn(keysAt(listed.keys.address, port)));
  return { hostKeys: isKnown ? null : given, isNewMachine };
}

interface NodeEdit extends Pick<KeyChange, "hostKeys">, Pick<MatchedNode, "host"> {
  readonly request: EditRequest;
  readonly change: ChangedNode | null;
}

interface SyncContext {
  readonly source: string;
  readonly files: DesiredFiles;
  readonly defaults: Fleet["defaults"];
}

function editNode(
  { name, listed, before, host }: MatchedNode,
  { hostKeys, isNewMachine }: KeyChange,
  { source, files, defaults }: SyncContext,
): NodeEdit {
  if (before === undefined) {
    const writes = [{ path: nodeFile(name), text: listedNodeText(source, listed, defaults) }];
    return { host, hostKeys, request: { writes }, change: null };
  }

  const changes = [...fileChanges(source, listed, before), ...(isNewMachine ? forgetMachine(before) : [])];
  const keys = [...new Set(changes.map(({ key }) => key)), ...(hostKeys === null ? [] : ["host_key"])];
  return {
    host,
    hostKeys,
    request: changes.length === 0 ? { writes: [] } : setNode(name, changes)(files),
    change: keys.length === 0 ? null : { name, keys, isNewMachine },
  };
}

function fileChanges(source: string, { keys, labels }: ListedNode, before: Node): readonly NodeChange[] {
  const scalars = [["source", source] as const, ...LISTED_KEYS.map((key) => [key, keys[key]] as const)].flatMap(
    ([key, value]): NodeChange[] =>
      value === undefined || value === String(before[key] ?? "") ? [] : [{ do: "set", key, value }],
  );
  if (labels === null) return scalars;

  const old = new Map(Object.entries(before.labels));
  return [
    ...scalars,
    ...[...labels].flatMap(([entry, value]): NodeChange[] =>
      old.get(entry) === value ? [] : [{ do: "set-entry", key: "labels", entry, value }],
    ),
    ...[...old.keys()].flatMap((entry): NodeChange[] =>
      labels.has(entry) ? [] : [{ do: "remove-entry", key: "labels", entry }],
    ),
  ];
}

/** Removes the statements that were true only of the old machine. */
function forgetMachine({ machineId, claims }: Node): readonly NodeChange[] {
  const keys = [...(machineId === null ? [] : ["machine_id"]), ...(claims.length === 0 ? [] : ["claims"])];
  return keys.map((key) => ({ do: "remove", key }));
}

function listedNodeText(source: string, { name, keys, defaultClass, labels }: ListedNode, defaults: object): string {
  const stated = { ...keys, class: keys.class ?? defaultClass };
  const lines = LISTED_KEYS.flatMap((key) => {
    const value = stated[key];
    if (value === undefined || value === String(Reflect.get(defaults, key) ?? "")) return [];
    return `${key}: ${key === "port" ? value : formatYamlString(value)}\n`;
  });
  const labelLine =
    labels === null || labels.size === 0 ? "" : `labels: ${formatFlowMap(Object.fromEntries(labels))}\n`;
  return `name: ${formatYamlString(name)}\nsource: ${formatYamlString(source)}\n${lines.join("")}${labelLine}`;
}
