import { once } from "../kit/cached.ts";
import { compareText } from "../kit/compare-text.ts";
import { parseJson } from "../kit/parse-json.ts";
import { type DataLedgerEntry, dataLedgerSchema } from "../model/observed/data-ledger.ts";
import { markerId } from "../model/observed/marker.ts";
import {
  type Heartbeat,
  heartbeatSchema,
  type NodeReport,
  type NodeState,
  nodeReportSchema,
  nodeStateSchema,
  nodeTableSchema,
  type ReconciledRevision,
  reconciledSchema,
} from "../model/observed/node-record.ts";
import {
  DATA_LEDGER_FILE,
  FLEET_STATE_FILE,
  HEARTBEATS_FILE,
  liveReportPath,
  nodeReportPath,
  nodeStatePath,
  PROXIES_FILE,
  STACKS_FILE,
} from "../model/observed/observed-layout.ts";
import { newerFormatReason } from "../model/observed/stored-format.ts";
import { name as nodeName } from "../model/scalar.ts";
import type { ObservedFiles } from "../ports/observed-store.ts";
import { readFreezeLog } from "./freeze-log.ts";
import type { ObservedState } from "./observed-state.ts";
import { type ParseCache, parseCached } from "./read-cache.ts";
import { readSegments } from "./read-segments.ts";
import { readProxies } from "./reported-proxies.ts";
import { describeSchemaError, type Schema } from "./schema-fault.ts";
import { readStateWithSharedResources, type SharedResources } from "./shared-resources.ts";
import { readStackReadings } from "./stack-readings.ts";

type Damage = ObservedState["damaged"][number];

/** A command reads observed state several times, and little of it changes in between. */
const PARSED: ParseCache = new Map();

/**
 * Parses the observed branches. Invalid files are listed as damaged and treated as absent, so at worst a node is
 * verified again. Unknown files are ignored. `before` is a parse cache, which this call updates.
 */
export function readObservedState(
  observed: ObservedFiles,
  live: ObservedFiles,
  before: ParseCache | null = PARSED,
): ObservedState {
  const damaged: Damage[] = [
    ...foreignCommits("the observed state", observed),
    ...foreignCommits(HEARTBEATS_FILE, live),
  ];
  const reading = { damaged, before, shared: new Map() };
  const states = readEach(observed, STATE, reading);
  const newest = readEach(live, LIVE_REPORT, reading);

  const isOfNow = ([node, report]: [string, NodeReport]) => matches(report, states.get(node)) === null;
  const current = new Map([...newest].filter(isOfNow));
  const reports = new Map(current);
  // A run that died before it published leaves a live report that is older than what was recorded.
  for (const [node, recorded] of readEach(observed, REPORT, reading, current))
    reports.set(node, newerOf(newest.get(node), recorded, states.get(node)));
  for (const [node, report] of newest) if (!reports.has(node)) reports.set(node, report);

  const heartbeats = readHeartbeats(live, reading);
  const rollouts = readSegments(observed, damaged, before);
  const reconciled = readReconciled(observed, reading);
  const dataLedger = readDataLedger(observed, reading);
  const freezeLog = readFreezeLog(observed);
  damaged.push(...freezeLog.damaged);

  return {
    commit: observed.commit,
    reconciled,
    ...(dataLedger && { dataLedger }),
    states,
    reports,
    heartbeats,
    ...(live.paths.includes(PROXIES_FILE) && { proxies: readProxies(live) }),
    ...(live.paths.includes(STACKS_FILE) && { stackReadings: once(() => readStackReadings(live)) }),
    rollouts,
    ...(freezeLog.freezes.length > 0 && { freezes: freezeLog.freezes }),
    damaged: damaged.sort((a, b) => compareText(a.path, b.path) || compareText(a.message, b.message)),
  };
}

/** Reports commits by unauthorized writers as damage, so that users see that they were ignored. */
function foreignCommits(path: string, { foreign = [] }: ObservedFiles): readonly Damage[] {
  const [newest] = foreign;
  if (newest === undefined) return [];
  const more = foreign.length > 1 ? ` and ${foreign.length - 1} before it` : "";
  return [{ path, message: `commit ${newest.commit.slice(0, 12)}${more} is somebody else's: ${newest.why}` }];
}

/**
 * Picks the report that was compared with more of the current markers. The live report wins a tie, since every check
 * updates it.
 */
function newerOf(live: NodeReport | undefined, recorded: NodeReport, state: NodeState | undefined): NodeReport {
  if (live === undefined) return recorded;
  const own = matches(live, state) ?? Infinity;
  const other = matches(recorded, state) ?? Infinity;
  return own >= other ? live : recorded;
}

/**
 * Counts the current markers that a report was compared with, or returns null if it matches all of its units' markers.
 */
function matches({ against, digests }: NodeReport, state: NodeState | undefined): number | null {
  const compared = (state?.markers ?? []).filter((marker) => digests[marker.unit] !== undefined);
  const held = compared.filter((marker) => against[marker.unit] === markerId(marker));
  return held.length === compared.length ? null : held.length;
}

/** The damage found so far, and the caches used while reading. */
interface Reading {
  readonly damaged: Damage[];
  readonly before: ParseCache | null;
  readonly shared: SharedResources;
}

/** Describes a kind of per-node file: its paths and its schema. */
interface NodeFileKind<Value extends { readonly node: string }> {
  readonly path: RegExp;
  readonly pathOf: (node: string) => string;
  readonly schema: Schema<Value>;
  readonly fault: (value: Value) => string | null;
  /** A faster way to read a file that is as rollcall writes it. */
  readonly readShared?: (text: string, shared: SharedResources) => Value | null;
}

const STATE: NodeFileKind<NodeState> = {
  path: /^nodes\/[^/]+\/([^/]+)\/state\.json$/,
  pathOf: nodeStatePath,
  schema: nodeStateSchema,
  fault: ({ markers }) => {
    const units = new Set(markers.map(({ unit }) => unit));
    return units.size === markers.length ? null : "it has two markers of one unit";
  },
  readShared: readStateWithSharedResources,
};

const REPORT: NodeFileKind<NodeReport> = {
  path: /^nodes\/[^/]+\/([^/]+)\/report\.json$/,
  pathOf: nodeReportPath,
  schema: nodeReportSchema,
  fault: ({ node, items }) => (items.every(({ host }) => host === node) ? null : "it contains an item of another node"),
};

const LIVE_REPORT: NodeFileKind<NodeReport> = {
  ...REPORT,
  path: /^reports\/[^/]+\/([^/]+)\.json$/,
  pathOf: liveReportPath,
};

/** Reads all files of one kind, skipping the nodes in `known`. */
function readEach<Value extends { readonly node: string }>(
  files: ObservedFiles,
  kind: NodeFileKind<Value>,
  reading: Reading,
  known: ReadonlyMap<string, Value> = new Map(),
): Map<string, Value> {
  const values = new Map<string, Value>();
  for (const path of files.paths) {
    const [, node] = kind.path.exec(path) ?? [];
    if (node === undefined || known.has(node)) continue;
    const read = readNodeFile(files, { node, path, kind }, reading);
    if ("value" in read) values.set(node, read.value);
    else reading.damaged.push({ path, ...read });
  }
  return values;
}

export function readStoredReport(files: ObservedFiles, node: string): NodeReport | undefined {
  return readStored(files, node, REPORT);
}

export function readStoredNodeState(files: ObservedFiles, node: string): NodeState | undefined {
  return readStored(files, node, STATE);
}

/** Reads the file of one node. A damaged file counts as absent. */
function readStored<Value extends { readonly node: string }>(
  files: ObservedFiles,
  node: string,
  kind: NodeFileKind<Value>,
): Value | undefined {
  const read = readNodeFile(files, { node, path: kind.pathOf(node), kind }, { before: PARSED, shared: new Map() });
  return "value" in read ? read.value : undefined;
}

function readNodeFile<Value extends { readonly node: string }>(
  files: ObservedFiles,
  { node, path, kind }: { readonly node: string; readonly path: string; readonly kind: NodeFileKind<Value> },
  { before, shared }: Omit<Reading, "damaged">,
): Read<Value> {
  return parseCached(before, path, files.read(path), (text) => {
    const value = text === undefined ? null : kind.readShared?.(text, shared);
    return ofNode(node, path, kind, value ? { value } : readBy(text, kind.schema));
  });
}

/** Rejects a file whose content or path does not belong to the given node. */
function ofNode<Value extends { readonly node: string }>(
  node: string,
  path: string,
  kind: NodeFileKind<Value>,
  read: Read<Value>,
): Read<Value> {
  if ("message" in read) return read;
  const { value } = read;
  const message = value.node === node && kind.pathOf(node) === path ? kind.fault(value) : `it belongs to ${value.node}`;
  return message === null ? read : { message };
}

/** Reads the heartbeats of all nodes from one file. An invalid entry does not affect the others. */
function readHeartbeats(live: ObservedFiles, { damaged, before }: Reading): ReadonlyMap<string, Heartbeat> {
  if (!live.paths.includes(HEARTBEATS_FILE)) return new Map();
  const read = parseCached(before, HEARTBEATS_FILE, live.read(HEARTBEATS_FILE), heartbeatsOf);
  damaged.push(...read.damaged);
  return read.heartbeats;
}

function heartbeatsOf(text: string | undefined): {
  readonly heartbeats: ReadonlyMap<string, Heartbeat>;
  readonly damaged: readonly Damage[];
} {
  const heartbeats = new Map<string, Heartbeat>();
  const file = readBy(text, nodeTableSchema);
  if ("message" in file) return { heartbeats, damaged: [{ path: HEARTBEATS_FILE, ...file }] };

  const damaged: Damage[] = [];
  for (const [node, written] of Object.entries(file.value.nodes)) {
    const heartbeat = checked(written, heartbeatSchema);
    if (!nodeName.safeParse(node).success)
      damaged.push({ path: HEARTBEATS_FILE, message: `${node} is not a node name` });
    else if ("value" in heartbeat) heartbeats.set(node, heartbeat.value);
    else damaged.push({ path: HEARTBEATS_FILE, ...heartbeat, message: `${node}: ${heartbeat.message}` });
  }
  return { heartbeats, damaged };
}

function readReconciled(observed: ObservedFiles, { damaged, before }: Reading): ReconciledRevision | null {
  if (!observed.paths.includes(FLEET_STATE_FILE)) return null;
  const read = parseCached(before, FLEET_STATE_FILE, observed.read(FLEET_STATE_FILE), (text) =>
    readBy(text, reconciledSchema),
  );
  if ("value" in read) return read.value;
  damaged.push({ path: FLEET_STATE_FILE, ...read });
  return null;
}

/** A damaged ledger is built again from the markers. */
function readDataLedger(observed: ObservedFiles, { damaged, before }: Reading): readonly DataLedgerEntry[] | null {
  if (!observed.paths.includes(DATA_LEDGER_FILE)) return null;
  const read = parseCached(before, DATA_LEDGER_FILE, observed.read(DATA_LEDGER_FILE), (text) =>
    readBy(text, dataLedgerSchema),
  );
  if ("value" in read) return read.value.entries;
  damaged.push({ path: DATA_LEDGER_FILE, ...read });
  return null;
}

type Read<Value> = { readonly value: Value } | Omit<Damage, "path">;

function readBy<Value>(text: string | undefined, schema: Schema<Value>): Read<Value> {
  const written = parseJson(text);
  if (written === undefined) return { message: text === undefined ? "it cannot be read" : "it is not JSON" };
  return checked(written, schema);
}

function checked<Value>(written: unknown, schema: Schema<Value>): Read<Value> {
  const parsed = schema.safeParse(written);
  if (parsed.success) return { value: parsed.data };
  const newer = newerFormatReason(written, parsed.error.issues);
  return newer === null ? { message: describeSchemaError(parsed.error) } : { message: newer, newer: true };
}
