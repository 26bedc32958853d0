import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import { describeCopies, type SavedCopy } from "../../model/node/saved-copy.ts";
import type { Marker } from "../../model/observed/marker.ts";
import type { RolloutEventBody } from "../../model/observed/rollout-event.ts";

/** The copies that the node's last change saved, if it belongs to this run. */
export function copiesOfRun({ lastRun }: NodeFacts, runId: string): readonly SavedCopy[] {
  return lastRun?.runId === runId ? (lastRun.saved ?? []) : [];
}

/** The copies of a run that was killed or lost its connection, and so could not report them. */
export function unreportedCopies(facts: NodeFacts, earlier: Marker | undefined): readonly SavedCopy[] {
  return earlier?.result === "begun" ? copiesOfRun(facts, earlier.run_id) : [];
}

export function withCopies(outcome: NodeOutcome, saved: readonly SavedCopy[]): NodeOutcome {
  if (saved.length === 0) return outcome;
  return { ...outcome, message: [outcome.message, describeCopies(saved)].filter(Boolean).join("; "), saved };
}

/** An event of its own would raise the stored format on an unchanged fleet, so the text is split into the items of this one. */
export function copiesEvent(node: string, saved: readonly SavedCopy[]): RolloutEventBody {
  return { event: "drift-found", node, items: describeCopies(saved).match(/.{1,100}/gsu) ?? [], more: 0 };
}
