import type { DataLedgerEntry } from "../model/observed/data-ledger.ts";
import { type Marker, markerId } from "../model/observed/marker.ts";
import type { Heartbeat, NodeReport, NodeState, ReconciledRevision } from "../model/observed/node-record.ts";
import {
  DATA_LEDGER_FILE,
  FLEET_STATE_FILE,
  nodeReportPath,
  nodeStatePath,
} from "../model/observed/observed-layout.ts";
import type { RolloutEvent } from "../model/observed/rollout-event.ts";
import { STORED_FORMAT } from "../model/observed/stored-format.ts";
import { isActionUnit } from "../model/operator-action.ts";
import type { ObservedFiles } from "../ports/observed-store.ts";
import { mergedReport, type NewReport } from "./merge-report.ts";
import { moveRenamedNodeData, type ObservedState, type RenamedNode } from "./observed-state.ts";
import { readStoredNodeState, readStoredReport } from "./read-observed-state.ts";
import { dataLedgerText, nodeReportText, nodeStateText, reconciledText } from "./stored-files.ts";

/** A pending change to observed state, other than a rollout event. It is replayed on top of concurrent writes. */
export type RecordedChange =
  /** Sets a marker. `machineId` identifies the machine that answered; if undefined, the known id is kept. */
  | { readonly kind: "marker"; readonly node: string; readonly machineId?: string | null; readonly marker: Marker }
  | { readonly kind: "looked"; readonly node: string; readonly newReport: NewReport }
  /** Moves a renamed node's data to its new name. */
  | (RenamedNode & { readonly kind: "renamed" })
  | { readonly kind: "data-ledger"; readonly entries: readonly DataLedgerEntry[] }
  | { readonly kind: "reconciled"; readonly reconciled: ReconciledRevision };

/** The mutable parts of observed state that a `RecordedChange` affects. */
export interface MutableObservedParts {
  readonly states: Map<string, NodeState>;
  readonly reports: Map<string, NodeReport>;
  reconciled: ReconciledRevision | null;
  dataLedger?: readonly DataLedgerEntry[];
  /** An optional index of the nodes that have a marker for each address. */
  readonly visitedAt?: Map<string, Set<string>>;
}

/** A mutable copy of observed state that a run updates as it goes. */
export interface WorkingState extends ObservedState {
  readonly states: Map<string, NodeState>;
  readonly reports: Map<string, NodeReport>;
  readonly heartbeats: Map<string, Heartbeat>;
  readonly rollouts: Map<string, RolloutEvent[]>;
  reconciled: ReconciledRevision | null;
  readonly visitedAt: Map<string, Set<string>>;
}

export function workingCopy(observedState: ObservedState): WorkingState {
  const visitedAt = new Map<string, Set<string>>();
  for (const [node, { markers }] of observedState.states)
    for (const marker of markers) addVisit(visitedAt, node, marker);
  return {
    visitedAt,
    ...observedState,
    states: new Map(observedState.states),
    reports: new Map(observedState.reports),
    heartbeats: new Map(observedState.heartbeats),
    rollouts: new Map([...observedState.rollouts].map(([id, events]) => [id, [...events]])),
  };
}

function addVisit(visitedAt: Map<string, Set<string>>, node: string, { address }: Pick<Marker, "address">): void {
  visitedAt.set(address, (visitedAt.get(address) ?? new Set()).add(node));
}

/** Applies one change to observed state in place. */
export function applyChange(observedState: MutableObservedParts, change: RecordedChange): void {
  switch (change.kind) {
    case "marker": {
      observedState.states.set(change.node, stateAfter(observedState.states.get(change.node), change));
      if (observedState.visitedAt !== undefined) addVisit(observedState.visitedAt, change.node, change.marker);
      return;
    }
    case "looked": {
      const previous = observedState.reports.get(change.node);
      observedState.reports.set(change.node, mergedReport(previous, change.newReport));
      return;
    }
    case "renamed":
      moveRenamedNodeData(observedState, change);
      if (observedState.visitedAt === undefined) return;
      for (const marker of observedState.states.get(change.node)?.markers ?? [])
        addVisit(observedState.visitedAt, change.node, marker);
      return;
    case "data-ledger":
      observedState.dataLedger = change.entries;
      return;
    case "reconciled":
      observedState.reconciled = change.reconciled;
  }
}

/** Loads the node states and reports that these changes affect. Unreadable files count as absent. */
export function loadAffectedState(files: ObservedFiles, changes: readonly RecordedChange[]): MutableObservedParts {
  const observedState: MutableObservedParts = { states: new Map(), reports: new Map(), reconciled: null };
  for (const change of changes) {
    if (!("node" in change)) continue;
    const { node, kind } = change;
    const former = kind === "renamed" ? [change.state, change.report].filter((name) => name !== null) : [];
    for (const name of [node, ...former]) readInto(observedState, files, name, kind);
  }
  return observedState;
}

function readInto(
  observedState: MutableObservedParts,
  files: ObservedFiles,
  node: string,
  kind: RecordedChange["kind"],
): void {
  const report = kind === "marker" || observedState.reports.has(node) ? undefined : readStoredReport(files, node);
  if (report !== undefined) observedState.reports.set(node, report);
  const state = kind === "looked" || observedState.states.has(node) ? undefined : readStoredNodeState(files, node);
  if (state !== undefined) observedState.states.set(node, state);
}

/** Serializes the changed state to file contents, keyed by path. */
export function changedFiles({ states, reports, reconciled, dataLedger }: MutableObservedParts): Map<string, string> {
  return new Map([
    ...[...states].map(([node, state]) => [nodeStatePath(node), nodeStateText(state)] as const),
    ...[...reports].map(([node, report]) => [nodeReportPath(node), nodeReportText(report)] as const),
    ...(reconciled === null ? [] : [[FLEET_STATE_FILE, reconciledText(reconciled)] as const]),
    ...(dataLedger === undefined ? [] : [[DATA_LEDGER_FILE, dataLedgerText(dataLedger)] as const]),
  ]);
}

function stateAfter(before: NodeState | undefined, change: Extract<RecordedChange, { kind: "marker" }>): NodeState {
  const { node, marker, machineId = before?.machine_id ?? null } = change;
  const markers = before?.markers ?? [];

  // A restart changes nothing that is declared, so its marker is needed only while something about it is open.
  const isOver = isActionUnit(marker.unit) && marker.result !== "begun" && marker.drained === undefined;
  const others = markers.filter(({ unit }) => unit !== marker.unit);
  return {
    ...before,
    v: STORED_FORMAT,
    node,
    machine_id: machineId,
    markers: (isOver ? others : [...others, marker]).sort((a, b) => (a.unit < b.unit ? -1 : 1)),
  };
}

/** A change that flags a marker as unreliable by setting its `visited_as`. */
export type MarkerInvalidation = Extract<RecordedChange, { kind: "marker" }>;

/**
 * Flags the markers of nodes that used to have the address at which `visited` just answered, since that may be the same
 * machine. Machine ids are ignored because they can be cloned or regenerated. `addresses` has each node's current
 * address.
 */
export function findUnreliableMarkers(
  { states, visitedAt }: Pick<WorkingState, "states" | "visitedAt">,
  { visited, unit, address }: Pick<Marker, "unit" | "address"> & { readonly visited: string },
  addresses: ReadonlyMap<string, string>,
): readonly MarkerInvalidation[] {
  return [...(visitedAt.get(address) ?? [])].flatMap((node): MarkerInvalidation[] => {
    if (node === visited || addresses.get(node) === address) return [];
    const marker = states.get(node)?.markers.find((candidate) => candidate.unit === unit);
    if (marker?.address !== address || marker.visited_as === visited) return [];
    return [{ kind: "marker", node, marker: { ...marker, visited_as: visited } }];
  });
}

/** Returns the file writes for these doubts, skipping markers that a later visit has replaced. */
export function markerInvalidationWrites(
  files: ObservedFiles,
  doubts: readonly MarkerInvalidation[],
): ReadonlyMap<string, string> {
  const stillCurrent = doubts.filter(({ node, marker }) => {
    const now = readStoredNodeState(files, node)?.markers.find(({ unit }) => unit === marker.unit);
    return now !== undefined && markerId(now) === markerId(marker) && now.visited_as !== marker.visited_as;
  });
  const affected = loadAffectedState(files, stillCurrent);
  for (const doubt of stillCurrent) applyChange(affected, doubt);
  return changedFiles(affected);
}
