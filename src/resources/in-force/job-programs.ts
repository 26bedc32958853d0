import type { ProbeQuery } from "../../model/node/probe.ts";
import type { DeclaredResource } from "../contract.ts";
import { asCron } from "../cron/cron-spec.ts";
import { mayProvideProgram } from "../paths/may-provide-program.ts";
import { findFirstProgram } from "../shell-arguments.ts";
import script from "./check-job-programs.sh";
import type { Requirement } from "./requirement.ts";

const JOB_PROGRAMS: ProbeQuery["probe"] = { name: "job-programs", script };

/** Returns the requirement that a cron job can start its program. cron only mails that error. */
export function jobRequirements({ spec }: DeclaredResource): readonly Requirement[] {
  const job = asCron(spec);
  const start = job?.run === undefined || job.state === "absent" ? null : findFirstProgram(job.run);
  if (job === undefined || start === null) return [];

  const { program, directory = "" } = start;
  const fields = [job.user, job.env?.PATH ?? "", directory, program];
  if (fields.some((field) => /[|\p{Cc}]/u.test(field))) return [];

  return [
    {
      query: { probe: JOB_PROGRAMS, key: fields.join("|") },
      describe: (answer) => `the job ${job.name} cannot run, because ${job.user} ${answer}`,
      maySupply: (other) => mayProvideProgram(other, program),
    },
  ];
}
