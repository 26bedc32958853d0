import { stableJson } from "../kit/stable-json.ts";
import type { DataLedgerEntry } from "../model/observed/data-ledger.ts";
import type { Heartbeat, NodeReport, NodeState, ReconciledRevision } from "../model/observed/node-record.ts";
import { nodeOfFile } from "../model/observed/observed-layout.ts";
import type { RolloutEvent } from "../model/observed/rollout-event.ts";
import { STORED_FORMAT } from "../model/observed/stored-format.ts";
import type { ObservedFiles } from "../ports/observed-store.ts";
import { formatNodeTable } from "./node-table.ts";
import { recordedItems } from "./recorded-items.ts";

/**
 * Serializes a node's state. Like all stored files, it is deterministic, so that unchanged data causes no commit, and
 * ends with a newline.
 */
export function nodeStateText(state: NodeState): string {
  const markers = [...state.markers].sort((a, b) => (a.unit < b.unit ? -1 : a.unit > b.unit ? 1 : 0));
  return `${stableJson({ ...state, markers, v: STORED_FORMAT }, 1)}\n`;
}

export function nodeReportText(report: NodeReport): string {
  return `${stableJson({ ...report, items: recordedItems(report.items), v: STORED_FORMAT }, 1)}\n`;
}

export function heartbeatsText(heartbeats: ReadonlyMap<string, Heartbeat>): string {
  return formatNodeTable(heartbeats, heartbeats);
}

export function reconciledText(reconciled: ReconciledRevision): string {
  return `${stableJson({ ...reconciled, v: STORED_FORMAT }, 1)}\n`;
}

export function dataLedgerText(entries: readonly DataLedgerEntry[]): string {
  return `{"entries":[\n${entries.map((entry) => stableJson(entry)).join(",\n")}\n],"v":${STORED_FORMAT}}\n`;
}

/** Serializes events as JSON lines, which can be appended to an existing log segment. */
export function eventLines(events: readonly RolloutEvent[]): string {
  return events.map(eventLine).join("");
}

function eventLine(event: RolloutEvent): string {
  return `${stableJson({ ...event, v: STORED_FORMAT })}\n`;
}

/** Returns the paths of stored files that belong to nodes that are no longer in the roster. */
export function pathsOfRemovedNodes(files: ObservedFiles, nodes: Pick<ReadonlySet<string>, "has">): readonly string[] {
  return files.paths.filter((path) => {
    const node = nodeOfFile(path);
    return node !== undefined && !nodes.has(node);
  });
}
