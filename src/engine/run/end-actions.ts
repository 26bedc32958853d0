import { type ActionLog, actionLogs, isExpired } from "../../plan/actions/action-logs.ts";
import type { RunRecorder } from "./run-recorder.ts";

/** Closes the logs of actions that nobody has continued in time. No run ever continues one by itself. */
export function endExpiredActions(recorder: RunRecorder, now: Date): void {
  for (const log of actionLogs(recorder.observedState))
    if (log.end === null && isExpired(log.activeAt, now)) endAction(log, "nobody continued it", recorder);
}

/** Closes the log of an unfinished action. Its markers stay only on nodes that still have to be put back in service. */
export function endAction({ unit, digest }: ActionLog, why: string, recorder: RunRecorder): void {
  recorder.append(unit, digest, { event: "superseded", by: why });
  for (const { node, markers } of [...recorder.observedState.states.values()]) {
    const begun = markers.find(
      (marker) => marker.unit === unit && marker.digest === digest && marker.result === "begun",
    );
    if (begun !== undefined) recorder.mark(node, { ...begun, result: "released" });
  }
}
