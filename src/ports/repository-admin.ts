import type { Answered } from "../model/github/forge.ts";

export interface RequiredCheck {
  readonly name: string;
  /** The ID of the only GitHub app that may report the check, or null to allow any. */
  readonly app: number | null;
}

/** Changes the settings of a repository. Existing rules are never removed or relaxed. */
export interface RepositoryAdmin {
  /** Lists the branch patterns that may use an environment. Tag patterns are returned as `tag:PATTERN`. */
  environmentBranches(environment: string): Answered<readonly string[]>;
  /**
   * Creates the environment if needed and allows this branch to use it. Existing reviewers and wait timers are kept.
   */
  restrictEnvironment(environment: string, branch: string): Answered<unknown>;
  setSecret(environment: string, name: string, value: string): Answered<unknown>;
  addDeployKey(title: string, publicKey: string): Answered<unknown>;
  protectDefaultBranch(check: RequiredCheck, approvals: number): Answered<unknown>;
  /** Adds a ruleset that accepts the required check on the default branch only from the given app. */
  bindCheck(check: RequiredCheck): Answered<unknown>;
  /** Adds a ruleset that requires the approval of code owners, and of someone other than the author of the latest push. */
  tightenApprovals(approvals: number): Answered<unknown>;
  /** Lets only deploy keys update or delete these branches. */
  protectObservedBranches(branches: readonly string[]): Answered<unknown>;
  makeTokensReadOnly(): Answered<unknown>;
}
