import { isWithin } from "../../kit/paths.ts";
import type { ProbeQuery } from "../../model/node/probe.ts";
import type { DeclaredResource } from "../contract.ts";
import { asCron } from "../cron/cron-spec.ts";
import { asDirectory } from "../directory/directory-spec.ts";
import { declaredAttributes, declaredPath } from "../paths/declared-path.ts";
import { mayProvideProgram } from "../paths/may-provide-program.ts";
import { findFirstProgram } from "../shell-arguments.ts";
import script from "./check-job-programs.sh";
import type { Requirement } from "./requirement.ts";

const JOB_PROGRAMS: ProbeQuery["probe"] = { name: "job-programs", script };

/** Returns the requirement that a cron job can start its program. cron only mails that error. */
export function jobRequirements(
  { spec }: DeclaredResource,
  siblings: readonly DeclaredResource[],
): readonly Requirement[] {
  const job = asCron(spec);
  const start = job?.run === undefined || job.state === "absent" ? null : findFirstProgram(job.run);
  if (job === undefined || start === null) return [];

  const { program, directory = "", output = "" } = start;
  const fields = [job.user, job.env?.PATH ?? "", directory, output, program];
  if (fields.some((field) => /[|\p{Cc}]/u.test(field))) return [];

  return [
    {
      query: { probe: JOB_PROGRAMS, key: fields.join("|") },
      describe: (answer) => `the job ${job.name} cannot run, because ${job.user} ${answer}`,
      maySupply: (other) => mayProvideProgram(other, program) || (output !== "" && mayProvideProgram(other, output)),
      awaitsDeployment: [directory, program].some((path) => isLeftToAccount(path, siblings)),
    },
  ];
}

/** Returns whether a path is below a directory that the role hands to an account, and nothing in the role puts it there. */
function isLeftToAccount(path: string, siblings: readonly DeclaredResource[]): boolean {
  const holders = siblings.filter((other) => {
    const own = declaredPath(other);
    return own !== null && isWithin(path, own);
  });
  const areOnlyAbove = holders.every((holder) => asDirectory(holder.spec) && declaredPath(holder) !== path);
  return areOnlyAbove && holders.some(({ spec }) => (declaredAttributes(spec).owner ?? "root") !== "root");
}
