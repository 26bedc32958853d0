import type { ObservedFiles } from "./observed-store.ts";

/** Commits that no branch of this clone need have: of pull requests, and of what people saw before (DESIGN §6). */
export interface RemoteCommits {
  /** Makes a commit readable here, by its full id. False: it is gone, or the remote does not give it away. */
  fetch(commit: string): Promise<boolean>;
  /** Merges a pull request into the current tip of its base branch. GitHub's own merge ref can be hours old. */
  pullRequest(pull: {
    readonly headSha: string;
    readonly baseBranch: string;
  }): Promise<TrialMerge | { readonly problem: string }>;
  /** The record as that commit of the observed branch has it; undefined: it is gone, or not signed by who may. */
  observed(commit: string): Promise<ObservedFiles | undefined>;
}

export interface TrialMerge {
  readonly merge: string;
  /** What it was merged into, and the newest commit of the change. */
  readonly base: string;
  readonly head: string;
}
