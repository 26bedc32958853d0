import type { DesiredState } from "../../desired/desired-state.ts";
import type { Hint } from "../../model/next-step.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { EarlierCommits } from "../deployed/deployed-fleet.ts";

/** What an operator asks of the rollback of one role. */
export interface RollbackAsked {
  readonly unit: string;
  readonly reason: string;
  readonly stage: string | null;
  readonly without: readonly string[];
  readonly allowsIrreversible: boolean;
  /** The id of the comment that asks for it, or null on the command line. */
  readonly comment: string | null;
  /** The pull request to go back from, with the commits of main around its merge. Null stands for the last release. */
  readonly pullRequest: { readonly number: number; readonly before: string | null; readonly after: string } | null;
}

export interface RollbackFleet {
  readonly state: DesiredState;
  readonly observedState: ObservedState;
  readonly commits: EarlierCommits;
}

export interface RollbackRefusal {
  readonly code: string;
  readonly message: string;
  readonly hint: Hint;
}
