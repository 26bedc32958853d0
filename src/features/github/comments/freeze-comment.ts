import { markdownCode } from "../../../output/markdown/markdown-text.ts";
import { EXIT } from "../../../output/result.ts";
import { runFreeze, runUnfreeze } from "../../rollouts/freeze/freeze.ts";
import { readRollouts } from "../../rollouts/status/rollout-view.ts";
import { refreshMergeStatuses } from "../status/refresh-statuses.ts";
import type { CiCommentPorts, CommentEvent } from "./comment-event.ts";
import { type CommentOutcome, printedOutcome } from "./comment-outcome.ts";
import { pinMain } from "./comment-scope.ts";
import type { CommandOfKind } from "./comment-syntax.ts";
import { dispatchWorkflow, RECONCILE_WORKFLOW } from "./dispatch-workflow.ts";

/** Records a freeze or an unfreeze in the comment's own job, which does not wait for a merge run. */
export async function recordFreeze(
  given: CiCommentPorts,
  event: CommentEvent,
  command: CommandOfKind<"freeze" | "unfreeze">,
): Promise<CommentOutcome> {
  const { ports } = await pinMain(given);
  const origin = { by: event.author, comment: String(event.comment) };
  const result =
    command.kind === "freeze"
      ? await runFreeze(ports, { ...command, ...origin })
      : await runUnfreeze(ports, { ...command, ...origin });
  if (result.exitCode !== EXIT.ok) return printedOutcome("Nothing was done.", result);

  const title = markdownCode(command.kind);
  if (!(result.document as { readonly recorded: boolean }).recorded)
    return printedOutcome(`${title}: there was nothing to record.`, result);

  const { state } = await readRollouts(ports);
  await refreshMergeStatuses(ports, "unsettled");

  // A run applies what may now change. It also has the webhook's secret, which this job lacks.
  const startsRun = command.kind === "unfreeze" || command.except.length > 0 || Boolean(state?.fleet.notify);
  const after = startsRun ? [await dispatchWorkflow(ports, event.forge, RECONCILE_WORKFLOW)] : [];
  return { ...printedOutcome(`${title} is recorded.`, result, true), after };
}
