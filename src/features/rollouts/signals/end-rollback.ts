import { RECONCILE } from "../../../model/next-step.ts";
import { rolloutId } from "../../../model/unit.ts";
import { appendEvents } from "../../../observed/append-events.ts";
import { type CommandResult, EXIT, refused } from "../../../output/result.ts";
import { nextLines } from "../../../output/text/next-steps.ts";
import { nameChanges, type RoleRollback } from "../../../plan/rollback/role-rollback.ts";
import type { ObservedStore } from "../../../ports/observed-store.ts";

export interface StartRequest {
  readonly reason: string | null;
  readonly by: string;
  readonly runId: string;
}

/** Records `rollout start` for a role that was rolled back, which releases the version on main again. */
export async function endRollback(
  store: ObservedStore,
  { unit, log, span }: RoleRollback,
  { reason, by, runId }: StartRequest,
  now: Date,
): Promise<CommandResult> {
  const event = {
    event: "rollback-ended",
    commit: null,
    reason,
    at: now.toISOString(),
    run_id: runId,
    actor: by,
  } as const;

  const written = await store.record((files) => appendEvents(files, unit, log, runId, [event]), {
    message: `chore(rollout): start ${unit}`,
    lock: null,
  });
  if (written.kind === "failed") return refused(written, EXIT.failed);

  const message = `the hold of the rollback of ${nameChanges(span.changes)} has ended; the version on main is due again`;
  return {
    exitCode: EXIT.ok,
    document: { recorded: true, id: rolloutId(unit, log), signal: "start", message },
    text: (paint) => [`${unit}: ${message}`, ...nextLines([RECONCILE], paint).map(paint.cyan), ""].join("\n"),
  };
}
