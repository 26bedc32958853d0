import { mergeDrains } from "../../model/observed/drain.ts";
import type { Marker } from "../../model/observed/marker.ts";
import { actionNameOf } from "../../model/operator-action.ts";
import type { ObservedState } from "../../observed/observed-state.ts";

/** What all of a node's markers record about one role. `drainSchema` explains the fields. */
export interface DrainRecord {
  readonly role: string;
  readonly isOut: boolean;
  readonly hosts: readonly string[];
  readonly hasFailed: boolean;
  readonly wasDown: boolean;
  readonly formerNames: readonly string[];
  /** The markers of the units that drained the node. */
  readonly markers: readonly [Marker, ...Marker[]];
}

export function readDrainRecords(all: readonly Marker[]): readonly DrainRecord[] {
  return mergeDrains(all.flatMap(({ drained = [] }) => drained)).map((drain) => ({
    role: drain.role,
    isOut: drain.is_out,
    hosts: drain.hosts,
    hasFailed: drain.has_failed,
    wasDown: drain.was_down === true,
    formerNames: drain.former_names,
    markers: all.filter(({ drained }) => drained?.some(({ role }) => role === drain.role)) as [Marker, ...Marker[]],
  }));
}

export function hasDrainRecord({ states }: Pick<ObservedState, "states">, node: string): boolean {
  return states.get(node)?.markers.some(({ drained }) => drained !== undefined) === true;
}

/** Such a node may have lost a mount that no health check notices, so any drift of its role keeps it out of service. */
export function hasFailedReboot({ states }: Pick<ObservedState, "states">, node: string): boolean {
  const markers = states.get(node)?.markers ?? [];
  return markers.some(({ unit, result }) => actionNameOf(unit) === "reboot" && result === "differs");
}
