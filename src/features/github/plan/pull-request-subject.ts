import { type PullRequest, READ_ONLY_BOT } from "../../../model/github/forge.ts";
import type { WorkflowEvent, WorkflowPayload } from "../../../model/github/workflow-event.ts";
import type { Refusal } from "../../../output/result.ts";
import type { History } from "../../../ports/history.ts";
import type { RemoteCommits } from "../../../ports/remote-commits.ts";
import type { Ports } from "../../../workspace/ports.ts";

/** The pull request or merge group to plan, and where to report the plan. */
export interface PlanSubject {
  /** The number of the pull request, or null in a merge queue. */
  readonly number: number | null;
  /** The merge commit whose files are planned. */
  readonly merge: string;
  readonly base: string | null;
  readonly head: string;
  /** The target branch of the pull request. */
  readonly into: string | null;
  /** Which workflow run posts the plan comment, if any. */
  readonly teller: "this-run" | "later-run" | "nobody";
  /** Notes to show with the plan. */
  readonly notes: readonly string[];
}

export type PlanSubjectResult =
  | { readonly kind: "subject"; readonly subject: PlanSubject }
  /** There is nothing to plan, which is not an error. */
  | { readonly kind: "nothing"; readonly why: string }
  | { readonly kind: "refused"; readonly refusal: Refusal };

export type SubjectPorts = Pick<Ports, "event" | "run" | "forge" | "forgeProblem"> & {
  readonly history: Pick<History, "commit">;
  readonly commits: Pick<RemoteCommits, "pullRequest">;
};

/**
 * Determines what to plan from the workflow event. `fromRun` is set in the follow-up run for a pull request whose own
 * run cannot write. With `isForAny`, the follow-up run also posts for other pull requests.
 */
export async function resolvePlanSubject(
  ports: SubjectPorts,
  fromRun: boolean,
  isForAny = false,
): Promise<PlanSubjectResult> {
  const { event } = ports;
  if (fromRun) {
    if (event.name === "workflow_run") return afterRun(event.payload.workflow_run, ports, isForAny);
    return refusedAs(event, "workflow_run");
  }
  if (event.name === "pull_request") return ownRun(event.payload, ports);
  if (event.name === "merge_group") return mergeGroup(event.payload, ports);
  if (event.name === "workflow_dispatch") return branchRun(event.payload, ports);
  return refusedAs(event, "pull_request, merge_group or workflow_dispatch");
}

/**
 * Handles a run dispatched on a branch. Its result is the commit's required check, so having nothing to plan is a
 * refusal.
 */
async function branchRun(
  { ref, repository }: WorkflowPayload<"workflow_dispatch">,
  ports: SubjectPorts,
): Promise<PlanSubjectResult> {
  if (ports.forge === null) return noForge(ports);

  const branch = ref.replace(/^refs\/heads\//, "");
  const found = await ports.forge.pullRequestsFrom(repository.full_name, branch);
  if (found.kind === "failed") return { kind: "refused", refusal: found };

  const head = (await ports.history.commit("HEAD"))?.id;
  const pull = found.value.find(({ headSha }) => headSha === head);
  const subject: PlanSubjectResult =
    pull === undefined
      ? { kind: "nothing", why: `no open pull request has the newest commit of ${branch}` }
      : await trialMergeSubject(pull, ports.commits);
  if (subject.kind !== "nothing") return subject;

  const hint = "resolve its conflicts if it has any, then run it again";
  return { kind: "refused", refusal: { code: "no-change", message: subject.why, hint } };
}

const FORK =
  "The change comes from a fork: its files were read as data by the default branch's code, without keys and secrets.";
const BOT = "The change comes from a bot: its files were read as data, without keys and secrets.";
const STACK = "It is part of a stack. Its merge also merges the pull requests below it, so the plan includes them.";

async function ownRun(payload: WorkflowPayload<"pull_request">, ports: SubjectPorts): Promise<PlanSubjectResult> {
  const { number, pull_request: pull } = payload;
  // One that is only closed may be reopened, and the result of this run would then count as its required check.
  if (pull.merged === true) return { kind: "nothing", why: `pull request ${number} is closed` };

  const merge = await ports.history.commit("HEAD");
  if (merge === undefined) return { kind: "refused", refusal: NO_COMMIT };

  const into = pull.stack?.base.ref ?? pull.base.ref;
  const isStacked = into !== pull.base.ref;

  // If the head commit is checked out instead of the trial merge, the base comes from the event payload.
  const checkedOut = { merge: merge.id, base: merge.id === pull.head.sha ? pull.base.sha : merge.firstParent };
  // GitHub's own trial merge may be one with the branch below.
  const trial = isStacked ? await ports.commits.pullRequest({ headSha: pull.head.sha, baseBranch: into }) : checkedOut;
  if ("problem" in trial)
    return { kind: "refused", refusal: { code: "no-change", message: trial.problem, hint: "rebase the stack" } };

  const fork = pull.head.repo?.full_name !== pull.base.repo?.full_name;
  const readOnly = fork || ports.run.actor === READ_ONLY_BOT;
  return {
    kind: "subject",
    subject: {
      number,
      merge: trial.merge,
      base: trial.base,
      head: pull.head.sha,
      into,
      teller: readOnly ? "later-run" : "this-run",
      notes: notesOn({ fork, bot: pull.user?.type === "Bot", draft: pull.draft === true, isStacked }),
    },
  };
}

function notesOn({
  fork,
  bot,
  draft,
  isStacked,
}: Record<"fork" | "bot" | "draft" | "isStacked", boolean>): readonly string[] {
  return [...(fork ? [FORK] : bot ? [BOT] : []), ...(draft ? ["It is a draft."] : []), ...(isStacked ? [STACK] : [])];
}

async function mergeGroup(
  payload: WorkflowPayload<"merge_group">,
  { history }: SubjectPorts,
): Promise<PlanSubjectResult> {
  const { base_sha: base, head_sha: head } = payload.merge_group;
  const merge = await history.commit("HEAD");
  if (merge === undefined) return { kind: "refused", refusal: NO_COMMIT };
  const notes = ["Merge queue: this pull request, merged after those before it in the queue."];
  return {
    kind: "subject",
    subject: { number: null, merge: merge.id, base, head, into: null, teller: "nobody", notes },
  };
}

async function afterRun(
  run: WorkflowPayload<"workflow_run">["workflow_run"],
  ports: SubjectPorts,
  isForAny: boolean,
): Promise<PlanSubjectResult> {
  const { forge } = ports;
  if (forge === null) return noForge(ports);

  const { head_sha: head, head_branch: branch, head_repository: from } = run;
  if (branch === null || from === null) return { kind: "nothing", why: "the branch that it came from is gone" };

  // The run's own list of pull requests is not used, because it is empty for forks.
  const found = await forge.pullRequestsFrom(from.full_name, branch);
  if (found.kind === "failed") return { kind: "refused", refusal: found };

  const pull = found.value.filter(({ headSha }) => headSha === head).toSorted((a, b) => a.number - b.number)[0];
  if (pull === undefined) {
    return { kind: "nothing", why: `no open pull request has ${head.slice(0, 7)} as its newest commit` };
  }
  if (!isForAny && !pull.fromFork && pull.authorType !== "bot") {
    return { kind: "nothing", why: `pull request ${pull.number} gets its comment from its own run` };
  }
  return trialMergeSubject(pull, ports.commits);
}

/** Fetches an open pull request and computes its trial merge. Returns "nothing" if that fails, as with a conflict. */
export async function trialMergeSubject(
  pull: PullRequest,
  commits: Pick<RemoteCommits, "pullRequest">,
): Promise<PlanSubjectResult> {
  const { number, baseBranch: into } = pull;
  const trial = await commits.pullRequest(pull);
  if ("problem" in trial) return { kind: "nothing", why: `pull request ${number}: ${trial.problem}` };
  const isStacked = pull.stack?.isBottom === false;
  const notes = notesOn({ fork: pull.fromFork, bot: pull.authorType === "bot", draft: pull.draft, isStacked });
  return { kind: "subject", subject: { number, ...trial, into, teller: "this-run", notes } };
}

function noForge({ forgeProblem }: SubjectPorts): PlanSubjectResult {
  return {
    kind: "refused",
    refusal: { code: "no-forge", message: forgeProblem, hint: "check the step's environment" },
  };
}

const NO_COMMIT: Refusal = {
  code: "no-commit",
  message: "no commit is checked out",
  hint: "run actions/checkout before this step",
};

function refusedAs(event: WorkflowEvent, wanted: string): PlanSubjectResult {
  const why = event.name === "unknown" ? event.why : `the event is ${event.name}`;
  const message = `${why}; this command handles ${wanted}`;
  return {
    kind: "refused",
    refusal: { code: "event", message, hint: "call it from its own workflow; see rollcall manual github" },
  };
}
