import type { Board } from "../../model/document/board.ts";
import { recommendCommand } from "../../model/next-step.ts";
import { formatNodeNames } from "../../output/text/node-names.ts";
import type { FailedJob } from "../../plan/status/failed-jobs.ts";
import type { BoardTodo } from "./backup-todos.ts";

export function withFailedJobs(board: Board, jobs: readonly FailedJob[]): Board {
  const byUnit = Map.groupBy(jobs, ({ unit }) => unit);
  const units = board.units.map((unit) => {
    const own = byUnit.get(unit.unit)?.map(({ node, detail }) => ({ node, detail }));
    return own === undefined ? unit : { ...unit, failed_jobs: own };
  });
  return { ...board, units };
}

/** Lists each fault of a job with `must_succeed` once, with its nodes. */
export function listJobTodos({ units }: Board): readonly BoardTodo[] {
  return units.flatMap(({ unit, failed_jobs = [] }) =>
    Array.from(
      Map.groupBy(failed_jobs, ({ detail }) => detail),
      ([detail, own]): BoardTodo => {
        const nodes = own.map(({ node }) => node);
        const advice = [recommendCommand("logs", unit, ...nodes.slice(0, 1))];
        return { subject: formatNodeNames(nodes), what: `a job of ${unit} does not succeed`, why: [detail], advice };
      },
    ),
  );
}
