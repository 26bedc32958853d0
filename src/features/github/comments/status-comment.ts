import { activeFreeze } from "../../../observed/freeze.ts";
import { markdownAdvice } from "../../../output/markdown/comment-advice.ts";
import { freezeAlert } from "../../../output/markdown/freeze-alert.ts";
import { markdownCode } from "../../../output/markdown/markdown-text.ts";
import { type CommandResult, EXIT } from "../../../output/result.ts";
import { unitAdvice } from "../../../plan/fleet/unit-advice.ts";
import { runRolloutStatus } from "../../rollouts/status/rollout-read.ts";
import { readRollouts } from "../../rollouts/status/rollout-view.ts";
import { unsettledUnits } from "../status/merge-statuses.ts";
import { refreshMergeStatuses } from "../status/refresh-statuses.ts";
import { type CiCommentPorts, type CommentEvent, textCommandResult } from "./comment-event.ts";
import { type CommentOutcome, joinResults, printedOutcome } from "./comment-outcome.ts";
import { pinMain, readCommentScope } from "./comment-scope.ts";
import type { CommandOfKind } from "./comment-syntax.ts";

/** Replies with the status of the named units, else of the pull request's or issue's, else of all unfinished ones. */
export async function answerStatus(
  given: CiCommentPorts,
  event: CommentEvent,
  { units: named }: CommandOfKind<"status">,
): Promise<CommentOutcome> {
  const { main, ports } = await pinMain(given);
  const view = await readRollouts(ports);
  const plans = view.plans ?? [];
  const scope = named.length > 0 ? null : await readCommentScope(ports, event, main, view.wanted);
  const units = named.length > 0 ? named : (scope?.units ?? unsettledUnits(plans));

  const frozen = freezeAlert(activeFreeze(view.observedState, ports.clock.now()));
  if (units.length === 0) {
    const text = view.plans === null ? "the main branch is not valid" : "no rollout is unfinished here";
    return {
      ...printedOutcome("`status`:", textCommandResult(EXIT.ok, { answered: true, units }, text)),
      after: frozen,
    };
  }

  const results: CommandResult[] = [];
  for (const unit of units) results.push(await runRolloutStatus(ports, unit));
  await refreshMergeStatuses(ports, units);

  const after = plans.flatMap((plan) => {
    const { steps } = unitAdvice(plan);
    const isShown = units.includes(plan.unit.id) && steps.length > 0;
    return isShown ? `**next** for ${markdownCode(plan.unit.id)}: ${markdownAdvice(steps)}` : [];
  });

  return {
    ...printedOutcome(`\`status\` of ${units.map(markdownCode).join(", ")}:`, joinResults(results)),
    after: [...frozen, ...after],
  };
}
