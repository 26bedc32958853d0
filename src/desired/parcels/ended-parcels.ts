import type { FleetDraft } from "../draft.ts";

/** Returns the ids of the parcels that are withdrawn, or that a registered parcel supersedes. */
export function endedParcels({ fleet, parcels }: Pick<FleetDraft, "fleet" | "parcels">): ReadonlySet<string> {
  return new Set([
    ...(fleet?.value.withdrawn ?? []).map(({ parcel }) => parcel),
    ...parcels.flatMap(({ value }) => (value.registration === null ? [] : value.supersedes)),
  ]);
}
