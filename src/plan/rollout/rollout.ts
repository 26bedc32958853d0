import type { NODE_STATES, REASON_CODES, ROLLOUT_STATES } from "../../model/document/rollout-document.ts";
import type { OutcomeCode } from "../../model/node/node-outcome.ts";
import type { Grade } from "../../model/observed/marker.ts";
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
 * What an event log comes to (DESIGN §3.4). Signals, failures and open visits decide what may happen next; all else is history
 * for people, and nothing decides by it.
 */
export interface Rollout extends RolloutHistory {
  /** Set from `rollout start` until waves are formed again. */
  readonly restartRequested?: true;
  readonly id: string;
  readonly unit: string;
  readonly digest: string;

  /** `pause` or `cancel`, until an operator takes it back. It holds the unit, not this version alone: see `holderOf`. */
  readonly hold: { readonly signal: "pause" | "cancel"; readonly detail: string } | null;
  /** `force`: no proof is waited for any more. */
  readonly forced: boolean;
  /** `resume --accept-already-true`: what was there before counts. */
  readonly acceptsAlreadyTrue: boolean;
  /** `approve-canary`: the nodes after the canary may follow. */
  readonly approved: boolean;
  /** Every node that finished in any round, with its address at the time; null if it needed no change. */
  readonly succeeded: ReadonlyMap<string, string | null>;
  /** The nodes that had finished when an operator last sent `approve-canary`. */
  readonly approvedNodes: ReadonlySet<string>;
  /** `rollback`: its nodes are to have what was there before, until `start`; null: nobody asked for that. */
  readonly rolledBack: { readonly by: string; readonly at: string; readonly reason: string } | null;
  /** `skip`: left out until `start`, or `retry` with their names. */
  readonly skipped: ReadonlySet<string>;
  /** By node: it answered and failed, and nobody signalled `retry` since. */
  readonly failures: ReadonlyMap<string, Failure>;
  /** By address: a visit began there whose end is not known, and nobody signalled `retry` since. */
  readonly openVisits: ReadonlyMap<string, OpenVisit>;
}

/** A machine that may have been cut off. */
export interface OpenVisit {
  /** Its name then. */
  readonly node: string;
  /** Begins its `machine_id`; null: it has none. */
  readonly machine: string | null;
  /** RFC 3339. */
  readonly at: string;
}

export interface RolloutHistory {
  readonly state: RolloutState;
  readonly reason: { readonly code: (typeof REASON_CODES)[number]; readonly detail: string } | null;
  /** How often waves were formed. */
  readonly round: number;
  readonly generation: number;
  /** null: it was applied without being merged. */
  readonly commit: string | null;
  readonly createdBy: string;
  readonly createdAt: string;
  readonly strategy: StrategyName;
  /** As they were formed last. */
  readonly waves: readonly (readonly string[])[];
  readonly reasons: WaveReasons;
  readonly targets: readonly RolloutTarget[];
  readonly leftOut: readonly { readonly node: string; readonly reason: SkipReason; readonly detail: string }[];
  /** By name, in wave order. */
  readonly nodes: ReadonlyMap<string, RolloutNode>;
  /** Number of the wave that began last, from 1; 0: none did. */
  readonly wave: number;
  /** Named, reasoned bypasses, shown for ever. */
  readonly escapes: readonly {
    readonly gate: string;
    readonly reason: string;
    readonly by: string;
    readonly at: string;
  }[];
  /** Signals that could not be taken. Shown, never applied. */
  readonly ignored: readonly { readonly seq: number; readonly event: string; readonly why: string }[];
  readonly lastSeq: number;
  readonly lastAt: string;
}

export interface Failure {
  /** Its name then. */
  readonly node: string;
  /** Where it was; null: no visit had begun. */
  readonly address: string | null;
  /** What was asked of it then. */
  readonly digest: string;
  readonly outcome: OutcomeCode;
  readonly message: string;
  readonly at: string;
}

export interface RolloutNode {
  readonly node: string;
  readonly state: RolloutNodeState;
  /** From 1. */
  readonly wave: number;
  /** How often a visit to it began. */
  readonly attempts: number;
  readonly grade: Grade | null;
  readonly outcome: OutcomeCode | null;
  readonly message: string;
  /** Of its last event. */
  readonly at: string | null;
}

/** Over for good: another digest took its place, or all of it is applied. */
export const TERMINAL: ReadonlySet<RolloutState> = new Set(["completed", "superseded"]);

/** What a signal would do to a rollout now, for the command that sends it. */
export type SignalAnswer =
  | { readonly allowed: true }
  | { readonly allowed: false; readonly code: string; readonly message: string; readonly hint: string };

export interface WantedSignal {
  readonly signal: Signal;
  readonly nodes: readonly string[];
  readonly acceptAlreadyTrue: boolean;
  /** False or absent for units that a machine verifies, whose canaries never wait as claimed. */
  readonly mayBeClaimed?: boolean;
}
