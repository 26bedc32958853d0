import type { DesiredState } from "../../../desired/desired-state.ts";
import { nodeTarget } from "../../../engine/node/node-work.ts";
import type { RunContext } from "../../../engine/node/run-context.ts";
import { inParallel } from "../../../kit/in-parallel.ts";
import { abbreviateList } from "../../../kit/text.ts";
import { withLead } from "../../../model/combine-advice.ts";
import { mergeQueries } from "../../../model/node/node-query.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import type { Refusal } from "../../../output/result.ts";

/**
 * Stops a first run that finds nodes which this fleet already manages. Its observed state was left somewhere else, together with every
 * pause, cancellation and failure, so the run would apply changes that were stopped on purpose.
 */
export async function refuseMissingState(
  state: DesiredState,
  observedState: ObservedState,
  run: RunContext,
): Promise<Refusal | null> {
  const { identity, observedBranch: branch } = state.fleet;
  if (observedState.reconciled !== null || identity === null) return null;

  const unknown = state.nodes.filter(
    ({ name, inactive, down, os }) =>
      !observedState.states.has(name) && inactive === undefined && down === null && os !== "windows",
  );

  const answers = await inParallel(unknown, run.parallel, async (node) => {
    const answer = await run.transport.observe(nodeTarget(state, node), mergeQueries([]));
    return answer.kind === "observed" && answer.facts.authority?.fleet === identity.id ? [node.name] : [];
  });
  const managed = answers.flat();
  if (managed.length === 0) return null;

  return {
    code: "state-missing",
    message: `this fleet already manages ${abbreviateList(managed, 4)}, but the branch ${branch} has no record of that; nothing was changed`,
    hint: withLead(
      `in the clone that ran it: git push --force origin ${branch} ${branch}-live ${branch}-lock. If that state is lost, start the workflow with accept_escalation, or run: `,
      [{ do: "reconcile", override: "state-lost" }],
    ),
  };
}
