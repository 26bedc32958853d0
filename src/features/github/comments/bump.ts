import { copyCountersFromBase } from "../../../desired/edit/increment-versions.ts";
import { checkGenerationIncremented } from "../../../desired/generation-fence.ts";
import { checkRoleVersions } from "../../../desired/roles/role-versions.ts";
import { recommendCommand } from "../../../model/next-step.ts";
import { type CommandResult, EXIT } from "../../../output/result.ts";
import type { Ports } from "../../../workspace/ports.ts";
import { readRollouts } from "../../rollouts/status/rollout-view.ts";
import { runGenerationBump } from "../../roster/generation.ts";
import { type CommentEvent, textCommandResult } from "./comment-event.ts";
import { fetchWritablePullRequest, recheckBranch } from "./pull-request-branch.ts";

const NOT_NEEDED =
  "nothing to change: this fleet derives its counters, so the merge gets its numbers by itself; /rollcall plan updates the plan";

/**
 * `/rollcall bump` merges main into the pull request's branch and commits `generation bump` there. The branch is only read as data.
 */
export async function bumpPullRequest(
  ports: Pick<Ports, "repository" | "history" | "store" | "clock" | "commits" | "branch" | "run">,
  event: CommentEvent,
): Promise<{ readonly result: CommandResult; readonly after: readonly string[] }> {
  const pull = await fetchWritablePullRequest(ports, event, [recommendCommand("generation bump")]);
  if ("exitCode" in pull) return { result: pull, after: [] };

  const { headSha, headBranch: branch } = pull;
  const main = await ports.repository.main();
  const message = `chore: increment the generation\n\nAsked for by ${event.author}.\n`;
  const editor = ports.branch({ name: branch, head: headSha }, main, copyCountersFromBase, message);
  const { reconciled } = await readRollouts(ports);
  if (main !== null && (await needsNoNumbers(ports, { head: headSha, main: main.commit, reconciled })))
    return { result: textCommandResult(EXIT.ok, { ok: true, changed: [] }, NOT_NEEDED), after: [] };

  const bases = [main, reconciled].flatMap((base) => base?.commit ?? []);
  const options = { generation: null, above: null, bases };
  const result = await runGenerationBump({ editor, repository: ports.repository }, options);
  return { result, after: result.exitCode === EXIT.ok ? await recheckBranch(ports, event, branch) : [] };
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
  const last = reconciled && (await repository.at(reconciled.commit));
  const now = await repository.at(main);
  return (
    !last || !now || checkGenerationIncremented(last, now).length + checkRoleVersions(last, now, "merged").length === 0
  );
}
