import { isExpired, type RestartLog, restartLogs } from "../../plan/restart/restart-logs.ts";
import type { RunRecorder } from "../run/run-recorder.ts";

/** Closes the logs of restarts that nobody has continued in time. No run ever continues one by itself. */
export function endExpiredRestarts(recorder: RunRecorder, now: Date): void {
  for (const log of restartLogs(recorder.observedState))
    if (log.end === null && isExpired(log.activeAt, now)) endRestart(log, "nobody continued it", recorder);
}

/** Closes the log of an unfinished restart. Its markers stay only on nodes that still have to be put back in service. */
export function endRestart({ unit, digest }: RestartLog, why: string, recorder: RunRecorder): void {
  recorder.append(unit, digest, { event: "superseded", by: why });
  for (const { node, markers } of [...recorder.observedState.states.values()]) {
    const begun = markers.find((one) => one.unit === unit && one.digest === digest && one.result === "begun");
    if (begun !== undefined) recorder.mark(node, { ...begun, result: "released" });
  }
}
