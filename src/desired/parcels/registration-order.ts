import type { Parcel } from "./parcel.ts";

/** Orders parcels by the commit that brought them to main, if counters are derived, and then as they were registered. */
export function compareRegistrations(a: Parcel, b: Parcel): number {
  return (
    (a.registration?.arrival ?? 0) - (b.registration?.arrival ?? 0) ||
    (a.registration?.generation ?? 0) - (b.registration?.generation ?? 0)
  );
}
