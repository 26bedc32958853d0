import { ExpectedError } from "../../../kit/expected-error.ts";
import type { PlanDocument } from "../../../model/document/plan-document.ts";
import type { Approval, PullRequest } from "../../../model/github/forge.ts";
import type { History } from "../../../ports/history.ts";
import { isGenerationIncremented } from "../../../workspace/incremented.ts";
import type { MergedState } from "../../../workspace/merged-state.ts";
import type { Ports } from "../../../workspace/ports.ts";
import type { PlanMark } from "../../plans/comment/plan-mark.ts";
import { type RecomputePorts, recomputePlan } from "../../plans/recomputed-plan.ts";
import { findUnreadBuild } from "../../releases/build-records.ts";
import type { CheckedMerge } from "../../rollouts/reconcile/reconcile-options.ts";
import { storedPlans } from "../plan/stored-plan.ts";
import { canTamperWithPlan } from "../plan/workflow-changes.ts";

export type ReviewPorts = RecomputePorts &
  Pick<Ports, "forge" | "forgeProblem"> & {
    readonly history: Pick<
      History,
      "commit" | "changes" | "changesOf" | "before" | "changedFiles" | "merge" | "merged" | "newestChange"
    >;
  };

/** The reviews of the commits that were merged since the last run. */
export interface Reviews {
  /** The posted plans by the numbers of their pull requests, newest first. */
  readonly plans: ReadonlyMap<number, PlanDocument>;
  /** The pull requests that were merged, newest first. */
  readonly pullRequests: readonly (Pick<PullRequest, "number" | "url" | "headSha" | "author"> & {
    /** The approvals of the pull request, or null if GitHub did not return them. */
    readonly approvals: readonly Approval[] | null;
  })[];
  /** The merged commits, newest first, or null if there are too many. `pullRequest` is null if none is known. */
  readonly commits: readonly { readonly commit: string; readonly pullRequest: number | null }[] | null;
  /** The commits that have no known review, each with a one-line reason. */
  readonly unknown: readonly { readonly commit: string; readonly why: string }[];
  /** The reason why GitHub could not be queried at all, or null if it could. */
  readonly unreachable: string | null;
}

/** The maximum number of merged commits whose reviews are looked up. Older ones count as unreviewed. */
const MAX_COMMITS = 100;

/** Finds the plans that reviewers saw for the pull requests merged after the commit `since`. */
export async function reviewsOf(ports: ReviewPorts, since: string, main: CheckedMerge): Promise<Reviews> {
  const head = main.commit;
  const branch = main.branch.replace(/^origin\//, "");
  const commits = await ports.history.changes(since, head, MAX_COMMITS + 1);
  const numbers = new Map<string, number>();
  const listed = (): Reviews["commits"] =>
    commits.length > MAX_COMMITS
      ? null
      : commits.map((commit) => ({ commit, pullRequest: numbers.get(commit) ?? null }));

  const unreachable = (why: string): Reviews => ({
    plans: new Map(),
    pullRequests: [],
    commits: listed(),
    unknown: [],
    unreachable: why,
  });
  if (ports.forge === null) return unreachable(ports.forgeProblem);
  const merged = new Map<number, PullRequest>();

  /** The oldest commit on main of each pull request, by its number. */
  const begun = new Map<number, string>();
  const unknown: Reviews["unknown"][number][] = [];
  for (const commit of commits.slice(0, MAX_COMMITS)) {
    const answer = await ports.forge.pullRequestsOf(commit);
    if (answer.kind === "failed") return unreachable(answer.message);
    const own = answer.value.filter(({ state, baseBranch }) => state === "merged" && baseBranch === branch);
    if (own.length === 0) unknown.push({ commit, why: "it was pushed without a pull request" });
    for (const pull of own) {
      merged.set(pull.number, pull);
      begun.set(pull.number, commit);
      numbers.set(commit, pull.number);
    }
  }

  const older = commits[MAX_COMMITS];
  if (older !== undefined) unknown.push({ commit: older, why: `more than ${MAX_COMMITS} merges came at once` });

  const plans = new Map<number, PlanDocument>();
  for (const pullRequest of merged.values()) {
    const kept = await storedPlans(ports.forge, pullRequest.headSha);
    if (kept.kind === "failed") return unreachable(kept.message);
    const first = begun.get(pullRequest.number) ?? head;
    const mark = kept.value[0]?.mark ?? (await markUnreadBuild(ports, first, main));
    const seen = await reviewIn(ports, pullRequest, mark, { before: `${first}^`, head });
    if ("plan" in seen) plans.set(pullRequest.number, seen.plan);
    else unknown.push({ commit: pullRequest.headSha, why: seen.why });
  }

  const pullRequests: Reviews["pullRequests"][number][] = [];
  for (const { number, url, headSha, author } of merged.values()) {
    const approvals = await ports.forge.approvals(number);
    pullRequests.push({ number, url, headSha, author, approvals: approvals.kind === "ok" ? approvals.value : null });
  }
  return { plans, pullRequests, commits: listed(), unknown, unreachable: null };
}

type PlanInputs = Pick<PlanMark, "base" | "head" | "observed">;

/** Nobody reads the plan of a build that `release` merges, and the run repeats its verdict. So it needs no stored plan. */
async function markUnreadBuild(ports: ReviewPorts, commit: string, main: CheckedMerge): Promise<PlanInputs | null> {
  const base = (await ports.history.commit(commit))?.firstParent;
  if (!base || (await findUnreadBuild(ports, commit)) === undefined) return null;
  return { base, head: commit, observed: main.observedState.commit };
}

async function reviewIn(
  ports: ReviewPorts,
  { number }: PullRequest,
  mark: PlanInputs | null,
  /** `before` is the commit of main that the pull request was merged into. */
  { before, head }: { readonly before: string; readonly head: string },
): Promise<{ readonly plan: PlanDocument } | { readonly why: string }> {
  if (mark === null)
    return { why: `rollcall posted no plan of the newest commit of #${number}, or its check run has expired` };
  // A pull request's own workflows run before the merge and write as the same GitHub app, so they could forge a plan.
  await ports.commits.fetch(mark.head);
  if (await canTamperWithPlan(ports.history, before, mark.head))
    return { why: `#${number} changes .github/, so its own workflows may have written its plan` };
  const plan = await recomputeReviewedPlan(ports, mark, head);
  return "gone" in plan ? { why: `the plan of #${number} cannot be recomputed: ${plan.gone}` } : { plan };
}

/**
 * Recomputes a reviewed plan. Anyone who can push a branch can forge its marker, so the base and observed state are
 * verified and the merge is redone.
 */
async function recomputeReviewedPlan(
  ports: ReviewPorts,
  { base, head, observed }: PlanInputs,
  main: string,
): Promise<PlanDocument | { readonly gone: string }> {
  const { commits, history, repository } = ports;
  if (!(await commits.fetch(head))) return { gone: `commit ${head.slice(0, 7)} no longer exists` };
  if (base !== null && !(await repository.lineage(main, base)).descends)
    return { gone: `it was made for ${base.slice(0, 7)}, which main does not have` };
  const isUpToDate = base === null || (await repository.lineage(head, base)).descends;
  const merge = isUpToDate ? head : await history.merged(base, head);
  return merge === null ? { gone: "it conflicts with its base" } : recomputePlan(ports, { base, merge, observed });
}

/**
 * Returns true if every change in `since..head` came from a pull request that incremented the generation. Their own
 * commits are read, because a squash or rebase can drop the increment.
 */
export async function incrementedInPullRequests(
  { forge, history, commits, repository }: ReviewPorts,
  since: string,
  { commit: head, branch, state }: MergedState,
): Promise<boolean> {
  const changes = await history.changes(since, head, MAX_COMMITS + 1);
  if (forge === null || changes.length > MAX_COMMITS) return false;

  for (const commit of changes) {
    const answer = await forge.pullRequestsOf(commit);
    if (answer.kind === "failed")
      throw new ExpectedError(`the merged pull requests cannot be read: ${answer.message}`, answer);
    const pull = answer.value.find(
      (candidate) => candidate.state === "merged" && `origin/${candidate.baseBranch}` === branch,
    );
    if (pull === undefined || !(await commits.fetch(pull.headSha))) return false;
    if (!(await isGenerationIncremented(repository, since, pull.headSha, state.fleet.generation))) return false;
  }
  return true;
}
