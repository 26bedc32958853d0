import { outcomeJson } from "../../../output/json/checks.ts";
import { pickJsonFields } from "../../../output/json/fields.ts";
import { type CommandResult, EXIT, refused } from "../../../output/result.ts";
import { type NodePorts, runOverNodes } from "../../../workspace/selected-fleet.ts";
import type { Selection } from "../../../workspace/selectors.ts";
import { runUpdatesQuery } from "./ask-updates.ts";
import { parseFactQuery } from "./fact-query.ts";
import { queryFleetFact } from "./query-fleet-fact.ts";
import { renderAnswers } from "./render-answers.ts";

/**
 * Runs `ask`, which reads one fact from many nodes and groups them by value. It exits with 4 if a node could not be
 * read.
 */
export async function runFactQuery(ports: NodePorts, written: string, selection: Selection): Promise<CommandResult> {
  if (written === "updates") return runUpdatesQuery(ports, selection);

  const fact = parseFactQuery(written);
  if (fact === undefined) {
    const hint = "specify a fact such as updates, package:openssl, service:ssh.service or file:/etc/hosts";
    return refused({ code: "unknown-fact", message: `unknown fact ${written}`, hint }, EXIT.usage);
  }

  return runOverNodes(ports, selection, EXIT.notObserved, async ({ works, run }) => {
    const result = await queryFleetFact(works, fact, run);
    return {
      exitCode: result.outcomes.length === 0 ? EXIT.ok : EXIT.notObserved,
      document: {
        fact: written,
        answers: result.answers.map((answer) => pickJsonFields(answer, "answer", "nodes")),
        outcomes: result.outcomes.map(outcomeJson),
      },
      text: (paint) => renderAnswers(result, paint),
    };
  });
}
