import type { DesiredState } from "../../desired/desired-state.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { EarlierCommits } from "../deployed/earlier-commits.ts";

/** A fleet with the two records of its past: the logs, and the commits of main. */
export interface FleetHistory {
  readonly state: DesiredState;
  readonly observedState: ObservedState;
  readonly commits: EarlierCommits;
}
