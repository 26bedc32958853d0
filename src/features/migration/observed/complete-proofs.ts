import type { EarlierCommits } from "../../../engine/deployed/earlier-commits.ts";
import type { Marker, Proof } from "../../../model/observed/marker.ts";
import { nodeStatePath } from "../../../model/observed/observed-layout.ts";
import { parseUnit } from "../../../model/unit.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import { nodeStateText } from "../../../observed/stored-files.ts";
import { declaredEntries } from "../../../plan/leftovers/recorded-entry.ts";
import type { ObservedWrites } from "../../../ports/observed-store.ts";
import { assignmentIn } from "../../../units/assignment-in.ts";

type ProvedResource = Proof["resources"][number];

/**
 * Releases up to 0.10.0 recorded no keys or groups, so they are read from the commit that a node has. What main had already
 * stopped declaring at `lastCommit` was promised to stay, and counts as found.
 */
export async function completeProofs(
  { states }: ObservedState,
  lastCommit: string,
  commits: EarlierCommits,
): Promise<ObservedWrites> {
  const writes = new Map<string, string>();
  for (const state of states.values()) {
    const markers: Marker[] = [];
    for (const marker of state.markers) markers.push(await completeMarker(marker, state.node, lastCommit, commits));

    if (markers.some((marker, index) => marker !== state.markers[index]))
      writes.set(nodeStatePath(state.node), nodeStateText({ ...state, markers }));
  }
  return writes;
}

async function completeMarker(
  marker: Marker,
  node: string,
  lastCommit: string,
  commits: EarlierCommits,
): Promise<Marker> {
  const { unit, proved, result } = marker;
  if (proved === null || result === "released" || parseUnit(unit)?.kind !== "role") return marker;

  const last = await commits.load(lastCommit, unit);
  if (last === null) return marker;

  // A node that is behind has the keys of its own commit. Of those, only the ones that main still had are withdrawn later.
  const assignment = assignmentIn(last, unit, node);
  const declared = new Map(
    [...(assignment ? declaredEntries(assignment).values() : [])].map((entry) => [entry.id, entry]),
  );
  const isCurrent = assignment?.digest === proved.digest || proved.commit === lastCommit;

  const resources = proved.resources.map((resource): ProvedResource => {
    const entry = declared.get(resource.id);
    if (entry === undefined) return isCurrent ? resource : { ...resource, origin: "found" };
    return entry.access === undefined ? resource : { ...resource, removal: entry.removal, access: entry.access };
  });
  const isSame = resources.every((resource, index) => resource === proved.resources[index]);
  return isSame ? marker : { ...marker, proved: { ...proved, resources } };
}
