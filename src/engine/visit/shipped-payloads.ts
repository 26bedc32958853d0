import type { Payload } from "../../model/node/step.ts";
import {
  compareWithFacts,
  type NodeObservation,
  type ObservedNode,
  roleAndReleasedResourceQueries,
} from "../node/observe-node.ts";
import type { RunContext } from "../node/run-context.ts";

/**
 * Uploads a parcel's files and reads the node again if they were missing, because the parcel's `verify` command may
 * need them.
 */
export async function uploadMissingPayloads(observed: ObservedNode, run: RunContext): Promise<NodeObservation> {
  const payloads = missingPayloads(observed);
  if (payloads.length === 0) return { kind: "observed", observed };
  const { work, facts } = observed;
  const startedAt = run.clock.now();
  const answer = await run.transport.observe(work.target, { ...roleAndReleasedResourceQueries(work, facts), payloads });
  if (answer.kind === "failure")
    return { kind: "left", outcome: { node: work.node.name, outcome: answer.outcome, message: answer.message } };
  return { kind: "observed", observed: compareWithFacts(work, answer.facts, startedAt, run.clock.now()) };
}

/** Returns the parcel files that the selected units need and the node lacks. */
function missingPayloads({ work, facts }: ObservedNode): readonly Payload[] {
  const own = new Set(work.roles.flatMap(({ resources }) => resources.map(({ spec }) => spec.id)));
  return work.queries.checks.flatMap(({ key, step }) =>
    own.has(key) && step.payload !== null && facts.checks.get(key)?.kind === "payload-missing" ? [step.payload] : [],
  );
}
