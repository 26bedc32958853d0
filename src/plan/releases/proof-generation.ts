import type { Proof } from "../../model/observed/marker.ts";
import { rolloutId } from "../../model/unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";

/**
 * Returns the generation of a verified version, which orders versions without a clock. A round may have begun at an earlier
 * commit than the one that a node verified. A deleted log is older than all others.
 */
export function proofGeneration(unit: string, { unit_digest, commit }: Proof, logs: ObservedState["rollouts"]): number {
  const rounds = (logs.get(rolloutId(unit, unit_digest)) ?? []).filter((event) => event.event === "created");
  return (rounds.find((round) => round.commit === commit) ?? rounds.at(-1))?.generation ?? 0;
}
