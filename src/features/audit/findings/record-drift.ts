import type { DesiredState } from "../../../desired/desired-state.ts";
import { stableJson } from "../../../kit/stable-json.ts";
import { readAgingLists } from "../../../model/aging/aging-facts.ts";
import { markerId } from "../../../model/observed/marker.ts";
import type { NodeReport, NodeState } from "../../../model/observed/node-record.ts";
import { nodeReportPath } from "../../../model/observed/observed-layout.ts";
import type { RolloutEvent } from "../../../model/observed/rollout-event.ts";
import {
  createLoggedDriftMatcher,
  driftEventWrites,
  type FoundDrift,
  findDriftChanges,
  joinedItemKeys,
  wasComparedWithMarker,
} from "../../../observed/found-drift.ts";
import { mergedReport } from "../../../observed/merge-report.ts";
import { readStoredNodeState, readStoredReport } from "../../../observed/read-observed-state.ts";
import { isDrift, unitOfItem } from "../../../observed/recorded-items.ts";
import { nodeReportText } from "../../../observed/stored-files.ts";
import { unitModeOf } from "../../../plan/status/excluded-findings.ts";
import type { ObservedFiles, ObservedWrites } from "../../../ports/observed-store.ts";

/**
 * Returns the writes that record drift appearing or disappearing. Unchanged drift writes nothing, so hourly audits add
 * no commits. If a run visited the node after the audit read it, the run's findings win.
 */
export function driftWrites(
  files: ObservedFiles,
  reports: Iterable<NodeReport>,
  state: DesiredState,
  {
    at,
    now,
    states,
    ...finder
  }: Pick<RolloutEvent, "at" | "run_id" | "actor"> & {
    readonly now: Date;
    /**
     * The node states when the audit began. They cover renamed nodes, which have no state file under the new name yet.
     */
    readonly states: ReadonlyMap<string, NodeState>;
  },
): ObservedWrites {
  const writes = new Map<string, string | null>();
  const newDrift: FoundDrift[] = [];
  const isKnown = createLoggedDriftMatcher(files, now);
  for (const report of reports) {
    const before = readStoredReport(files, report.node);
    const nodeState = readStoredNodeState(files, report.node) ?? states.get(report.node);
    const found = findDriftChanges(before, report, nodeState?.markers ?? [], at);
    const late = new Set(found.filter(isKnown).map(({ unit }) => unit));
    const own = found.filter(({ unit }) => !late.has(unit));

    // A renewal is recorded too, or the committed board and metrics would keep the old date.
    const isRenewed = stableJson(readAgingLists(before ?? {})) !== stableJson(readAgingLists(report));
    if (own.length === 0 && !isRenewed && wasKnown(before, report, nodeState, state)) continue;

    newDrift.push(...own);
    const currentMarkers = new Map(nodeState?.markers.map((marker) => [marker.unit as string, markerId(marker)]));
    const isCompared = (unit: string) => !late.has(unit) && report.against[unit] === currentMarkers.get(unit);
    writes.set(nodeReportPath(report.node), nodeReportText(mergedReport(before, { report, isCompared })));
  }
  return new Map([...writes, ...driftEventWrites(files, newDrift, finder, now)]);
}

/** Returns whether observed state already has the same machine and drift as the new report. */
function wasKnown(
  before: NodeReport | undefined,
  report: NodeReport,
  nodeState: NodeState | undefined,
  state: DesiredState,
): boolean {
  const machine = (before ?? nodeState ?? report).machine_id;
  return machine === report.machine_id && driftKey(before, nodeState, state) === driftKey(report, nodeState, state);
}

/**
 * Returns a comparison key for a node's drift. Only units that are applied at their current version, or are in observe
 * mode, count.
 */
function driftKey(report: NodeReport | undefined, nodeState: NodeState | undefined, state: DesiredState): string {
  if (report === undefined) return "";
  const applied = new Set<string>(
    nodeState?.markers.flatMap((marker) => (wasComparedWithMarker(report, marker) ? [marker.unit] : [])),
  );
  const isRelevant = (unit: string) => applied.has(unit) || unitModeOf(unit, state) === "observe";
  return joinedItemKeys(report.items.filter((item) => isDrift(item) && isRelevant(unitOfItem(item))));
}
