import { RECONCILE } from "../../../model/next-step.ts";
import { rolloutId } from "../../../model/unit.ts";
import { appendEvents } from "../../../observed/append-events.ts";
import { type CommandResult, EXIT, refused } from "../../../output/result.ts";
import { nextLines } from "../../../output/text/next-steps.ts";
import { ROTATION_GATE } from "../../../plan/record/overridden-gate.ts";
import type { ObservedStore } from "../../../ports/observed-store.ts";
import type { Unit } from "../../../units/contract.ts";
import type { StartRequest } from "./end-rollback.ts";

/** Records `rollout start` for a role whose new secret waits, as after a leak. It lifts no other hold. */
export async function releaseRotation(
  store: ObservedStore,
  { id: unit, digest }: Unit,
  { reason, by, runId }: StartRequest,
  now: Date,
): Promise<CommandResult> {
  const effect = "roles that still have the old value lose their access";
  if (reason === null) {
    const message = `a new secret of ${unit} waits for another role; if it starts now, ${effect}`;
    return refused({ code: "reason-missing", message, hint: [{ do: "start", unit, needsReason: true }] }, EXIT.refused);
  }

  const event = {
    event: "escape",
    gate: ROTATION_GATE,
    reason,
    at: now.toISOString(),
    run_id: runId,
    actor: by,
  } as const;
  const written = await store.record((files) => appendEvents(files, unit, digest, runId, [event]), {
    message: `chore(rollout): start ${unit}`,
    lock: null,
  });
  if (written.kind === "failed") return refused(written, EXIT.failed);

  const message = `the next run sets the new value, and ${effect}`;
  return {
    exitCode: EXIT.ok,
    document: { recorded: true, id: rolloutId(unit, digest), signal: "start", message },
    text: (paint) => [`${unit}: ${message}`, ...nextLines([RECONCILE], paint).map(paint.cyan), ""].join("\n"),
  };
}
