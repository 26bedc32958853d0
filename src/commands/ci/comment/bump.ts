import { copyCountersFromBase } from "../../../desired/edit/increment-versions.ts";
import { checkGenerationIncremented } from "../../../desired/generation-fence.ts";
import { checkRoleVersions } from "../../../desired/roles/role-versions.ts";
import type { Ports } from "../../ports.ts";
import { type CommandResult, EXIT } from "../../result.ts";
import { readRollouts } from "../../rollout/rollout-view.ts";
import { runGenerationBump } from "../../roster/generation.ts";
import { type CommentEvent, failedCommentResult, textCommandResult } from "./comment-event.ts";
import { dispatchWorkflow, PULL_REQUEST_WORKFLOW } from "./dispatch-workflow.ts";

const APPROVE = "If the required check is waiting, press *Approve workflows to run* on this pull request.";
const NOT_NEEDED =
  "nothing to change: this fleet derives its counters, so the merge gets its numbers by itself; /rollcall plan updates the plan";

/**
 * `/rollcall bump` merges main into the pull request's branch and commits `generation bump` there. After a push with the job's token, GitHub
 * holds the check for approval, so a dispatched run updates the plan comment in the meantime. The branch is only read as data.
 */
export async function bumpPullRequest(
  ports: Pick<Ports, "repository" | "history" | "store" | "clock" | "commits" | "branch" | "run">,
  { forge, number, author }: CommentEvent,
): Promise<{ readonly result: CommandResult; readonly after: readonly string[] }> {
  const pull = await forge.pullRequest(number);
  if (pull.kind === "failed") return { result: failedCommentResult(pull.code, pull.message, pull.hint), after: [] };
  const { state, fromFork, headSha, headBranch: branch } = pull.value;
  if (state !== "open")
    return { result: failedCommentResult("not-open", `it is ${state}`, "open a new one"), after: [] };
  if (fromFork)
    return {
      result: failedCommentResult("fork", "its branch is in a fork", "there: rollcall generation bump"),
      after: [],
    };
  if (!(await ports.commits.fetch(headSha)))
    return { result: failedCommentResult("no-commit", `${headSha.slice(0, 7)} is gone`, "comment again"), after: [] };
  const main = await ports.repository.main();
  const message = `chore: increment the generation\n\nAsked for by ${author}.\n`;
  const editor = ports.branch({ name: branch, head: headSha }, main, copyCountersFromBase, message);
  const { reconciled } = await readRollouts(ports);
  if (main !== null && (await needsNoNumbers(ports, { head: headSha, main: main.commit, reconciled })))
    return { result: textCommandResult(EXIT.ok, { ok: true, changed: [] }, NOT_NEEDED), after: [] };
  const bases = [main, reconciled].flatMap((one) => one?.commit ?? []);
  const options = { generation: null, above: null, bases };
  const result = await runGenerationBump({ editor, repository: ports.repository }, options);
  if (result.exitCode !== EXIT.ok) return { result, after: [] };
  // A push with the deploy key triggers the required check by itself.
  if ((await ports.repository.origin?.())?.usesSsh) return { result, after: [] };
  const after = [await dispatchWorkflow(ports, forge, PULL_REQUEST_WORKFLOW, { branch }), APPROVE];
  return { result, after };
}

interface Commits {
  readonly head: string;
  readonly main: string;
  readonly reconciled: { readonly commit: string } | null;
}

/** Derived counters need a commit only if written lower bounds conflict, or if main's numbers have fallen. */
async function needsNoNumbers(
  { repository, history }: Pick<Ports, "repository" | "history">,
  { head, main, reconciled }: Commits,
): Promise<boolean> {
  const merge = await history.merged(main, head);
  if (merge === null || (await repository.at(merge))?.counters === undefined) return false;
  const [last, now] = [reconciled && (await repository.at(reconciled.commit)), await repository.at(main)];
  return (
    !last || !now || checkGenerationIncremented(last, now).length + checkRoleVersions(last, now, "merged").length === 0
  );
}
