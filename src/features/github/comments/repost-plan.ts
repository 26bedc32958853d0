import { recommendCommand } from "../../../model/next-step.ts";
import { markdownText } from "../../../output/markdown/markdown-text.ts";
import type { PostCommentResult } from "../plan/post-plan.ts";
import { type PullRequestPorts, planAndReport } from "../plan/pull-request.ts";
import { type CommentEvent, failedCommentResult, trialMergeOf } from "./comment-event.ts";
import { type CommentOutcome, printedOutcome } from "./comment-outcome.ts";

const NO_PLAN = "No new plan:";

/** Recomputes and reposts the plan of the pull request from its trial merge. */
export async function repostPlan(
  ports: PullRequestPorts,
  event: CommentEvent,
  scheduleMs: number | null,
): Promise<CommentOutcome> {
  const change = await trialMergeOf(event, ports.commits, [{ ...recommendCommand("plan"), after: ", on main" }]);
  if ("exitCode" in change) return printedOutcome(NO_PLAN, change);

  const result = await planAndReport(ports, change, { fromRun: true, scheduleMs });
  const { comment } = result.document as { readonly comment?: PostCommentResult };
  if (comment === undefined) return printedOutcome(NO_PLAN, result);
  if (comment.kind === "failed")
    return printedOutcome(NO_PLAN, failedCommentResult("not-posted", comment.problem, "comment again"));

  const headline =
    comment.kind === "posted"
      ? `[The plan](${comment.url}) was posted again.`
      : `The plan was not posted: ${markdownText(comment.why)}.`;
  return { headline, output: null, after: [], result, isRoutine: comment.kind === "posted" };
}
