import type { RehearsalReport } from "../../model/rehearsal/report.ts";
import { pickJsonFields } from "../../output/json/fields.ts";

export function rehearsalJson({ result, machines, alike, leftOut, phases, notes }: RehearsalReport) {
  return {
    ok: result === "passed",
    result,
    machines,
    alike,
    left_out: leftOut,
    phases: phases.map((phase) => ({
      ...pickJsonFields(phase, "phase", "result", "seconds"),
      problems: phase.problems.map((problem) => pickJsonFields(problem, "node", "unit", "message")),
    })),
    notes,
  };
}
