import { isActive, type NodeWork } from "../../../engine/node/node-work.ts";
import type { RunContext } from "../../../engine/node/run-context.ts";
import { inParallel } from "../../../kit/in-parallel.ts";
import type { NodeFacts } from "../../../model/node/node-facts.ts";
import type { NodeOutcome } from "../../../model/node/node-outcome.ts";
import type { NodeQueries } from "../../../model/node/node-query.ts";
import type { FactQuery } from "./fact-query.ts";

export interface FleetFactAnswers {
  /** The distinct answers with their nodes, most common first. */
  readonly answers: readonly { readonly answer: string; readonly nodes: readonly string[] }[];
  /** The outcomes of nodes that could not be queried. */
  readonly outcomes: readonly NodeOutcome[];
}

/** Reads one fact from many nodes, in one round trip each, and groups the nodes by answer. */
export async function queryFleetFact(
  selected: readonly NodeWork[],
  { queries, read }: FactQuery,
  run: RunContext,
): Promise<FleetFactAnswers> {
  const { answered, outcomes } = await readFleetFacts(selected, queries, run);
  const groups = [...Map.groupBy(answered, ({ facts }) => run.secrets.redact(read(facts)))].map(([answer, nodes]) => ({
    answer,
    nodes: nodes.map(({ node }) => node),
  }));
  return {
    answers: groups.sort((a, b) => b.nodes.length - a.nodes.length || (a.answer < b.answer ? -1 : 1)),
    outcomes,
  };
}

interface FleetFacts extends Pick<FleetFactAnswers, "outcomes"> {
  readonly answered: readonly { readonly node: string; readonly facts: NodeFacts }[];
}

/** Sends the same queries to many nodes, in one round trip each. */
export async function readFleetFacts(
  selected: readonly NodeWork[],
  queries: NodeQueries,
  run: RunContext,
): Promise<FleetFacts> {
  const works = selected.filter(isActive);
  run.progress.event({ kind: "begin", task: "ask", nodes: works.map(({ node }) => node.name) });

  const responses = await inParallel(works, run.parallel, async ({ node, target }) => {
    const answer = await run.transport.observe(target, queries);
    const outcome = answer.kind === "failure" ? answer.outcome : "converged";
    run.progress.event({ kind: "finished", node: node.name, outcome });
    return { node: node.name, answer };
  });

  return {
    answered: responses.flatMap(({ node, answer }) =>
      answer.kind === "failure" ? [] : [{ node, facts: answer.facts }],
    ),
    outcomes: responses.flatMap(({ node, answer }) =>
      answer.kind === "failure" ? [{ node, outcome: answer.outcome, message: answer.message }] : [],
    ),
  };
}
