import { sha256Hex } from "../../kit/digest.ts";
import { IS_CLOSED } from "../../model/data/data-status.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import type { DeployedService } from "../../model/node/stack-facts.ts";
import { decodeFailureCause } from "../../model/observed/failure-cause.ts";
import type { Marker } from "../../model/observed/marker.ts";
import type { DataSet } from "../../resources/data/data-set.ts";
import { dataStatusOf } from "../../resources/data/node-records.ts";

// A release that fails may stay, and have converted the data, which the last verified version must then not meet. The node's
// records of the role's stacks tell, because every rollback restores them. Until the role is verified again, its marker notes:
//
//     records HASH    the digest of the change after which the records first had this hash
//     stayed          that digest for the present records, unless it is the verified one
//     data            `converted`, or `restored` if the change would convert data, and the node has gone back

type Notes = NonNullable<Marker["instances"]>;

/** The data of one role, and the node as it is now. */
export interface RoleOnNode {
  readonly sets: readonly DataSet[];
  readonly facts: NodeFacts;
}

const RECORDS = "records ";

/** Returns whether a later release than the verified one may have written the node's data. */
export function hasConvertedData(marker: Marker | undefined): boolean {
  return notesOf(marker).data === "converted";
}

/** Returns whether a failed change is one that may convert data, even if this node has gone back. */
export function convertsData(marker: Marker | undefined): boolean {
  return notesOf(marker).data !== undefined;
}

/** Returns the digest of the unverified change that the node's stacks have. Without `now`, it is as the last visit found it. */
export function stayedDigest(marker: Marker, now: RoleOnNode | null = null): string | undefined {
  return followRecords(marker, now).stayed;
}

/** Lists the digests of the changes that the node's stacks have had since they were verified. */
export function listStayedDigests(marker: Marker, now: RoleOnNode): readonly string[] {
  return Object.values(followRecords(marker, now)).filter((digest) => digest !== marker.proved?.digest);
}

/** Returns the image that rollcall has last given each service on the node. */
export function deployedImages(set: DataSet, facts: NodeFacts): ReadonlyMap<string, string> {
  return new Map(deployedServices(set, facts).map(([service, { image }]) => [service, image]));
}

/** Lists the services that may convert the data, and that have another image on the node. */
export function findReplacedConverters(set: DataSet, facts: NodeFacts): readonly string[] {
  const deployed = deployedImages(set, facts);
  return (set.converters ?? []).filter((name) => deployed.has(name) && deployed.get(name) !== set.images.get(name));
}

/** Returns whether a release of this data has neither opened nor gone back. */
export function isLeftClosed({ name }: DataSet, facts: NodeFacts): boolean {
  return dataStatusOf(name, facts).request?.includes(IS_CLOSED) === true;
}

/** Returns the notes of a `begun` marker. Until a run has seen the visit's end, what it plans counts as done. */
export function noteDataBefore(earlier: Marker | undefined, now: RoleOnNode | null): Notes {
  if (!earlier?.proved || earlier.result === "released") return {};
  const converts = now?.sets.some((set) => findReplacedConverters(set, now.facts).length > 0);
  return { ...followRecords(earlier, now), ...((converts || hasConvertedData(earlier)) && { data: "converted" }) };
}

/** Returns the notes of a failed visit, given its `begun` marker. */
export function noteDataAfter(begun: Marker | undefined, now: RoleOnNode, { outcome, message }: NodeOutcome): Notes {
  if (!begun?.proved) return {};
  const notes = followRecords(begun, now);
  const { hasOpened, isForwardOnly } = decodeFailureCause(outcome, message);
  if (notes.stayed === undefined) return hasConvertedData(begun) ? { ...notes, data: "restored" } : notes;
  // What a rollback has left could not be undone, as after a command without `undo`.
  const isLasting = hasConvertedData(begun) || hasOpened || isForwardOnly || outcome === "rolled-back";
  return isLasting ? { ...notes, data: "converted" } : notes;
}

/** The first records that a marker meets are the verified ones. Any new ones come from its own change. */
function followRecords(marker: Marker, now: RoleOnNode | null): Notes {
  const notes = notesOf(marker);
  const known = Object.fromEntries(Object.entries(notes).filter(([key]) => key.startsWith(RECORDS)));
  const [key, verified] = [now && keyOfRecords(now), marker.proved?.digest];
  if (key === null || verified === undefined) return { ...known, ...(notes.stayed && { stayed: notes.stayed }) };
  const digest = known[key] ?? (Object.keys(known).length === 0 ? verified : marker.digest);
  return { ...known, [key]: digest, ...(digest !== verified && { stayed: digest }) };
}

/** Returns null if the records say nothing about the data, as on a new machine, or while a release is closed. */
function keyOfRecords({ sets, facts }: RoleOnNode): string | null {
  const lines = sets.flatMap((set) =>
    deployedServices(set, facts).map(([name, one]) => `${set.name} ${name} ${one.imageId} ${one.firstDigest}`),
  );
  if (lines.length === 0 || sets.some((set) => isLeftClosed(set, facts))) return null;
  return RECORDS + sha256Hex(lines.sort().join("\n")).slice(0, 12);
}

function deployedServices({ name }: DataSet, { stacks }: NodeFacts): readonly (readonly [string, DeployedService])[] {
  return [...(stacks?.records.get(name.replace("compose:", ""))?.services ?? [])];
}

function notesOf(marker: Marker | undefined): Notes {
  return marker?.result === "converged" ? {} : (marker?.instances ?? {});
}
