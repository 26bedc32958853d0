import { readDraft } from "../../../desired/draft.ts";
import { relativePath } from "../../../kit/paths.ts";
import type { PlanDocument } from "../../../model/document/plan-document.ts";
import type { PullRequest } from "../../../model/github/forge.ts";
import type { Forge } from "../../../ports/forge.ts";
import type { Ports } from "../../../workspace/ports.ts";
import type { PlanSubject } from "./pull-request-subject.ts";

const CONTEXT = "rollcall unattended";

type StatusPorts = Pick<Ports, "repository" | "history" | "run" | "forge" | "forgeProblem">;

/**
 * Sets the commit status of a pull request whose author main lists under `github.unattended`. Returns the problem if
 * that fails, because a bot takes a missing status for no objection.
 */
export async function reportUnattended(
  ports: StatusPorts,
  subject: PlanSubject,
  document: PlanDocument,
  isPosted: boolean,
): Promise<string | null> {
  const { forge, repository, run } = ports;
  if (subject.number === null || subject.teller !== "this-run") return null;

  const main = await repository.main();
  const commit = main?.commit ?? subject.base;
  const files = commit === null ? undefined : await repository.at(commit);
  const authors = (files && readDraft(files).fleet?.value.github?.unattended) ?? [];
  if (authors.length === 0) return null;
  if (forge === null) return ports.forgeProblem;

  const pull = await forge.pullRequest(subject.number);
  if (pull.kind === "failed") return `${pull.message}. ${pull.hint}`;
  if (!authors.some((author) => isSameLogin(author, pull.value.author))) return null;

  const reason =
    main?.branch.replace(/^origin\//, "") !== pull.value.baseBranch
      ? "it does not go into the default branch"
      : isPosted
        ? await findObstacle({ ...ports, forge }, subject, pull.value, document)
        : "its plan could not be posted";

  const answer = await forge.setCommitStatus(subject.head, {
    context: CONTEXT,
    state: reason === null ? "success" : "pending",
    description: reason === null ? "Only versions of checked images change" : `Needs a review: ${reason}`,
    url: run.url,
  });
  return answer.kind === "failed" ? `${answer.message}. ${answer.hint}` : null;
}

async function findObstacle(
  { forge, history, run }: StatusPorts & { readonly forge: Forge },
  { base, head }: PlanSubject,
  { number, author, draft, fromFork, stack }: PullRequest,
  { unattended, blocks }: PlanDocument,
): Promise<string | null> {
  if (unattended === undefined) return blocks.length > 0 ? "the plan is blocked" : "no image of a stack changes";
  if (!unattended.safe) return unattended.obstacles[0]?.message ?? "it is not safe";
  if (draft || fromFork) return draft ? "it is a draft" : "it comes from a fork";
  if (stack?.isBottom === false) return "it also merges the pull requests below it";

  const changed = base === null ? null : await history.changedFiles(base, head, ".");
  if (changed === null) return "its files could not be listed";

  const other = changed.find(({ path }) => !unattended.files.includes(relativePath(run.prefix ?? "", path)));
  if (other !== undefined) return `it also changes ${other.path}`;

  const commits = await forge.pullRequestCommits(number);
  // GitHub cuts a long list short, and lists newer commits if there has been another push.
  if (commits.kind === "failed" || commits.value.at(-1)?.id !== head) return "its commits could not be listed";

  const foreign = commits.value.find(({ verifiedAuthor }) => !isSameLogin(author, verifiedAuthor));
  return foreign === undefined ? null : `${foreign.id.slice(0, 7)} is not a verified commit of ${author}`;
}

export function isSameLogin(one: string, other: string | null): boolean {
  return one.toLowerCase() === other?.toLowerCase();
}
