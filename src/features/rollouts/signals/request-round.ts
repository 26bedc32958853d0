import { RECONCILE } from "../../../model/next-step.ts";
import { rolloutId } from "../../../model/unit.ts";
import { appendEvents } from "../../../observed/append-events.ts";
import { type CommandResult, EXIT, refused } from "../../../output/result.ts";
import { nextLines } from "../../../output/text/next-steps.ts";
import type { UnitPlan } from "../../../plan/fleet/fleet-plan.ts";
import type { ObservedStore } from "../../../ports/observed-store.ts";
import { roundOf } from "../../../units/unit-predicates.ts";

interface RoundRequest {
  readonly reason: string | null;
  readonly by: string;
  readonly runId: string;
}

/** `rollout start` asks for a new round if the last one is finished or canceled. Otherwise it continues that one. */
export function asksForNewRound({ nextRound, held }: UnitPlan): boolean {
  return nextRound !== undefined && (nextRound.isAfterFinishedRound || held?.hold.signal === "cancel");
}

/** Records the request for a round. The next run begins it, because only the holder of the fleet lock may. */
export async function requestRound(
  store: ObservedStore,
  { unit, nextRound }: UnitPlan,
  { reason, by, runId }: RoundRequest,
  now: Date,
): Promise<CommandResult> {
  const name = `round ${(roundOf(unit)?.number ?? 0) + 1}`;
  const obstacle = nextRound?.obstacle ?? null;
  if (obstacle !== null) {
    const message = `${unit.id}: ${name} cannot begin: ${obstacle.detail}`;
    return refused({ code: "round-blocked", message, hint: obstacle.advice }, EXIT.refused);
  }

  const isRecorded = nextRound?.starts !== true;
  if (isRecorded) {
    const event = { event: "round-requested", reason, at: now.toISOString(), run_id: runId, actor: by } as const;
    const written = await store.record((files) => appendEvents(files, unit.id, unit.digest, runId, [event]), {
      message: `chore(rollout): start ${unit.id}`,
      lock: null,
    });
    if (written.kind === "failed") {
      const { code, message, hint } = written;
      return refused({ code, message, hint }, EXIT.failed);
    }
  }

  const message = `${name} ${isRecorded ? "is" : "is already"} due; the next run begins it`;
  return {
    exitCode: EXIT.ok,
    document: { recorded: isRecorded, id: rolloutId(unit.id, unit.digest), signal: "start", message },
    text: (paint) => [`${unit.id}: ${message}`, ...nextLines([RECONCILE], paint).map(paint.cyan), ""].join("\n"),
  };
}
