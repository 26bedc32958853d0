import { abbreviateList } from "../../../kit/text.ts";
import type {
  PhaseReport,
  RehearsalPhase,
  RehearsalProblem,
  RehearsalResult,
} from "../../../model/rehearsal/report.ts";

const FAILURES: Readonly<Record<RehearsalPhase, string>> = {
  base: "the base does not come up",
  change: "the change cannot be applied",
  health: "the machines are not healthy after the change",
  reboot: "the change does not survive a reboot",
  rollback: "the rollback does not restore the machines",
  scratch: "the change cannot be installed on new machines",
};

const STEPS: Readonly<Record<RehearsalPhase, string>> = {
  base: "base",
  change: "change",
  health: "health checks",
  reboot: "reboot",
  rollback: "rollback",
  scratch: "first install",
};

/** Sums up a rehearsal in fixed words, so that no text from a machine gets into the line. */
export function describeRehearsal(
  result: RehearsalResult,
  phases: readonly Pick<PhaseReport, "phase" | "result">[],
): string {
  const last = phases.find((phase) => phase.result === result)?.phase;
  if (result === "passed") return phases.flatMap(({ phase }) => (phase === "base" ? [] : STEPS[phase])).join(", ");
  if (last === undefined) return "there is no result";
  return result === "failed" || last === "base" ? FAILURES[last] : `the ${STEPS[last]} could not be judged`;
}

/** Returns one line for each problem, with the nodes that share it. */
export function problemLines(problems: readonly RehearsalProblem[]): readonly string[] {
  return [...Map.groupBy(problems, ({ unit, message }) => `${unit} ${message}`).values()].flatMap((same) =>
    same.slice(0, 1).map(({ unit, message }) => {
      const nodes = abbreviateList([...new Set(same.flatMap(({ node }) => node ?? []))]);
      const place = [unit ?? "", nodes].filter((part) => part !== "").join(" on ");
      return place === "" ? message : `${place}: ${message}`;
    }),
  );
}
