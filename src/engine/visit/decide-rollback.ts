import { withCause } from "../../model/node/failure-cause.ts";
import { HAS_OPENED } from "../../model/node/failure-messages.ts";
import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import { hasRunCommand, OPENED_NOTE } from "../../model/node/rollback-notes.ts";
import type { UndoPolicy } from "../../plan/drift/rollback.ts";
import { type AttemptNotes, changeNote, storedAttempts } from "../../plan/drift/stored-attempts.ts";
import { resourceType } from "../../resources/index.ts";
import type { ObservedNode } from "../node/observe-node.ts";
import type { ConvergeResult } from "./converge-node.ts";

/** Returns the attempts at this change whose rollbacks are on the node, oldest first. */
export function attemptsAtChange(
  { facts }: ObservedNode,
  { unit, digest, earlier }: UndoPolicy,
): readonly AttemptNotes[] {
  const change = changeNote(digest, earlier);
  return storedAttempts(facts, unit.id).filter((notes) => notes.includes(change));
}

/** Decides whether a change can be rolled back, from the commands that this attempt and earlier ones really ran, and what they opened. */
export function decideRollback(ended: ConvergeResult, policy: UndoPolicy): ConvergeResult {
  const { after, rollbacks, ran = [] } = ended;
  const [rollback] = rollbacks;
  if (after === null) return ended;

  const attempts = attemptsAtChange(after, policy);
  if (attempts.some((notes) => notes.includes(OPENED_NOTE)))
    return {
      ...ended,
      withheld: HAS_OPENED,
      rollbacks: rollbacks.map((rollback) => ({ ...rollback, onFailure: false })),
    };
  if (rollback?.notes === undefined) return ended;

  const irreversible = after.work.roles
    .flatMap(({ resources }) =>
      resources.filter(({ spec }) => resourceType(spec.type).scripts).map(({ spec }) => spec.id),
    )
    .filter(
      (id) =>
        (ran.includes(id) && rollback.commands?.includes(id)) || attempts.some((notes) => hasRunCommand(notes, id)),
    );
  const onFailure = irreversible.length === 0 && policy.unit.onFailure === "rollback";
  return { ...ended, rollbacks: [{ ...rollback, onFailure }], irreversible };
}

/** Notes in a failure that its closed release had opened. */
export function withOpening(outcome: NodeOutcome, after: ObservedNode | null, policy: UndoPolicy): NodeOutcome {
  if (after === null || outcome.outcome === "converged") return outcome;

  const hasOpened = attemptsAtChange(after, policy).some((notes) => notes.includes(OPENED_NOTE));
  return hasOpened ? withCause(outcome, { hasOpened }) : outcome;
}
