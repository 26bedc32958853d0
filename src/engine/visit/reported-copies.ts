import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import { describeCopies, type SavedCopy } from "../../model/node/saved-copy.ts";
import type { Marker } from "../../model/observed/marker.ts";

/** Returns the backup copies made by the node's last change, if that change belongs to the given run. */
export function savedCopiesOfRun({ lastRun }: NodeFacts, runId: string): readonly SavedCopy[] {
  return lastRun?.runId === runId ? (lastRun.saved ?? []) : [];
}

/** Returns the backup copies made by a run that was killed or disconnected before it could report them. */
export function unreportedCopies(facts: NodeFacts, earlier: Marker | undefined): readonly SavedCopy[] {
  return earlier?.result === "begun" ? savedCopiesOfRun(facts, earlier.run_id) : [];
}

export function withSavedCopies(outcome: NodeOutcome, saved: readonly SavedCopy[]): NodeOutcome {
  if (saved.length === 0) return outcome;
  return { ...outcome, message: [outcome.message, describeCopies(saved)].filter(Boolean).join("; "), saved };
}
