import type { PresentRelease, ReleaseRecord, Writer } from "../../model/node/release-record.ts";
import type { Marker, Proof } from "../../model/observed/marker.ts";
import { RESOURCE_CATALOGUE } from "../../resources/index.ts";
import { proofGeneration } from "../releases/proof-generation.ts";
import { type LoggedVisit, type Logs, listLoggedVisits } from "./logged-visits.ts";

/** Works out what a marker without a record may stand for: the verified release, or any later one that was not rolled back. */
export function recordFromLogs(names: readonly string[], marker: Marker, logs: Logs): ReleaseRecord {
  const { unit, proved } = marker;
  const later = listUnverifiedVisits(names, marker, logs);
  const writers = [
    ...(proved === null ? [] : verifiedWriters(unit, proved, logs)),
    ...later.map(({ release: { commit }, generation }) => ({ unit, commit, generation, code: null })),
  ];

  const last = later.at(-1);
  if (last === undefined) return { present: proved && releaseOfProof(proved), extent: "whole", writers };

  // Version 0.7.0 noted the digest of a stack's release that had stayed.
  const isLatest = last.runId === marker.run_id;
  const stayed = isLatest ? undefined : later.findLast(({ release }) => release.digest === marker.instances?.stayed);
  return { present: (stayed ?? last).release, extent: stayed === undefined ? "unknown" : "partial", writers };
}

/** Lists the visits with other releases since the last verified one, except those that were rolled back. */
export function listUnverifiedVisits(names: readonly string[], marker: Marker, logs: Logs): readonly LoggedVisit[] {
  if (marker.result === "converged" || marker.result === "released") return [];

  const visits = listLoggedVisits(names, marker.unit, logs);
  const lastVerified = visits.findLastIndex(({ end }) => end === "verified");
  // The marker's own visit is the last one, whatever the clocks of the controllers say.
  return visits
    .filter(({ runId }, index) => index > lastVerified || runId === marker.run_id)
    .filter(({ end, release }) => end !== "rolled-back" && release.digest !== marker.proved?.digest);
}

export function releaseOfProof({ digest, unit_digest, commit }: Proof): PresentRelease {
  return { digest, unit_digest, commit };
}

function verifiedWriters(unit: string, proof: Proof, { rollouts }: Logs): readonly Writer[] {
  const mayHaveCode = proof.resources.some(({ type }) =>
    RESOURCE_CATALOGUE.some((known) => known.type === type && known.rollback?.codeOf !== undefined),
  );
  return mayHaveCode
    ? [{ unit, commit: proof.commit, generation: proofGeneration(unit, proof, rollouts), code: null }]
    : [];
}
