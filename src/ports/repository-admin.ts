import type { DeployKey, ForgeResponse } from "../model/github/forge.ts";

export interface RequiredCheck {
  readonly name: string;
  /** The ID of the only GitHub app that may report the check, or null to allow any. */
  readonly app: number | null;
}

/** Changes the settings of a repository. Existing rules are never removed or relaxed. */
export interface RepositoryAdmin {
  /** Lists the branch patterns that may use an environment. Tag patterns are returned as `tag:PATTERN`. */
  environmentBranches(environment: string): ForgeResponse<readonly string[]>;
  /**
   * Creates the environment if needed and allows this branch to use it. Existing reviewers and wait timers are kept.
   */
  restrictEnvironment(environment: string, branch: string): ForgeResponse<unknown>;
  setSecret(environment: string, name: string, value: string): ForgeResponse<unknown>;
  deployKeys(): ForgeResponse<readonly DeployKey[]>;
  addDeployKey(title: string, publicKey: string): ForgeResponse<unknown>;
  protectDefaultBranch(check: RequiredCheck, approvals: number): ForgeResponse<unknown>;
  /** Adds a ruleset that accepts the required check on the default branch only from the given app. */
  bindCheck(check: RequiredCheck): ForgeResponse<unknown>;
  /** Adds a ruleset that requires the approval of code owners, and of someone other than the author of the latest push. */
  tightenApprovals(approvals: number): ForgeResponse<unknown>;
  /** Lets only deploy keys update or delete these branches. */
  protectObservedBranches(branches: readonly string[]): ForgeResponse<unknown>;
  makeTokensReadOnly(): ForgeResponse<unknown>;
}
