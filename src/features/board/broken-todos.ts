import type { Board } from "../../model/document/board.ts";
import { type Advice, recommendCommand } from "../../model/next-step.ts";
import { formatNodeNames } from "../../output/text/node-names.ts";
import { type BrokenResource, splitBrokenResources } from "../../plan/status/broken-resources.ts";
import type { BoardTodo } from "./backup-todos.ts";

export function withBrokenResources(board: Board, broken: readonly BrokenResource[]): Board {
  const byUnit = Map.groupBy(broken, ({ unit }) => unit);
  const listed = (own: readonly BrokenResource[]) => own.map(({ node, detail }) => ({ node, detail }));

  const units = board.units.map((unit) => {
    const { jobs, others } = splitBrokenResources(byUnit.get(unit.unit) ?? []);
    return {
      ...unit,
      ...(jobs.length > 0 && { failed_jobs: listed(jobs) }),
      ...(others.length > 0 && { not_working: listed(others) }),
    };
  });
  return { ...board, units };
}

/** Lists each fault of a resource once, with its nodes. */
export function listBrokenTodos({ units }: Board): readonly BoardTodo[] {
  return units.flatMap(({ unit, failed_jobs = [], not_working = [] }) => {
    const todosOf = (
      broken: typeof failed_jobs,
      what: string,
      adviceOn: (node: string) => Advice,
    ): readonly BoardTodo[] =>
      [...Map.groupBy(broken, ({ detail }) => detail)].map(([detail, own]) => {
        const nodes = own.map(({ node }) => node);
        const advice = nodes.slice(0, 1).flatMap(adviceOn);
        return { subject: formatNodeNames(nodes), what, why: [detail], advice };
      });

    return [
      ...todosOf(failed_jobs, `a job of ${unit} does not succeed`, (node) => [recommendCommand("logs", unit, node)]),
      ...todosOf(not_working, `a part of ${unit} does not work`, (node) => [recommendCommand("check", node)]),
    ];
  });
}
