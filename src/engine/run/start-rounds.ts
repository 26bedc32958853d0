import type { DesiredState } from "../../desired/desired-state.ts";
import { dueRounds } from "../../plan/rounds/due-rounds.ts";
import { withRecordedRounds } from "../../plan/rounds/recorded-rounds.ts";
import type { RunRecorder } from "./run-recorder.ts";

/**
 * Begins the rounds of recurring parcels that are due, and returns the desired state with them. Only the holder of the
 * fleet lock does this, and the start is pushed with the first wave, before any node changes. So no round runs twice.
 */
export function startDueRounds(state: DesiredState, recorder: RunRecorder, now: Date): DesiredState {
  for (const { unit, events, expired } of dueRounds(state, recorder.observedState, now)) {
    for (const { digest, body } of events) recorder.append(unit, digest, body);
    for (const digest of expired) recorder.deleteLog(unit, digest);
  }
  return withRecordedRounds(state, recorder.observedState);
}
