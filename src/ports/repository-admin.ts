import type { DeployKey, ForgeResponse, OwnRuleset, TokenAccess } from "../model/github/forge.ts";

export interface RequiredCheck {
  readonly name: string;
  /** The ID of the only GitHub app that may report the check, or null to allow any. */
  readonly app: number | null;
}

export type BranchRestriction = "update" | "deletion" | "force-push";

/** What a ruleset must contain. Whatever else it has is kept. */
export interface RulesetChange {
  /** The name, as in {@link OwnRuleset}. */
  readonly name: string;
  readonly branches: readonly string[] | "default";
  readonly restricts?: readonly BranchRestriction[];
  readonly check?: RequiredCheck;
  /** With one or more, a code owner must approve, and so must someone other than the author of the latest push. */
  readonly approvals?: number;
  readonly deployKeysBypass?: boolean;
  readonly adminsBypass?: boolean;
  /** The id of a GitHub App that may bypass it when it merges a pull request. */
  readonly app?: number | undefined;
}

/** Changes the settings of a repository. Rulesets that others created are never changed. */
export interface RepositoryAdmin {
  /** Lists the branch patterns that may use an environment. Tag patterns are returned as `tag:PATTERN`. */
  environmentBranches(environment: string): ForgeResponse<readonly string[]>;
  /**
   * Creates the environment if needed and allows this branch to use it. Existing reviewers and wait timers are kept.
   */
  restrictEnvironment(environment: string, branch: string): ForgeResponse<unknown>;
  setSecret(environment: string, name: string, value: string): ForgeResponse<unknown>;
  /** Stores a secret that workflows on every branch can read. */
  setRepositorySecret(name: string, value: string): ForgeResponse<unknown>;
  tokenAccess(): ForgeResponse<TokenAccess>;
  deployKeys(): ForgeResponse<readonly DeployKey[]>;
  addDeployKey(title: string, publicKey: string): ForgeResponse<unknown>;
  ownRulesets(): ForgeResponse<readonly OwnRuleset[]>;
  /** Creates the ruleset or amends it, and activates it. */
  saveRuleset(change: RulesetChange): ForgeResponse<unknown>;
  makeTokensReadOnly(): ForgeResponse<unknown>;
}
