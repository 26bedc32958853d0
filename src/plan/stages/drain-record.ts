import type { Marker } from "../../model/observed/marker.ts";

// A marker's `drained` list holds `ROLE` while the node may be out of service, and `ROLE@HOST` for each load balancer
// that may have run `out` and has not run `in` since. Version 0.2.0 writes only the first kind and ignores the second.

export function drainEntry(role: string, host: string): string {
  return `${role}@${host}`;
}

export function roleOfDrainEntry(entry: string): string {
  return entry.split("@")[0] ?? entry;
}

/** Returns the roles for which these markers record the node as drained anywhere. */
export function recordedDrainRoles(markers: readonly Marker[]): readonly string[] {
  return [...new Set(markers.flatMap(({ drained = [] }) => drained.map(roleOfDrainEntry)))];
}

/** Returns the load balancers that still have to run `in` for a role. */
export function recordedDrainHosts(markers: readonly Marker[], role: string): readonly string[] {
  const prefix = drainEntry(role, "");
  const entries = markers.flatMap(({ drained = [] }) => drained).filter((entry) => entry.startsWith(prefix));
  return [...new Set(entries.map((entry) => entry.slice(prefix.length)))];
}
