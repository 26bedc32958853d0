import type { NODE_STATES, REASON_CODES, ROLLOUT_STATES } from "../../model/document/rollout-document.ts";
import type { Advice } from "../../model/next-step.ts";
import type { FailureCause } from "../../model/node/failure-cause.ts";
import type { OutcomeCode } from "../../model/node/node-outcome.ts";
import type { VerificationGrade } from "../../model/observed/marker.ts";
import type {
  RolloutTarget,
  Signal,
  SkipReason,
  StrategyName,
  WaveReasons,
} from "../../model/observed/rollout-event.ts";

export type RolloutState = (typeof ROLLOUT_STATES)[number];
export type RolloutNodeState = (typeof NODE_STATES)[number];

/**
 * The state of a rollout, computed from its event log. Signals, failures and unfinished visits decide what happens
 * next. The `RolloutHistory` fields are mainly for display.
 */
export interface Rollout extends RolloutHistory {
  /** Set from `rollout start` until waves are formed again. */
  readonly restartRequested?: true;
  readonly id: string;
  readonly unit: string;
  readonly digest: string;

  /** An operator's active `pause` or `cancel`, or null. It blocks every version of the unit; see `findPausedOrCancelledRollout`. */
  readonly hold: {
    readonly signal: "pause" | "cancel";
    readonly detail: string;
    /** Set if no operator has paused it: the parcel has `start: manual`, and waits for `rollout start`. */
    readonly awaitsStart?: true;
  } | null;
  /** Whether an operator sent `force`, so that waves no longer wait for verification. */
  readonly forced: boolean;
  /** Whether an operator sent `resume --accept-already-true`, so that a change already in place counts as verified. */
  readonly acceptsAlreadyTrue: boolean;
  /** Whether an operator sent `start --reason` after a service had stopped listening. */
  readonly acceptsSilence: boolean;
  /** Whether an operator sent `approve-canary`, which releases the nodes after the canary. */
  readonly approved: boolean;
  /** Every node that succeeded in any round, mapped to its address at the time, or to null if it needed no change. */
  readonly succeeded: ReadonlyMap<string, string | null>;
  /** The nodes that had finished when an operator last sent `approve-canary`. */
  readonly approvedNodes: ReadonlySet<string>;
  /** The operator's `rollback` request, which lasts until `rollout start`, or null if there is none. */
  readonly rolledBack: RollbackRequest | null;
  /** The nodes that an operator skipped. They stay excluded until `rollout start` or a `retry` that names them. */
  readonly skipped: ReadonlySet<string>;
  /** The failures since the last `retry`, keyed by node. */
  readonly failures: ReadonlyMap<string, RolloutFailure>;
  /** The visits with an unknown result since the last `retry`, keyed by address. */
  readonly openVisits: ReadonlyMap<string, OpenVisit>;
}

interface RollbackRequest {
  /** The operator, or the group whose `rollback_all` has asked for it. */
  readonly by: string;
  readonly at: string;
  readonly reason: string;
  /** The nodes to roll back. Empty means all. */
  readonly nodes: readonly string[];
}

/** A visit that started and has no known result, so that the change may have made the machine unreachable. */
export interface OpenVisit {
  /** The node's name at the time of the visit. */
  readonly node: string;
  /** The first digits of the node's `machine_id`, or null if it has none. */
  readonly machine: string | null;
  /** When the visit started, in RFC 3339 format. */
  readonly at: string;
}

export interface RolloutHistory {
  readonly state: RolloutState;
  readonly reason: { readonly code: (typeof REASON_CODES)[number]; readonly detail: string } | null;
  /** The number of times that waves have been formed. */
  readonly round: number;
  readonly generation: number;
  /** The commit that was applied, or null for unmerged changes. */
  readonly commit: string | null;
  readonly createdBy: string;
  readonly createdAt: string;
  readonly strategy: StrategyName;
  /** The node names of each wave in the latest round. */
  readonly waves: readonly (readonly string[])[];
  readonly reasons: WaveReasons;
  readonly targets: readonly RolloutTarget[];
  readonly leftOut: readonly { readonly node: string; readonly reason: SkipReason; readonly detail: string }[];
  /** The nodes of the latest round, keyed by name, in wave order. */
  readonly nodes: ReadonlyMap<string, RolloutNode>;
  /** The number of the last wave that started, counting from 1, or 0 if none has. */
  readonly wave: number;
  /** The gates that operators bypassed, with their reasons. They stay visible permanently. */
  readonly escapes: readonly {
    readonly gate: string;
    readonly reason: string;
    readonly by: string;
    readonly at: string;
  }[];
  /** The signals that were not valid when they arrived. They are shown but never applied. */
  readonly ignored: readonly { readonly seq: number; readonly event: string; readonly why: string }[];
  /** For each node, a sentence about the ports, and the undeclared services and containers, that the change has stopped. */
  readonly stopped: ReadonlyMap<string, StopRemark>;
  readonly lastSeq: number;
  readonly lastAt: string;
}

export interface StopRemark {
  readonly message: string;
  /** The `spec` of the unit at that visit. */
  readonly spec?: string | undefined;
}

export interface RolloutFailure {
  /** The node's name at the time of the failure. */
  readonly node: string;
  /** The node's address at the time, or null if no visit had started. */
  readonly address: string | null;
  /** The digest that was being applied to the node. */
  readonly digest: string;
  readonly outcome: OutcomeCode;
  readonly message: string;
  readonly cause: FailureCause;
  readonly at: string;
}

export interface RolloutNode {
  readonly node: string;
  readonly state: RolloutNodeState;
  /** The node's wave, starting at 1. */
  readonly wave: number;
  /** The number of visits started on the node. */
  readonly attempts: number;
  readonly grade: VerificationGrade | null;
  readonly outcome: OutcomeCode | null;
  readonly message: string;
  /** The time of the node's last event, or null if it has none. */
  readonly at: string | null;
}

/** The final states of a rollout: fully applied, or replaced by another version. */
export const FINAL_ROLLOUT_STATES: ReadonlySet<RolloutState> = new Set(["completed", "superseded"]);

/** Whether a rollout accepts a signal now and, if not, why. */
export type SignalCheckResult =
  | { readonly allowed: true }
  | { readonly allowed: false; readonly code: string; readonly message: string; readonly advice: Advice };

export interface RequestedSignal {
  readonly signal: Signal;
  readonly nodes: readonly string[];
  readonly acceptAlreadyTrue: boolean;
  /** Whether the unit's canary may be only claimed. False or absent for units that rollcall can verify. */
  readonly mayBeClaimed?: boolean;
}
