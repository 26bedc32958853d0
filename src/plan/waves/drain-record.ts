import type { Marker } from "../../model/observed/marker.ts";
import { actionNameOf } from "../../model/operator-action.ts";
import type { ObservedState } from "../../observed/observed-state.ts";

// A marker's `drained` list holds `ROLE` while the node may be out of service, and `ROLE@HOST` for each load balancer
// that may have run `out` and has not run `in` since. Version 0.2.0 writes only the first kind and ignores the second.

/** Takes the place of a host after `in` has failed. No node can have this name, so older builds ignore the entry. */
const FAILED = "(failed)";

/** What a node's markers record about one role for which it was taken out of service. */
export interface DrainRecord {
  readonly role: string;
  /** False if only load balancers that sent no requests at the last attempt have to run `in`. */
  readonly isOut: boolean;
  /** The load balancers that still have to run `in`. */
  readonly hosts: readonly string[];
  /** Whether the last attempt to run `in` failed. */
  readonly hasFailed: boolean;
}

export interface StoredDrainRecord extends DrainRecord {
  /** The markers of the units that drained the node. */
  readonly markers: readonly [Marker, ...Marker[]];
}

export function drainEntries({ role, isOut, hosts, hasFailed }: DrainRecord): readonly string[] {
  return [...(isOut ? [role] : []), ...[...hosts, ...(hasFailed ? [FAILED] : [])].map((host) => `${role}@${host}`)];
}

export function roleOfDrainEntry(entry: string): string {
  return entry.split("@")[0] ?? entry;
}

export function readDrainRecords(all: readonly Marker[]): readonly StoredDrainRecord[] {
  const entries = [...new Set(all.flatMap(({ drained = [] }) => drained))];
  return [...new Set(entries.map(roleOfDrainEntry))].map((role) => {
    const hosts = entries.filter((entry) => entry.startsWith(`${role}@`)).map((entry) => entry.slice(role.length + 1));
    const markers = all.filter(({ drained }) => drained?.some((entry) => roleOfDrainEntry(entry) === role));
    return {
      role,
      isOut: entries.includes(role),
      hosts: hosts.filter((host) => host !== FAILED),
      hasFailed: hosts.includes(FAILED),
      markers: markers as [Marker, ...Marker[]],
    };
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
