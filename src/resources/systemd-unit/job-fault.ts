import type { NodeFacts, UnitFact } from "../../model/node/node-facts.ts";
import { type UnitName, unitKey } from "../../model/node/node-query.ts";
import type { JobFault } from "../capabilities/managed-service.ts";
import { isCrashLooping, isOneshotRunning } from "../unit-state.ts";

/** Returns what is wrong with the service that a timer, socket or path unit starts. That unit stays active regardless. */
export function findJobFault({ name, user }: UnitName, fact: UnitFact, { units }: NodeFacts): JobFault | null {
  const jobs = (fact.triggers ?? []).flatMap((job) => units.get(unitKey({ name: job, user })) ?? []);
  const failed = jobs.find(hasLastRunFailed);
  if (failed !== undefined) {
    // systemd resets the result when it starts the next attempt.
    const result = failed.result === "success" ? "and was repeated" : `(${failed.result})`;
    const detail = `the last run of ${failed.id} failed ${result}; see journalctl -u ${failed.id}`;
    return { code: "service-failed", job: failed, detail };
  }

  const [job] = jobs;
  if (job === undefined) return null;
  if (fact.awaitsJob && job.remainAfterExit && job.subState === "exited") {
    const detail = `${job.id} has not ended, so ${name} will not start it again; remove its RemainAfterExit=`;
    return { code: "job-blocked", job, detail };
  }

  if (fact.stall === undefined) return null;
  if (fact.stall === "unscheduled") {
    const detail = `${name} has no next time, so ${job.id} will not run; give it a future OnCalendar=, or add OnActiveSec= for the first run`;
    return { code: "timer-elapsed", job, detail };
  }

  const detail = `${job.id} has not ended, so ${name} has missed its times; see systemctl status ${job.id}`;
  return { code: "job-blocked", job, detail };
}

/** With Restart=, a job may fail for ever without reaching the state `failed`. */
function hasLastRunFailed(job: UnitFact): boolean {
  if (job.activeState === "failed") return true;
  if (job.subState.startsWith("auto-restart")) return job.result !== "success";
  // A health wait does not follow jobs, and a process that is new to it may be their next run.
  if (!isOneshotRunning(job)) return isCrashLooping({ ...job, replaced: false });
  // systemd restarts a oneshot only after a failure, and runs ExecStartPost= only after a success.
  return job.restarts > 0 && job.subState !== "start-post";
}
