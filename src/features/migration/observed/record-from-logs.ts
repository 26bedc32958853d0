import type { ReleaseRecord, Writer } from "../../../model/node/release-record.ts";
import type { Marker, Proof } from "../../../model/observed/marker.ts";
import { type Logs, listUnverifiedVisits } from "../../../plan/record/logged-visits.ts";
import { releaseOfProof } from "../../../plan/record/release-on.ts";
import { proofGeneration } from "../../../plan/releases/proof-generation.ts";
import { RESOURCE_CATALOGUE } from "../../../resources/index.ts";

/**
 * Works out what a marker without a record may stand for: the verified release, or any later one that was not rolled back.
 * `stayedDigest` is that of a stack's release of which 0.7.0 has noted that it stayed.
 */
export function recordFromLogs(
  names: readonly string[],
  marker: Marker,
  logs: Logs,
  stayedDigest: string | undefined,
): ReleaseRecord {
  const { unit, proved } = marker;
  const later = listUnverifiedVisits(names, marker, logs);
  const writers = [
    ...(proved === null ? [] : verifiedWriters(unit, proved, logs)),
    ...later.map(({ release: { commit }, generation }) => ({ unit, commit, generation, code: null })),
  ];

  const last = later.at(-1);
  if (last === undefined) return { present: proved && releaseOfProof(proved), extent: "whole", writers };

  const isLatest = last.runId === marker.run_id;
  const stayed = isLatest ? undefined : later.findLast(({ release }) => release.digest === stayedDigest);
  return { present: (stayed ?? last).release, extent: stayed === undefined ? "unknown" : "partial", writers };
}

function verifiedWriters(unit: string, proof: Proof, { rollouts }: Logs): readonly Writer[] {
  const mayHaveCode = proof.resources.some(({ type }) =>
    RESOURCE_CATALOGUE.some((known) => known.type === type && known.rollback?.codeOf !== undefined),
  );
  return mayHaveCode
    ? [{ unit, commit: proof.commit, generation: proofGeneration(unit, proof, rollouts), code: null }]
    : [];
}
