import type { ReconcileResult } from "../../../engine/run/reconcile-result.ts";
import type { RolloutRun } from "../../../engine/run/rollout-run.ts";
import type { CollectedShardResults, ShardAssignment } from "../../../engine/shards/collect.ts";
import type { WaveShardSet } from "../../../engine/shards/sharded-wave.ts";
import type { UnreviewedHold } from "../../../model/observed/node-record.ts";
import type { ShardSubmission } from "../../../model/observed/shard-submission.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import type { Refusal } from "../../../output/result.ts";
import type { HeldLock } from "../../../ports/observed-store.ts";
import type { Lineage } from "../../../ports/repository.ts";
import type { MergedState } from "../../../workspace/merged-state.ts";
import type { Ports } from "../../../workspace/ports.ts";

export interface ReconcileOptions {
  /** The time limit of the run in milliseconds, or null for no limit. */
  readonly budgetMs: number | null;
  /** Takes the fleet lock from its current holder. */
  readonly takeOverLock: boolean;
  /** Whether a schedule started the run, which then keeps to `rollout.hours`. */
  readonly isScheduled?: boolean;
  /** Accepts that main no longer descends from the last reconciled commit. */
  readonly mainRewritten: boolean;
  /** Starts without observed state although nodes already belong to this fleet. */
  readonly stateLost?: boolean;
  readonly reason: string | null;
  /** Hands large waves to other jobs of the workflow. Without it, this process applies every wave. */
  readonly shards?: ShardOptions;
  /** Set in the job that records the results of a sharded wave and ends the run. */
  readonly ending?: ShardResults;
  /** How the fleet lock names this process. */
  readonly holder: string;
  /** The person or bot that the recorded events name. */
  readonly actor: string;
}

export type ReconcilePorts = Pick<Ports, "repository" | "store" | "open" | "signatures" | "interrupted"> & {
  /** Only runs on GitHub have an observer. */
  readonly observer?: MergeHooks;
};

/** Compares a merge run with its reviews, and reports its result on GitHub. */
export interface MergeHooks {
  /**
   * Returns whether the pull requests merged after `since` incremented the generation on their branches. A squash or
   * rebase merge can drop that increment from main.
   */
  isIncremented(since: string, merged: MergedState): Promise<boolean>;
  /** Refuses or approves the run. It is called after the generation check, and before any node is changed. */
  judge(merge: CheckedMerge): Promise<Refusal | MergeApproval>;
  /** Receives the result of the run. */
  ended(result: ReconcileResult): void;
}

/** Lets a merge run start, with the checks that were overridden and the pull requests that were merged. */
export interface MergeApproval extends Pick<RolloutRun, "overrides" | "reviews"> {
  /** The units that the run must leave alone, if there are any. */
  readonly unreviewed?: UnreviewedHold;
}

/** A commit of main that has passed the generation check. */
export interface CheckedMerge extends MergedState {
  readonly observedState: ObservedState;
  /** The last reconciled commit and its generation, or null before the first run. */
  readonly recorded: ObservedState["reconciled"];
  readonly lineage: Lineage;
}

export interface ShardOptions {
  /** Waves of more nodes than this are split, and each job gets about this many. */
  readonly size: number;
  /** Writes the wave for the other jobs. The run keeps the fleet lock until `until`. */
  hand(wave: WaveShardSet, lock: HeldLock, until: Date): Promise<void>;
}

/** What the jobs of a sharded wave were given, and what they reported. */
export interface ShardResults {
  readonly handed: ShardAssignment;
  /** The report of each job, or null where a job left none that can be read. */
  readonly submissions: readonly (ShardSubmission | null)[];
  ended(collected: CollectedShardResults): void;
}
