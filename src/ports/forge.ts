import type * as forge from "../model/github/forge.ts";
import type { RepositoryAdmin } from "./repository-admin.ts";

export type CommitState = "pending" | "success" | "failure";
export type DeploymentState = "queued" | "in_progress" | "success" | "failure" | "inactive";

export interface ReportedState<State> {
  readonly state: State;
  readonly description: string;
  readonly url: string | null;
}

/** A change that has reached an environment. */
export interface StageDeployment {
  readonly environment: string;
  readonly commit: string;
  readonly description: string;
  /** Whether its success ends all earlier deployments to the environment. */
  readonly replacesEarlier: boolean;
}

/**
 * The interface to the git hosting service, currently GitHub. Methods return failures instead of throwing. A comment or
 * issue counts as rollcall's only if it starts with the marker and this run's identity wrote it.
 */
export interface Forge extends RepositoryAdmin, ReleaseForge {
  /** Returns what the last response said is left of the hourly limit, or infinity before the first. */
  requestsLeft(): number;
  setCommitStatus(
    commit: string,
    status: ReportedState<CommitState> & { readonly context: string },
  ): forge.ForgeResponse<unknown>;
  /** Updates the deployment of this commit and task, and creates it if needed. */
  setDeployment(commit: string, task: string, status: ReportedState<DeploymentState>): forge.ForgeResponse<unknown>;
  /** Updates the environment's newest deployment if it is this one, and otherwise adds one, so that the list stays in order. */
  setStageDeployment(deployment: StageDeployment, status: ReportedState<DeploymentState>): forge.ForgeResponse<unknown>;
  /** Finds rollcall's oldest comment with this marker on an issue or pull request, or returns null. */
  findComment(number: number, mark: string): forge.ForgeResponse<forge.ForgeComment | null>;
  createComment(number: number, body: string): forge.ForgeResponse<forge.ForgeComment>;
  /** Edits a comment. It fails with `gone` or `not-found` if the comment was deleted. */
  updateComment(id: number, body: string): forge.ForgeResponse<forge.ForgeComment>;
  react(commentId: number, reaction: forge.ForgeReaction): forge.ForgeResponse<null>;

  /** Creates a completed check run with a neutral conclusion. */
  createCheck(check: forge.NewCheck): forge.ForgeResponse<null>;
  /** Lists this app's check runs of the given name on a commit, newest first. */
  findChecks(commit: string, name: string): forge.ForgeResponse<readonly forge.ForgeCheck[]>;

  /** Lists rollcall's own issues, oldest first, excluding pull requests. */
  findIssues(search: forge.IssueSearch): forge.ForgeResponse<readonly forge.ForgeIssue[]>;
  createIssue(issue: forge.NewIssue): forge.ForgeResponse<forge.ForgeIssue>;
  updateIssue(number: number, change: forge.IssueChange): forge.ForgeResponse<forge.ForgeIssue>;
  /** Creates the label if it does not exist. `color` is six hex digits. */
  ensureLabel(label: forge.NewLabel): forge.ForgeResponse<null>;

  permission(login: string): forge.ForgeResponse<forge.ForgePermission>;
  pullRequest(number: number): forge.ForgeResponse<forge.PullRequest>;
  /** Lists the current approvals from users with write access, since any reader can submit an approval. */
  approvals(number: number): forge.ForgeResponse<readonly forge.Approval[]>;
  /** Lists the first 250 commits of a pull request, oldest first. */
  pullRequestCommits(number: number): forge.ForgeResponse<readonly forge.ForgeCommit[]>;
  /** Lists the pull requests that introduced a commit to the base branch. */
  pullRequestsOf(commit: string): forge.ForgeResponse<readonly forge.PullRequest[]>;
  /**
   * Lists open pull requests from a branch of this repository or a fork. GitHub cannot find those of a fork by commit.
   */
  pullRequestsFrom(repository: string, branch: string): forge.ForgeResponse<readonly forge.PullRequest[]>;
  /** Lists up to `limit` open pull requests into `base`, newest first. */
  openPullRequests(base: string, limit: number): forge.ForgeResponse<readonly forge.PullRequest[]>;

  settings(): Promise<forge.RepositorySettings>;
  /** Lists the names of an environment's secrets in sorted order. */
  environmentSecrets(environment: string): forge.ForgeResponse<readonly string[]>;
  /** Lists the names of the secrets that an organization shares with the repository. */
  organizationSecrets(): forge.ForgeResponse<readonly string[]>;
  /** Reads the protection of a branch, without the rulesets whose ids are given. */
  guard(branch: string, without?: readonly number[]): Promise<forge.EffectiveBranchProtection>;
  executionPolicies(): forge.ForgeResponse<readonly forge.ExecutionPolicy[]>;
  /** Returns the number of days after which GitHub deletes check runs. */
  checkRetentionDays(): forge.ForgeResponse<number>;

  /** Starts a workflow by its file name. The request is never retried. */
  dispatch(workflow: string, ref: string, inputs: forge.WorkflowInputs): forge.ForgeResponse<forge.StartedRun>;
}

/** The requests that only `release` makes. */
export interface ReleaseForge {
  createPullRequest(
    request: Readonly<Record<"head" | "base" | "title" | "body", string>>,
  ): forge.ForgeResponse<forge.PullRequest>;
  closePullRequest(number: number, title: string): forge.ForgeResponse<unknown>;
  /** Merges only the commit `head`. Returns why GitHub has refused that, or null if it is merged. */
  mergePullRequest(
    number: number,
    commit: Readonly<Record<"head" | "title" | "body", string>>,
  ): forge.ForgeResponse<forge.MergeRefusalReason | null>;
  /** Lists the latest runs, newest first. Unlike checks, they can be read with a fine-grained token. */
  workflowRuns(
    search: { readonly commit: string } | { readonly workflow: string; readonly branch: string },
  ): forge.ForgeResponse<readonly forge.ForgeRun[]>;
}
