import type { NodeFacts, UnitFact } from "../../model/node/node-facts.ts";
import { type UnitName, unitKey } from "../../model/node/node-query.ts";
import type { JobFault } from "../capabilities/managed-service.ts";

/** Returns what is wrong with the service that a timer, socket or path unit starts. That unit stays active regardless. */
export function findJobFault({ name, user }: UnitName, fact: UnitFact, { units }: NodeFacts): JobFault | null {
  const jobs = (fact.triggers ?? []).flatMap((job) => units.get(unitKey({ name: job, user })) ?? []);
  const failed = jobs.find(({ activeState }) => activeState === "failed");
  if (failed !== undefined) {
    const detail = `the last run of ${failed.id} failed (${failed.result}); see journalctl -u ${failed.id}`;
    return { code: "service-failed", job: failed, detail };
  }

  const [job] = jobs;
  if (job === undefined || fact.stall === undefined) return null;
  if (fact.stall === "unscheduled") {
    const detail = `${name} has no next time, so ${job.id} will not run; give it a future OnCalendar=, or add OnActiveSec= for the first run`;
    return { code: "timer-elapsed", job, detail };
  }

  const cure = job.remainAfterExit ? "remove its RemainAfterExit=" : `see systemctl status ${job.id}`;
  return { code: "job-blocked", job, detail: `${job.id} has not ended, so ${name} has missed its times; ${cure}` };
}
