import { ExpectedError } from "../../../kit/expected-error.ts";
import { DESIRED_DIRECTORIES } from "../../../model/desired-paths.ts";
import { readRollouts } from "../../rollouts/status/rollout-view.ts";
import { ALL_ISSUES } from "../issue-sync.ts";
import { findSelfApproval, formatAcceptance } from "../merge/acceptance.ts";
import { ESCALATION_COMMENT_MARKER, REFUSAL_ISSUE_MARKER } from "../merge/merge-issues.ts";
import type { CiCommentPorts, CommentEvent } from "./comment-event.ts";
import { type CommentOutcome, refusedOutcome } from "./comment-outcome.ts";
import { type MainTip, pinMain } from "./comment-scope.ts";
import type { CommandOfKind } from "./comment-syntax.ts";
import { dispatchFromComment } from "./dispatch-comment.ts";
import { RECONCILE_WORKFLOW } from "./dispatch-workflow.ts";
import { type PlanOffer, readPlanOffer } from "./offered-plan.ts";

/**
 * Handles `/rollcall accept`, which starts a run for the plan that a refused run posted here. That run checks the
 * commit, the plan and the author again, because main may move before it starts.
 */
export async function acceptPlan(
  ports: CiCommentPorts,
  event: CommentEvent,
  { reason }: CommandOfKind<"accept">,
): Promise<CommentOutcome> {
  const { forge, number, comment, author, writtenAt } = event;
  const offer = await findOffer(event);
  if (offer === undefined)
    return refusedOutcome({
      code: "nothing-to-accept",
      message: "no plan here is waiting for acceptance",
      hint: "comment where the refused run posted its plan, or start a run with /rollcall reconcile",
    });

  const { main } = await pinMain(ports);
  if (offer.commit !== main.commit)
    return refusedOutcome({
      code: "not-seen",
      message: `the plan here is for ${offer.commit.slice(0, 12)}, but main is at ${main.commit.slice(0, 12)}`,
      hint: "wait for the run of that commit, read its plan, then comment again",
    });

  // GitHub gives the time of a comment in whole seconds.
  if (!(Date.parse(offer.at) < Date.parse(writtenAt ?? "") + 1000))
    return refusedOutcome({
      code: "not-seen",
      message: "the current plan had not been posted when you commented",
      hint: "read that plan, then comment again",
    });

  const ownChange = await findSelfApproval(forge, main.branch, await newestMerge(ports, event, main), author);
  if (ownChange !== null)
    return refusedOutcome({
      code: "self-approval",
      message: ownChange,
      hint: "ask another person with write access to comment /rollcall accept",
    });

  const inputs = { accept_escalation: formatAcceptance(offer, reason), answer_to: `${number} ${comment} ${author}` };
  return dispatchFromComment(
    ports,
    event,
    "accept",
    RECONCILE_WORKFLOW,
    inputs,
    "It stops again if the plan has changed.",
  );
}

async function findOffer({ forge, number, onPullRequest }: CommentEvent): Promise<PlanOffer | undefined> {
  const found = onPullRequest
    ? await forge.findComment(number, ESCALATION_COMMENT_MARKER)
    : await forge.findIssues({ label: ALL_ISSUES.label.name, mark: REFUSAL_ISSUE_MARKER, state: "open" });
  if (found.kind === "failed") throw new ExpectedError(found.message, found);
  const { value } = found;
  return readPlanOffer(
    (value === null || "body" in value ? value : value.find((issue) => issue.number === number))?.body ?? "",
  );
}

/** Returns the newest of the pull requests that the plan concerns. */
async function newestMerge(ports: CiCommentPorts, { forge }: CommentEvent, main: MainTip) {
  const { reconciled } = await readRollouts(ports);
  const held = reconciled?.commit === main.commit ? reconciled.unreviewed : undefined;
  if (held !== undefined) {
    const pull = held.pull_requests[0] === undefined ? null : await forge.pullRequest(held.pull_requests[0]);
    if (pull?.kind === "failed") throw new ExpectedError(pull.message, pull);
    return pull?.value;
  }

  const commit = await ports.history.newestChange(DESIRED_DIRECTORIES, main.commit);
  const pulls = commit === null ? null : await forge.pullRequestsOf(commit);
  if (pulls?.kind === "failed") throw new ExpectedError(pulls.message, pulls);
  return pulls?.value.find(({ state, baseBranch }) => state === "merged" && `origin/${baseBranch}` === main.branch);
}
