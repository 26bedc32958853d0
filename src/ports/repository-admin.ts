import type { Answered } from "../model/github/forge.ts";

/** Changes the settings of a repository. Existing rules are never removed or relaxed. */
export interface RepositoryAdmin {
  /** The branch patterns that may use an environment with selected branches. */
  environmentBranches(environment: string): Answered<readonly string[]>;
  /** Creates the environment if needed, and admits this branch to it. Its reviewers and wait timer stay. */
  restrictEnvironment(environment: string, branch: string): Answered<unknown>;
  setSecret(environment: string, name: string, value: string): Answered<unknown>;
  addDeployKey(title: string, publicKey: string): Answered<unknown>;
  protectDefaultBranch(check: string, approvals: number): Answered<unknown>;
  /** Lets only deploy keys update or delete these branches. */
  protectObservedBranches(branches: readonly string[]): Answered<unknown>;
  makeTokensReadOnly(): Answered<unknown>;
}
