import type { Answered } from "../model/github/forge.ts";

export interface RequiredCheck {
  readonly name: string;
  /** The only app that may report it; null: any. */
  readonly app: number | null;
}

/** Changes the settings of a repository. Existing rules are never removed or relaxed. */
export interface RepositoryAdmin {
  /** The branch patterns that may use an environment with selected branches. A pattern for tags reads `tag:PATTERN`. */
  environmentBranches(environment: string): Answered<readonly string[]>;
  /** Creates the environment if needed, and admits this branch to it. Its reviewers and wait timer stay. */
  restrictEnvironment(environment: string, branch: string): Answered<unknown>;
  setSecret(environment: string, name: string, value: string): Answered<unknown>;
  addDeployKey(title: string, publicKey: string): Answered<unknown>;
  protectDefaultBranch(check: RequiredCheck, approvals: number): Answered<unknown>;
  /** Adds a ruleset for a default branch that accepts the check from anyone. */
  bindCheck(check: RequiredCheck): Answered<unknown>;
  /** Adds a ruleset that requires the approval of code owners, and of someone other than the author of the latest push. */
  tightenApprovals(approvals: number): Answered<unknown>;
  /** Lets only deploy keys update or delete these branches. */
  protectObservedBranches(branches: readonly string[]): Answered<unknown>;
  makeTokensReadOnly(): Answered<unknown>;
}
