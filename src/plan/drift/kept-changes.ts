import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { OutcomeCode } from "../../model/node/node-outcome.ts";
import { OPENED_NOTE } from "../../model/node/rollback-notes.ts";
import type { Marker } from "../../model/observed/marker.ts";
import { changeNote, hasRunCommand, storedAttempts } from "./stored-attempts.ts";

// A failed change that no rollback can undo is kept, and later rollbacks end at it instead of at the verified version. Until
// the role is verified again, its marker notes:
//
//     planned    in a `begun` marker, that the visit's steps have no rollback
//     kept       the digest of the last change that was kept
//     forward    that a kept change may have converted data, so that only a later release is safe

type Notes = NonNullable<Marker["instances"]>;

/** Steps without a rollback are `converting` if they may also convert data. */
export type LastingSteps = "lasting" | "converting";

/** Returns the digest of the unverified change at which the node's rollbacks end, if there is one. */
export function keptDigest(marker: Marker | undefined): string | undefined {
  return noteKeptChange(marker, null).kept;
}

export function hasKeptConversion(marker: Marker | undefined): boolean {
  return noteKeptChange(marker, null).forward !== undefined;
}

/** Returns the notes for the marker that follows this one. Without an outcome, what its visit has planned counts as done. */
export function noteKeptChange(marker: Marker | undefined, facts: NodeFacts | null, outcome?: OutcomeCode): Notes {
  if (!marker?.proved || marker.result === "converged" || marker.result === "released") return {};

  const { planned, kept, forward } = marker.instances ?? {};
  const earlier = { ...(kept && { kept }), ...(forward && { forward }) };
  const isRepair = marker.digest === marker.proved.digest;
  if (isRepair || outcome === "rolled-back" || outcome === "not-fetched") return earlier;

  const change = changeNote(marker.digest, marker);
  const attempts = facts === null ? [] : storedAttempts(facts, marker.unit).filter((notes) => notes.includes(change));
  const converts = attempts.some((notes) => hasRunCommand(notes) || notes.includes(OPENED_NOTE));
  if (converts || planned === "converting") return { kept: marker.digest, forward: "only" };
  return planned === undefined ? earlier : { ...earlier, kept: marker.digest };
}
