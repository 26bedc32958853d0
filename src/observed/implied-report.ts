import { stableJson } from "../kit/stable-json.ts";
import { readAgingLists } from "../model/aging/aging-facts.ts";
import type { Marker } from "../model/observed/marker.ts";
import type { NodeReport } from "../model/observed/node-record.ts";
import { parseUnit } from "../model/unit.ts";
import { itemKey, meaningOf, type RecordedItem, unitOfItem } from "./recorded-items.ts";

/**
 * Returns whether a node's merged report adds nothing to the one before it and to its markers: only parcels that the run
 * has applied have gone from it. A later run that lacks such a report decides the same.
 */
export function isImpliedByMarkers(
  before: NodeReport,
  after: NodeReport,
  markers: readonly Marker[],
  runId: string,
): boolean {
  const applied = new Set<string>();
  for (const { unit, result, run_id } of markers)
    if (run_id === runId && result === "converged" && parseUnit(unit)?.kind === "parcel") applied.add(unit);

  const remaining = new Map(before.items.map((item) => [itemKey(item), item]));
  const isKnown = (item: RecordedItem): boolean => {
    const known = remaining.get(itemKey(item));
    remaining.delete(itemKey(item));
    return known?.severity === item.severity && meaningOf(known) === meaningOf(item);
  };

  const otherMarkers = ({ against }: NodeReport): string =>
    markers.map(({ unit }) => (applied.has(unit) ? "" : against[unit])).join();
  return (
    after.items.every(isKnown) &&
    [...remaining.values()].every((item) => applied.has(unitOfItem(item))) &&
    otherMarkers(before) === otherMarkers(after) &&
    describeNode(before) === describeNode(after)
  );
}

function describeNode(report: NodeReport): string {
  const { machine_id, address, digests, versions } = report;
  return stableJson([machine_id, address, digests, versions, readAgingLists(report)]);
}
