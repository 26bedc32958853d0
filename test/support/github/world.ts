/** The fake server's state of one repository. Tests modify it directly to simulate what users did. */
export interface Person {
  readonly login: string;
  readonly type: "User" | "Bot";
}

export interface Token {
  readonly login: string;
  /** An `installation` token belongs to a workflow and cannot query its own user. */
  readonly kind: "installation" | "person";
  /** Scopes such as `issues:write` and `pull_requests:read`. `write` includes `read`. */
  readonly permissions: readonly string[];
  /** The scopes of a classic or OAuth token, which each response lists. Without `repo`, it finds no private repository. */
  readonly scopes?: readonly string[];
  /** The expiry on the server's clock, in milliseconds. */
  readonly expiresAt: number;
}

export interface Pull {
  readonly headSha: string;
  readonly headBranch: string;
  /** This is null if the fork was deleted. */
  readonly headRepo: string | null;
  readonly baseSha: string;
  readonly baseBranch: string;
  /** The branch at the base of its stack, if it is part of one. `baseBranch` is then the branch below it. */
  readonly stackBase?: string;
  readonly draft: boolean;
  readonly merged: boolean;
  readonly mergedBy?: string;
  readonly mergeable: boolean | null;
  /** The reviews, oldest first. */
  readonly reviews: readonly { readonly by: string; readonly state: string; readonly commit?: string }[];
  readonly commits: readonly string[];
  /** The commits of its branch, oldest first. `signer` is the committer, or null for an unsigned commit. */
  readonly pushed: readonly { readonly sha: string; readonly author: string; readonly signer: string | null }[];
}

export interface Issue {
  readonly number: number;
  title: string;
  body: string | null;
  state: "open" | "closed";
  labels: string[];
  readonly author: string;
  readonly createdAt: number;
  updatedAt: number;
  deleted: boolean;
  locked: boolean;
  pull: Pull | null;
}

export interface Comment {
  readonly id: number;
  readonly issue: number;
  readonly author: string;
  body: string;
  readonly createdAt: number;
  updatedAt: number;
}

export interface Check {
  readonly commit: string;
  readonly name: string;
  /** The slug of the app that created the check run. */
  readonly app: string;
  summary: string;
  readonly completedAt: number;
  /** The result of a job. A check run that a job creates through the API is neutral. */
  readonly conclusion?: "success" | "failure";
}

/** A ruleset, as the API takes and returns it. */
export interface Ruleset {
  readonly id: number;
  name: string;
  enforcement: "active" | "disabled";
  conditions: { ref_name: { include: string[]; exclude: string[] } };
  bypass_actors: { actor_type: string; actor_id?: number | null; bypass_mode?: string }[];
  // biome-ignore lint/suspicious/noExplicitAny: each type of rule has its own parameters
  rules: { type: string; parameters?: any }[];
}

export interface Made {
  readonly [key: string]: unknown;
}

/** The state of the repository `acme/fleet`. The test controls the clock. */
export class World {
  readonly owner = "acme";
  readonly repo = "fleet";
  now: number;
  /** The hourly request limit of a workflow's token. */
  hourLimit = 1000;
  /** GitHub learns late which pull request merged a commit. This many further lookups find nothing. */
  unindexedLookups = 0;
  readonly people = new Map<string, Person>();
  readonly roles = new Map<string, { permission: string; role_name: string }>();
  readonly tokens = new Map<string, Token>();
  readonly issues = new Map<number, Issue>();
  readonly comments = new Map<number, Comment>();
  readonly reactions: { comment: number; login: string; content: string }[] = [];
  readonly checks: Check[] = [];
  /** The workflow runs, oldest first. One without a conclusion has not ended. */
  readonly runs: { workflow: string; commit: string; conclusion: string | null }[] = [];
  /** The ids of GitHub Apps, by the logins of their bots. */
  readonly apps = new Map<string, number>();
  isPrivate = true;
  /** On the free plan, a private repository has no branch protection, rulesets or environments. */
  isFreePlan = false;
  mergeMethods = ["merge", "squash", "rebase"];
  /** The git repository, for the requests that open and merge pull requests. `merge` returns false after a conflict. */
  git: {
    tipOf(branch: string): string | undefined;
    merge(number: number, method: string, message: string, actor: string): boolean;
  };
  readonly labels = new Set<string>();
  readonly dispatches: Made[] = [];
  /** Is called with the workflow of each dispatch. */
  onDispatch = (_workflow: string): void => {};
  readonly protections = new Map<string, Made>();
  /** Rules that an organization imposes, by branch. They are listed, but not enforced. */
  readonly rules = new Map<string, Made[]>();
  readonly rulesets: Ruleset[] = [];
  /** Is called after the API has changed a ruleset. */
  onRulesetChange = (): void => {};
  /** The execution policies, as the API returns each one. */
  policies: Made[] = [];
  /** The days after which check runs are deleted. */
  retentionDays = 90;
  defaultBranch = "main";
  readonly statuses: Made[] = [];
  readonly deployments: Made[] = [];
  /** The deploy keys, as the API lists them. */
  keys: { key: string; title: string; read_only: boolean; enabled?: boolean }[] = [];

  /** The public keys that may push. */
  get deployKeys(): string[] {
    return this.keys.filter(({ read_only, enabled }) => !read_only && enabled !== false).map(({ key }) => key);
  }

  readonly environmentBranches = new Map<string, readonly string[]>();
  /** Decrypted secrets, by environment. */
  readonly secretValues = new Map<string, Record<string, string>>();
  secrets: string[] = [];
  /** The decrypted secrets of the whole repository that the API has stored. */
  readonly repositorySecretValues: Record<string, string> = {};
  /** Null for a repository without an organization. */
  organizationSecrets: string[] | null = null;
  environments: Made[] = [];
  /** Secret names, by environment. */
  readonly environmentSecrets = new Map<string, readonly string[]>();
  actions: Made = { enabled: true, allowed_actions: "all", sha_pinning_required: false };
  workflowToken: Made = { default_workflow_permissions: "read", can_approve_pull_request_reviews: false };
  private lastId = 1000;

  constructor(now: number) {
    this.now = now;
    this.person("github-actions[bot]", "none", "Bot");
    this.person("octocat", "admin");
  }

  /** Lists the check runs of a commit that have not expired. */
  checksOf(sha: string): Check[] {
    const oldest = this.now - this.retentionDays * 86_400_000;
    return this.checks.filter(({ commit, completedAt }) => commit === sha && completedAt >= oldest);
  }

  id(): number {
    this.lastId += 1;
    return this.lastId;
  }

  person(login: string, role: string, type: Person["type"] = "User"): void {
    this.people.set(login, { login, type });
    const base: Record<string, string> = { maintain: "write", triage: "read" };
    this.roles.set(login, { permission: base[role] ?? role, role_name: role });
  }

  token(name: string, token: Partial<Token> = {}): string {
    const permissions = token.permissions ?? [
      ...["issues:write", "pull_requests:write", "checks:write", "contents:read", "metadata:read"],
    ];
    const expiresAt = token.expiresAt ?? this.now + 3_600_000;
    this.tokens.set(name, {
      login: token.login ?? "github-actions[bot]",
      kind: token.kind ?? "installation",
      permissions,
      scopes: token.scopes,
      expiresAt,
    });
    return name;
  }

  issue(author: string, given: Partial<Omit<Issue, "author">> = {}): Issue {
    const issue: Issue = {
      number: Math.max(0, ...this.issues.keys()) + 1,
      title: "An issue",
      body: "",
      state: "open",
      labels: [],
      createdAt: this.now,
      updatedAt: this.now,
      deleted: false,
      locked: false,
      pull: null,
      ...given,
      author,
    };
    this.issues.set(issue.number, issue);
    return issue;
  }

  pull(author: string, given: Partial<Pull> = {}, issue: Partial<Omit<Issue, "author" | "pull">> = {}): Issue {
    const pull: Pull = {
      headSha: "a".repeat(40),
      headBranch: "topic",
      headRepo: `${this.owner}/${this.repo}`,
      baseSha: "b".repeat(40),
      baseBranch: "main",
      draft: false,
      merged: false,
      mergeable: true,
      reviews: [],
      commits: [],
      pushed: [],
      ...given,
    };
    return this.issue(author, { title: "A pull request", ...issue, pull });
  }

  comment(issue: number, author: string, body: string): Comment {
    const comment = { id: this.id(), issue, author, body, createdAt: this.now, updatedAt: this.now };
    this.comments.set(comment.id, comment);
    return comment;
  }
}
