import type * as forge from "../model/github/forge.ts";
import type { RepositoryAdmin } from "./repository-admin.ts";

export type CommitState = "pending" | "success" | "failure";
export type DeploymentState = "queued" | "in_progress" | "success" | "failure" | "inactive";

interface ReportedState<State> {
  readonly state: State;
  readonly description: string;
  readonly url: string | null;
}

/**
 * Where pull requests live (DESIGN §6). Every answer is a value and nothing here throws; limits are waited for only as long as
 * the adapter was told. A write whose answer was lost is looked for before it is made again. "Ours" is what has the mark as
 * its first line AND was written by who this run writes as.
 */
export interface Forge extends RepositoryAdmin {
  setCommitStatus(commit: string, status: ReportedState<CommitState>): forge.Answered<unknown>;
  /** Updates the deployment of this commit and task, and creates it if needed. */
  setDeployment(commit: string, task: string, status: ReportedState<DeploymentState>): forge.Answered<unknown>;
  /** Of an issue or pull request, the oldest comment that is ours; null: none. */
  findComment(number: number, mark: string): forge.Answered<forge.ForgeComment | null>;
  createComment(number: number, body: string): forge.Answered<forge.ForgeComment>;
  /** `gone` or `not-found` when somebody deleted it. */
  updateComment(id: number, body: string): forge.Answered<forge.ForgeComment>;
  react(commentId: number, reaction: forge.ForgeReaction): forge.Answered<null>;

  /** A completed one that neither passes nor fails, by the app whose token this is. */
  createCheck(check: forge.NewCheck): forge.Answered<null>;
  /** On a commit, newest first: those of this app alone. */
  findChecks(commit: string, name: string): forge.Answered<readonly forge.ForgeCheck[]>;

  /** Ours only, oldest first, no pull requests. */
  findIssues(search: forge.IssueSearch): forge.Answered<readonly forge.ForgeIssue[]>;
  createIssue(issue: forge.NewIssue): forge.Answered<forge.ForgeIssue>;
  updateIssue(number: number, change: forge.IssueChange): forge.Answered<forge.ForgeIssue>;
  /** Makes the label where it is missing; `color` six hex digits. */
  ensureLabel(label: forge.NewLabel): forge.Answered<null>;

  permission(login: string): forge.Answered<forge.ForgePermission>;
  pullRequest(number: number): forge.Answered<forge.PullRequest>;
  /** Those that were not taken back, of people who may write here: whoever can see a pull request can approve it. */
  approvals(number: number): forge.Answered<readonly forge.Approval[]>;
  /** Those that a commit of the base branch came from. */
  pullRequestsOf(commit: string): forge.Answered<readonly forge.PullRequest[]>;
  /** Open ones from that branch, of this repository or a fork: GitHub finds none by a commit that only a fork has. */
  pullRequestsFrom(repository: string, branch: string): forge.Answered<readonly forge.PullRequest[]>;
  /** Newest first, at most `limit`, those into `base`, with what they change. */
  openPullRequests(base: string, limit: number): forge.Answered<readonly forge.OpenPullRequest[]>;

  settings(): Promise<forge.RepositorySettings>;
  /** Names of an environment's secrets, sorted; values are never told. */
  environmentSecrets(environment: string): forge.Answered<readonly string[]>;
  guard(branch: string): Promise<forge.BranchGuard>;

  /** Starts a workflow, by file name. Never sent twice. */
  dispatch(workflow: string, ref: string, inputs: forge.WorkflowInputs): forge.Answered<forge.StartedRun>;
}
