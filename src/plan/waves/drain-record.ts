import { type DrainRecord, readDrainEntries, roleOfDrainEntry } from "../../model/observed/drain-entries.ts";
import type { Marker } from "../../model/observed/marker.ts";
import { actionNameOf } from "../../model/operator-action.ts";
import type { ObservedState } from "../../observed/observed-state.ts";

export interface StoredDrainRecord extends DrainRecord {
  /** The markers of the units that drained the node. */
  readonly markers: readonly [Marker, ...Marker[]];
}

export function readDrainRecords(all: readonly Marker[]): readonly StoredDrainRecord[] {
  return readDrainEntries(all.flatMap(({ drained = [] }) => drained)).map((record) => {
    const markers = all.filter(({ drained }) => drained?.some((entry) => roleOfDrainEntry(entry) === record.role));
    return { ...record, markers: markers as [Marker, ...Marker[]] };
  });
}

export function hasDrainRecord({ states }: Pick<ObservedState, "states">, node: string): boolean {
  return states.get(node)?.markers.some(({ drained }) => drained !== undefined) === true;
}

/** Such a node may have lost a mount that no health check notices, so any drift of its role keeps it out of service. */
export function hasFailedReboot({ states }: Pick<ObservedState, "states">, node: string): boolean {
  const markers = states.get(node)?.markers ?? [];
  return markers.some(({ unit, result }) => actionNameOf(unit) === "reboot" && result === "differs");
}
