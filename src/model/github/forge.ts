/**
 * The result of a call to the forge, the service that hosts pull requests (GitHub). Text in results is untrusted,
 * because outside contributors can write it.
 */

/** GitHub gives the runs of this bot a token that cannot write, as it does to forks. Other bots get the usual token. */
export const READ_ONLY_BOT = "dependabot[bot]";

/** The environment that has one deployment for each rollout. */
export const FLEET_ENVIRONMENT = "fleet";

export type ForgeAnswer<T> = { readonly kind: "ok"; readonly value: T } | ForgeFailure;

export type ForgeResponse<T> = Promise<ForgeAnswer<T>>;

export interface ForgeFailure {
  readonly kind: "failed";
  readonly code: ForgeFailureCode;
  /** A one-line error message that never contains the token. */
  readonly message: string;
  /** The next step for the user. */
  readonly hint: string;
  /** Set if the repository's plan lacks the feature, so that no token could use it. */
  readonly isPlanLimit?: true;
}

export type ForgeFailureCode =
  | "rate-limited"
  | "secondary-limit"
  | "unauthorized"
  | "forbidden"
  | "not-found"
  | "gone"
  | "validation"
  | "server"
  /**
   * The request got no response. A write that cannot be checked afterwards, such as a dispatch, may or may not have
   * happened.
   */
  | "network"
  | "too-large";

/** The maximum number of characters in the body of a comment or issue. */
export const FORGE_BODY_LIMIT = 65_536;

export interface ForgeComment {
  readonly id: number;
  readonly url: string;
  readonly body: string;
}

/** A check run on a commit. Only the app that created it can change it; users cannot. */
export interface ForgeCheck {
  readonly text: string;
  /** The completion time by the forge's clock, in RFC 3339 format. */
  readonly completedAt: string;
}

export interface NewCheck {
  readonly commit: string;
  readonly name: string;
  readonly title: string;
  /** The body of the check, at most 65,535 characters. */
  readonly text: string;
}

export interface ForgeIssue {
  readonly number: number;
  readonly title: string;
  readonly body: string;
  readonly state: "open" | "closed";
}

export interface NewIssue {
  readonly title: string;
  readonly body: string;
  readonly labels: readonly string[];
}

export interface NewLabel {
  readonly name: string;
  /** The label's color, as six hex digits. */
  readonly color: string;
  readonly description: string;
}

/** An update to an issue. Omitted fields keep their values. */
export interface IssueChange {
  readonly title?: string;
  readonly body?: string;
  readonly state?: "open" | "closed";
}

export interface IssueSearch {
  readonly label: string;
  /** The hidden marker on the first line of the issue's body, or null to match any issue that rollcall created. */
  readonly mark: string | null;
  readonly state: "open" | "closed" | "all";
}

export interface PullRequest {
  readonly number: number;
  readonly url: string;
  readonly title: string;
  readonly state: "open" | "closed" | "merged";
  /** When it was merged, in RFC 3339 format, or null if it was not. */
  readonly mergedAt: string | null;
  /** The login that merged it. Lists of pull requests lack it. */
  readonly mergedBy?: string;
  readonly draft: boolean;
  readonly headSha: string;
  readonly headBranch: string;
  /** The branch that a merge changes. In a stack, that is the base of the whole stack. */
  readonly baseBranch: string;
  /** The stack that it belongs to, if any. `isBottom` is false while it is based on another pull request. */
  readonly stack?: { readonly id: number | null; readonly isBottom: boolean };
  /** Whether the head branch is in another repository, including a deleted one. */
  readonly fromFork: boolean;
  /** The login of the user who opened it, or an empty string for a deleted account. */
  readonly author: string;
  readonly authorType: "person" | "bot";
}

export interface ForgeCommit {
  readonly id: string;
  /** The login of its author, or null unless that account or the forge has signed it. Anyone can write any name. */
  readonly verifiedAuthor: string | null;
}

export interface Approval {
  readonly by: string;
  /** The pull request's head commit at the time of the approval. */
  readonly commit: string | null;
}

/** Repository permissions, from weakest to strongest. A user who does not exist has `none`. */
export const FORGE_PERMISSIONS = ["none", "read", "triage", "write", "maintain", "admin"] as const;
export type ForgePermission = (typeof FORGE_PERMISSIONS)[number];

/** Returns whether a permission includes write access, which is required to send signals to rollouts. */
export function mayWrite(permission: ForgePermission): boolean {
  return FORGE_PERMISSIONS.indexOf(permission) >= FORGE_PERMISSIONS.indexOf("write");
}

export type ForgeReaction = "+1" | "-1" | "laugh" | "confused" | "heart" | "hooray" | "rocket" | "eyes";

/**
 * The repository settings that `doctor --repo` checks. Each part can fail separately, because a token may read only
 * some.
 */
export interface RepositorySettings {
  readonly repository: ForgeAnswer<{
    readonly name: string;
    readonly defaultBranch: string;
    readonly private: boolean;
    /** Null if the token cannot read them. */
    readonly mergeMethods: readonly MergeMethod[] | null;
    /** The id of the GitHub Actions app, or null on an Enterprise host, where it is unknown. */
    readonly actionsApp: number | null;
  }>;
  readonly actions: ForgeAnswer<{
    readonly enabled: boolean;
    readonly allowed: "all" | "local-only" | "selected" | null;
    readonly pinned: boolean | null;
  }>;
  readonly workflowToken: ForgeAnswer<{ readonly default: "read" | "write"; readonly mayApprove: boolean }>;
  /** The sorted names of the secrets. GitHub never returns their values. */
  readonly secrets: ForgeAnswer<readonly string[]>;
  readonly environments: ForgeAnswer<readonly ForgeEnvironment[]>;
}

/** A ruleset that `github setup` created. */
export interface OwnRuleset {
  readonly id: number;
  /** Its name without the prefix that all of them have. */
  readonly name: string;
  readonly isActive: boolean;
  /** The approvals that it requires, or null if it requires no pull request. */
  readonly approvals: number | null;
  readonly adminsBypass: boolean;
  /** The ids of the GitHub Apps that may bypass it. */
  readonly apps: readonly number[];
}

/** An active policy that limits who and what may start workflows. */
export interface ExecutionPolicy {
  readonly name: string;
  /** The repository, organization or enterprise that set it. */
  readonly source: string;
  /** Null if the token cannot read them. */
  readonly rules: ExecutionRules | null;
}

export interface ExecutionRules {
  /** Patterns for the paths of the workflows that it covers, and of those that it leaves out. */
  readonly include: readonly string[];
  readonly exclude: readonly string[];
  /** The events that may start them, or null for all. */
  readonly events: readonly string[] | null;
  /** Whether a job's token may start them. It is null if the policy admits a bot or an app that is not known. */
  readonly admitsJobs: boolean | null;
}

/** What GitHub reveals about a token before it is used. */
export interface TokenAccess {
  /** Null for a token that has permissions instead of scopes, such as a fine-grained one. GitHub does not list those. */
  readonly scopes: readonly string[] | null;
  /** Whether its owner administers the repository. Null for an app, and if the repository cannot be read. */
  readonly isAdministrator: boolean | null;
}

export interface DeployKey {
  readonly title: string;
  /** Its type and its base64 field. */
  readonly publicKey: string;
  readonly canWrite: boolean;
  readonly isEnabled: boolean;
}

export interface ForgeEnvironment {
  readonly name: string;
  /** Which branches may use the environment: all, only protected ones, or those named in its policy. */
  readonly branches: "all" | "protected" | "named";
}

/** The protections of a branch, from both classic branch protection and rulesets. */
export interface EffectiveBranchProtection {
  readonly branch: string;
  /** The classic branch protection, or null if the branch has none. */
  readonly protection: ForgeAnswer<BranchProtection | null>;
  readonly rules: ForgeAnswer<BranchRules>;
}

/** The requirements for merging, common to classic branch protection and rulesets. */
export interface MergeRules {
  /** The names of the required checks. */
  readonly checks: readonly string[];
  /** The required checks that only one app may report. */
  readonly boundChecks: readonly string[];
  /** Whether a pull request must be up to date with its base branch. */
  readonly upToDate: boolean;
  readonly reviews: number;
  /** Whether a new push dismisses existing approvals. */
  readonly dismissesStale: boolean;
  /** Whether the latest push must be approved by someone other than its author. */
  readonly lastPushApproval: boolean;
  readonly codeOwnerReview: boolean;
  /** Whether commits must be signed. */
  readonly signatures: boolean;
  readonly mergeMethods: readonly MergeMethod[];
}

export const MERGE_METHODS = ["merge", "squash", "rebase"] as const;
export type MergeMethod = (typeof MERGE_METHODS)[number];

export interface BranchProtection extends MergeRules {
  readonly admins: boolean;
  readonly forcePush: boolean;
  readonly deletion: boolean;
  /** The only users who may push, or null if anyone with write permission may. */
  readonly pushers: readonly string[] | null;
}

/** The combined rules of all active rulesets that match a branch. */
export interface BranchRules extends MergeRules {
  readonly pullRequest: boolean;
  readonly mergeQueue: boolean;
  /** Whether updating, deleting and force-pushing the branch are limited to users who may bypass the ruleset. */
  readonly noUpdate: boolean;
  readonly noDeletion: boolean;
  readonly noForcePush: boolean;
}

/** The inputs of a workflow dispatch. GitHub allows at most 25, all strings. */
export type WorkflowInputs = Readonly<Record<string, string>>;

export interface StartedRun {
  /** The id of the workflow run, or null if the forge did not return one. */
  readonly run: number | null;
}

export interface ForgeRun {
  /** The file name of its workflow. */
  readonly workflow: string;
  readonly commit: string;
  /** GitHub's word, such as `success` or `cancelled`. It is null until the run has ended. */
  readonly conclusion: string | null;
}

/** Why GitHub has not merged a pull request. The first two kinds can pass by themselves. */
export interface MergeRefusalReason {
  readonly kind: "check-running" | "not-ready" | "unsigned" | "method" | "rule";
  /** GitHub's own words, on one line. */
  readonly message: string;
}
