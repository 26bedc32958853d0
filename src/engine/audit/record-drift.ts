import type { DesiredState } from "../../desired/desired-state.ts";
import { markerId } from "../../model/observed/marker.ts";
import type { NodeReport, NodeState } from "../../model/observed/node-record.ts";
import { nodeReportPath } from "../../model/observed/observed-layout.ts";
import type { RolloutEvent } from "../../model/observed/rollout-event.ts";
import {
  driftEvents,
  type FoundDrift,
  foundDrift,
  isHeldAgainst,
  keysOf,
  knownIn,
} from "../../observed/found-drift.ts";
import { mergedReport } from "../../observed/merge-report.ts";
import { reportIn, stateIn } from "../../observed/recorded-change.ts";
import { isDrift, unitOfItem } from "../../observed/recorded-items.ts";
import { nodeReportText } from "../../observed/stored-files.ts";
import { unitModeOf } from "../../plan/status/set-aside.ts";
import type { ObservedFiles, ObservedWrites } from "../../ports/observed-store.ts";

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
  const news: FoundDrift[] = [];
  const isKnown = knownIn(files, now);
  for (const report of reports) {
    const [before, there] = [reportIn(files, report.node), stateIn(files, report.node) ?? states.get(report.node)];
    const found = foundDrift(before, report, there?.markers ?? [], at);
    const late = new Set(found.filter(isKnown).map(({ unit }) => unit));
    const own = found.filter(({ unit }) => !late.has(unit));
    if (own.length === 0 && wasKnown(before, report, there, state)) continue;
    news.push(...own);
    const standing = new Map(there?.markers.map((marker) => [marker.unit as string, markerId(marker)]));
    const isCompared = (unit: string) => !late.has(unit) && report.against[unit] === standing.get(unit);
    writes.set(nodeReportPath(report.node), nodeReportText(mergedReport(before, { report, isCompared })));
  }
  return new Map([...writes, ...driftEvents(files, news, finder, now)]);
}

/** Returns whether observed state already has the same machine and drift as the new report. */
function wasKnown(
  before: NodeReport | undefined,
  report: NodeReport,
  there: NodeState | undefined,
  state: DesiredState,
): boolean {
  const machine = (before ?? there ?? report).machine_id;
  return machine === report.machine_id && differing(before, there, state) === differing(report, there, state);
}

/**
 * Returns a comparison key for a node's drift. Only units that are applied at their current version, or are in observe
 * mode, count.
 */
function differing(report: NodeReport | undefined, there: NodeState | undefined, state: DesiredState): string {
  if (report === undefined) return "";
  const applied = new Set<string>(there?.markers.flatMap((one) => (isHeldAgainst(report, one) ? [one.unit] : [])));
  const isTelling = (unit: string) => applied.has(unit) || unitModeOf(unit, state) === "observe";
  return keysOf(report.items.filter((item) => isDrift(item) && isTelling(unitOfItem(item))));
}
