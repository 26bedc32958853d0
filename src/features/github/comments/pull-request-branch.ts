import { withLead } from "../../../model/combine-advice.ts";
import type { PullRequest } from "../../../model/github/forge.ts";
import type { Hint } from "../../../model/next-step.ts";
import type { CommandResult } from "../../../output/result.ts";
import type { Ports } from "../../../workspace/ports.ts";
import { storedPlans } from "../plan/stored-plan.ts";
import { type CommentEvent, failedCommentResult } from "./comment-event.ts";
import { dispatchWorkflow, PULL_REQUEST_WORKFLOW } from "./dispatch-workflow.ts";

const APPROVE = "If the required check is waiting, press *Approve workflows to run* on this pull request.";

/** The rules of `github setup` ignore an approval by whoever pushed last. */
export function deployKeyNote(wayOut: string): string {
  return `<sub>GitHub credits this push to the administrator who added the deploy key, so their approval may not count. If nobody else can approve, ${wayOut}.</sub>`;
}

/** Fetches the pull request under a comment, if a command may push to its branch. `local` does the same job in a clone. */
export async function fetchWritablePullRequest(
  { commits }: Pick<Ports, "commits">,
  { forge, number }: CommentEvent,
  local: Hint,
): Promise<PullRequest | CommandResult> {
  const pull = await forge.pullRequest(number);
  if (pull.kind === "failed") return failedCommentResult(pull.code, pull.message, pull.hint);
  const { state, fromFork, headSha } = pull.value;
  if (state !== "open") return failedCommentResult("not-open", `it is ${state}`, "open a new one");
  if (fromFork) return failedCommentResult("fork", "its branch is in a fork", withLead("there: ", local));
  if (await commits.fetch(headSha)) return pull.value;
  return failedCommentResult("no-commit", `${headSha.slice(0, 7)} is gone`, "comment again");
}

/**
 * Refuses unless this commit's plan was posted before the comment, because the commit may have been pushed afterwards.
 */
export async function refuseUnseenCommit(
  { forge, writtenAt }: CommentEvent,
  head: string,
): Promise<CommandResult | null> {
  const plans = await storedPlans(forge, head);
  if (plans.kind === "failed")
    return failedCommentResult(plans.code, plans.message, `${plans.hint}; then comment again`);
  const asked = Date.parse(writtenAt ?? "");
  if (plans.value.some(({ at }) => Date.parse(at) <= asked)) return null;
  const message = `the plan for the latest commit (${head.slice(0, 7)}) had not been posted when you commented`;
  return failedCommentResult("not-seen", message, "read that plan, then comment again");
}

/**
 * Gets a branch checked after a push, and returns notes for the reply. A push with the deploy key triggers the check
 * by itself. After one with the job's token GitHub holds it for approval, so a dispatched run updates the plan meanwhile.
 */
export async function recheckBranch(
  ports: Pick<Ports, "repository" | "run">,
  { forge }: CommentEvent,
  branch: string,
): Promise<readonly string[]> {
  if ((await ports.repository.origin?.())?.usesSsh) return [deployKeyNote("push a further change yourself")];
  return [await dispatchWorkflow(ports, forge, PULL_REQUEST_WORKFLOW, { branch }), APPROVE];
}
