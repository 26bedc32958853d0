import { plural } from "../../../kit/text.ts";
import { type NodeOutcome, OUTCOMES } from "../../../model/node/node-outcome.ts";
import type { Paint } from "../../../output/text/colour.ts";
import { formatNodeNames } from "../../../output/text/node-names.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";

export interface ShardView {
  readonly unit: string;
  /** The number of nodes in this shard. */
  readonly nodes: number;
  readonly outcomes: readonly NodeOutcome[];
}

/** Renders a shard job's result: nodes grouped by outcome, followed by the failure messages. */
export function renderShard({ unit, nodes, outcomes }: ShardView, paint: Paint): string {
  const groups = [...Map.groupBy(outcomes, ({ outcome }) => outcome)].map(([outcome, members]) => {
    const colour = OUTCOMES[outcome].good ? paint.green : paint.red;
    return `  ${colour(outcome)}  ${members.length}: ${formatNodeNames(members.map(({ node }) => node))}`;
  });

  const why = outcomes.flatMap(({ node, outcome, message }) =>
    OUTCOMES[outcome].good || message === "" ? [] : [`  ${node}: ${escapeUnprintable(message)}`],
  );
  const rest = nodes - outcomes.length;
  const later = rest === 0 ? [] : [`  not begun: ${rest}; the next run continues`];
  return [`${unit}: ${plural(nodes, "node")} of its wave`, ...groups, ...why, ...later, ""].join("\n");
}
