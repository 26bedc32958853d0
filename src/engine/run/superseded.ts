import { rolloutId } from "../../model/unit.ts";
import type { UndeclaredRollout, UnitPlan } from "../../plan/fleet/fleet-plan.ts";
import type { RunRecorder } from "./run-recorder.ts";

/**
 * Marks the rollouts that this unit's rollout replaces as superseded. A rollout that must wait supersedes nothing yet.
 */
export function endSupersededRollouts({ unit, supersedes }: UnitPlan, recorder: RunRecorder): void {
  const own = rolloutId(unit.id, unit.digest);
  for (const { id } of supersedes) {
    const created = recorder.observedState.rollouts.get(id)?.find((event) => event.event === "created");
    if (created?.event !== "created") continue;
    recorder.append(created.unit, created.digest, { event: "superseded", by: own });
  }
}

/** Ends the rollouts of units that are no longer declared, so that their logs do not stay open forever. */
export function endUndeclaredRollouts(rollouts: readonly UndeclaredRollout[], recorder: RunRecorder): void {
  for (const { unit, digest } of rollouts)
    recorder.append(unit, digest, { event: "superseded", by: `${unit} is no longer declared` });
}
