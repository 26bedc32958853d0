import type { NodeOutcome } from "../../../model/node/node-outcome.ts";
import type { Paint } from "../../../output/text/colour.ts";
import { alignColumns } from "../../../output/text/columns.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";

interface Answers {
  readonly answers: readonly { readonly answer: string; readonly nodes: readonly string[] }[];
  readonly outcomes: readonly NodeOutcome[];
}

/** Renders the result of `ask`: one line per distinct answer, followed by the nodes that could not be read. */
export function renderAnswers({ answers, outcomes }: Answers, paint: Paint): string {
  const rows = answers.map(({ answer, nodes }) => [escapeUnprintable(answer), String(nodes.length), nodes.join(", ")]);
  const unreachable = outcomes.map(({ node, outcome, message }) =>
    paint.yellow(escapeUnprintable(`${node} ${outcome}: ${message}`)),
  );
  return [...alignColumns(rows), ...unreachable, ""].join("\n");
}
