import type { ObservedFiles } from "./observed-store.ts";

/** Fetches commits that may not be on any branch of this clone, such as those of pull requests and earlier plans. */
export interface RemoteCommits {
  /** Fetches a commit by its full ID. Returns false if the remote no longer has it or will not serve it. */
  fetch(commit: string): Promise<boolean>;
  /** Merges a pull request into the current tip of its base branch. GitHub's own merge ref can be hours old. */
  pullRequest(pull: {
    readonly headSha: string;
    readonly baseBranch: string;
  }): Promise<TrialMerge | { readonly problem: string }>;
  /** Reads the observed state at a commit. Returns undefined if the commit is gone or lacks a valid signature. */
  observed(commit: string): Promise<ObservedFiles | undefined>;
}

export interface TrialMerge {
  readonly merge: string;
  /** The commit of the base branch that `head` was merged into. */
  readonly base: string;
  readonly head: string;
}
