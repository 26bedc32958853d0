import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import { planSteps } from "../../plan/drift/steps.ts";
import { affectedRoles } from "../node/node-work.ts";
import { type ObservedNode, withoutChanges } from "../node/observe-node.ts";
import type { RunContext } from "../node/run-context.ts";
import { applySteps } from "./converge-node.ts";
import { determineNodeOutcome } from "./determine-node-outcome.ts";

export interface PreparedVisit {
  /** Why the visit cannot go on, or null if it can. */
  readonly failure: NodeOutcome | null;
  /** The observation after the steps, or null if there were none or the node did not answer. */
  readonly after: ObservedNode | null;
}

/** Runs those steps of a visit that can fail without having changed anything, such as the pull of an image. */
export async function prepareVisit(before: ObservedNode, run: RunContext): Promise<PreparedVisit> {
  const { work, entries, facts } = before;
  const steps = planSteps(entries, affectedRoles(work), facts).steps.filter(({ isPreparation }) => isPreparation);
  if (steps.length === 0) return { failure: null, after: null };

  // The request selects no role, but a failure is theirs.
  const followed = work.roles.map(({ unit }) => unit);
  const done = await applySteps(withoutChanges({ ...before, work: { ...work, followed } }), steps, run);
  const node = work.node.name;
  if (done.kind === "failure") return { failure: { node, outcome: "unknown", message: done.message }, after: null };

  const { results } = done;
  const succeeded = results.filter(({ state }) => state === "done");
  const prepared = new Set(succeeded.flatMap(({ index }) => steps[index]?.preparationKey ?? []));
  const after = { ...done.after, facts: { ...done.after.facts, prepared } };

  const failed = results.filter(({ state }) => state === "failed" || state === "cut-off");
  if (failed.length === 0) return { failure: null, after };

  const redact = (text: string): string => run.secrets.redact(text);
  const outcome = determineNodeOutcome({ before, after, steps, results: failed, recorded: true, redact });
  return { failure: { ...outcome, message: `${outcome.message}; nothing was changed` }, after };
}
