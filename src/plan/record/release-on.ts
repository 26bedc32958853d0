import type { NodeFacts } from "../../model/node/node-facts.ts";
import { probeAnswerLines } from "../../model/node/probe.ts";
import type { PresentRelease, RecordCopy, ReleaseRecord, Writer } from "../../model/node/release-record.ts";
import type { Marker, Proof } from "../../model/observed/marker.ts";
import { ownerOf } from "../../model/unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { parseStoredRecord, RELEASE_RECORDS } from "../../shell/release-record.ts";
import { proofGeneration } from "../releases/proof-generation.ts";
import { wasRolledBack } from "./logged-visits.ts";

export type RecordedState = Pick<ObservedState, "states" | "rollouts">;

const NO_RELEASE: ReleaseRecord = { present: null, extent: "whole", writers: [] };

/**
 * Returns the release of a unit that a node has, and the code that has written its data. With `facts`, the node's own record
 * counts if it has changed since a run copied it.
 */
export function releaseOn(node: string, unit: string, recorded: RecordedState, facts?: NodeFacts): RecordCopy {
  const marker = recorded.states.get(node)?.markers.find((other) => other.unit === unit);
  const copy = marker === undefined ? { ...NO_RELEASE, seen: null } : copyOf(marker);
  if (facts === undefined) return withBegunVisit(copy);

  const { machineId } = facts.identity;
  const isNewMachine = (marker?.machine_id ?? machineId) !== machineId;
  return updateCopy(isNewMachine ? { ...withBegunVisit(copy), present: null, extent: "whole" } : copy, unit, facts);
}

/** Brings a copy up to date with what the node says. */
export function updateCopy(copy: RecordCopy, unit: string, facts: NodeFacts): RecordCopy {
  const stored = parseStoredRecord(ownerOf(unit), probeAnswerLines(RELEASE_RECORDS, facts));
  const seen = stored?.hash ?? null;

  // Without `seen`, nothing shows that the node's own record is the newer one.
  if (stored === null || copy.seen === undefined) return { ...withBegunVisit(copy), seen };
  return seen === copy.seen ? withoutBegunVisit(copy) : { ...stored.record, seen };
}

/** Returns the writers of a role that a snapshot has recorded, or null if it has no record of that role. */
export function writersInSnapshot(unit: string, lines: readonly string[]): readonly Writer[] | null {
  return parseStoredRecord(ownerOf(unit), lines)?.record.writers ?? null;
}

export function withoutBegunVisit({ begun: _begun, ...copy }: RecordCopy): RecordCopy {
  return copy;
}

/** Until the node has told more, all that a visit had planned counts as done. */
function withBegunVisit({ begun, ...copy }: RecordCopy): RecordCopy {
  if (begun === undefined) return copy;
  return { ...copy, present: begun.present, extent: "unknown", writers: [...copy.writers, ...begun.writers] };
}

export function releaseOfProof({ digest, unit_digest, commit }: Proof): PresentRelease {
  return { digest, unit_digest, commit };
}

function copyOf(marker: Marker): RecordCopy {
  // Only roles have a record, so of another unit only the verified release is known.
  const copy = marker.record ?? { ...NO_RELEASE, present: marker.proved && releaseOfProof(marker.proved) };
  if (marker.result === "begun" || marker.result === "differs") return copy;

  const present = marker.result === "converged" && marker.proved !== null ? releaseOfProof(marker.proved) : null;
  return { ...withoutBegunVisit(copy), present, extent: "whole" };
}

/** Returns whether the node is known to have some of another release than this one. */
export function hasOtherRelease({ present, extent }: ReleaseRecord, digest: string | undefined): boolean {
  return present !== null && extent !== "unknown" && present.digest !== digest;
}

/** Returns the merged release whose steps have all run on a node. After an unfinished visit, that is the verified one. */
export function wholeReleaseOn(node: string, marker: Marker, recorded: RecordedState): PresentRelease | null {
  const { unit, result, proved } = marker;
  if (proved === null || result !== "differs") return proved;

  const record = releaseOn(node, unit, recorded);
  const hasStayed =
    record.extent === "whole" && hasOtherRelease(record, proved.digest) && record.present?.commit !== null;
  return hasStayed ? record.present : proved;
}

/** Returns whether a marker's failed change was rolled back or ran no step, and nothing shows that another release is left. */
export function isBackAtVerified(node: string, marker: Marker, recorded: RecordedState): boolean {
  const { unit, digest, proved, record, is_untouched } = marker;
  const wasRefused = is_untouched === true && record?.extent === "whole" && digest !== proved?.digest;
  if (!wasRefused && !wasRolledBack(namesOf(node, recorded), marker, recorded)) return false;
  return !hasOtherRelease(releaseOn(node, unit, recorded), proved?.digest);
}

/** Returns whether code has reached the data after a marker's verified release, and before its own change. */
export function hasWriterInBetween(node: string, marker: Marker, recorded: RecordedState): boolean {
  const { present } = releaseOn(node, marker.unit, recorded);
  const ownCommit = present?.digest === marker.digest ? present.commit : null;
  return listUnverifiedWriters(node, marker, recorded).some(({ commit }) => commit === null || commit !== ownCommit);
}

/** Lists the code that has reached the data since a marker's release was verified. */
export function listUnverifiedWriters(node: string, marker: Marker, recorded: RecordedState): readonly Writer[] {
  const { unit, proved, result } = marker;
  if (proved === null || result === "converged") return [];

  const verified = proofGeneration(unit, proved, recorded.rollouts);
  return releaseOn(node, unit, recorded).writers.filter(
    ({ commit, generation }) => commit === null || generation > verified,
  );
}

/** Returns whether a marker's visit has left this release on the node, although it was never verified there. */
export function hasLeftUnverified(marker: Marker | undefined, digest: string | undefined): boolean {
  return digest !== undefined && marker?.record?.present?.digest === digest && marker.proved?.digest !== digest;
}

/** Returns whether a writer without code stands for the verified release, and that has this digest. */
export function isVerifiedWriter(node: string, writer: Writer, digest: string, recorded: RecordedState): boolean {
  const { unit, commit, generation } = writer;
  const proof = recorded.states.get(node)?.markers.find((marker) => marker.unit === unit)?.proved;
  return (
    proof?.digest === digest &&
    proof.commit === commit &&
    proofGeneration(unit, proof, recorded.rollouts) === generation
  );
}

/** Returns the names under which logs may have a node. */
export function namesOf(node: string, { states }: RecordedState): readonly string[] {
  return [node, ...(states.get(node)?.formerly ?? [])];
}
