import { sha256Hex } from "../../kit/digest.ts";
import type { Marker } from "../../model/observed/marker.ts";
import type { DriftEntry } from "../drift/drift.ts";

// A visit is not blamed for drift that existed before it. A failed attempt therefore records the resources that it broke
// in its marker. Otherwise a retry would ignore them as existing drift, and the rollout would continue to other nodes.

/** Returns the key of a resource in a marker's `lost`. Its id can be longer than a marker allows. */
function resourceNoteKey({ role, resource }: DriftEntry): string {
  return sha256Hex(`${role.name} ${(resource.shown ?? resource).spec.id}`).slice(0, 12);
}

/** A resource that differs before a visit. */
export interface FaultyResource {
  readonly entry: DriftEntry;
  readonly faults: readonly string[];
}

/** Returns the faults, except those that an earlier attempt at this digest has caused. */
export function withoutLostResources(
  found: readonly FaultyResource[],
  { earlier, digest }: { readonly earlier: Marker | undefined; readonly digest: string },
): readonly string[] {
  const { lost = [] } = noteLostResources([], earlier, digest);
  return found.flatMap((resource) => (lost.includes(resourceNoteKey(resource.entry)) ? [] : resource.faults));
}

/** Returns whether a failed visit has broken a resource of a role. Only an `apply` repairs that, and a retry does not. */
export function hasLostResources(marker: Marker | undefined): boolean {
  return marker?.lost !== undefined;
}

/** Returns the marker's field that notes these resources, and those that earlier attempts at the same digest lost. */
export function noteLostResources(
  lost: readonly DriftEntry[],
  earlier: Marker | undefined,
  digest: string,
): Pick<Marker, "lost"> {
  const known = earlier?.digest === digest ? (earlier.lost ?? []) : [];
  const keys = new Set([...known, ...lost.map(resourceNoteKey)]);
  return keys.size === 0 ? {} : { lost: [...keys] };
}
