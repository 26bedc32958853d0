import type { FailureCause } from "./failure-cause.ts";
import type { QuotedOutput } from "./quoted-output.ts";
import type { SavedCopy } from "./saved-copy.ts";

/**
 * The possible outcomes for one node in one run. The codes are stable. `observed` means that the node answered, and
 * `open` that the result of the steps sent to it is unknown.
 */
export const OUTCOMES = {
  /** The node matches everything that is declared for it. */
  converged: { observed: true, good: true, open: false },
  /** `check` found drift. */
  drift: { observed: true, good: false, open: false },
  /** An action failed. */
  failed: { observed: true, good: false, open: false },
  /** All actions succeeded, but the node still differs. */
  "not-converged": { observed: true, good: false, open: false },
  /** The change failed and was rolled back completely. */
  "rolled-back": { observed: true, good: false, open: false },
  /** The change and its rollback both failed, so part of the change remains. */
  "failed-rollback": { observed: true, good: false, open: false },
  /** The parcel's `verify` passed before anything ran, so it does not prove that the change works. */
  inconclusive: { observed: true, good: false, open: false },
  /** A download that the change needs is temporarily unavailable. Nothing was changed, and the next run retries. */
  "not-fetched": { observed: true, good: false, open: false },
  /** The new version runs, but a health check gave no result. This is neither a success nor a failure. */
  "health-unknown": { observed: true, good: false, open: false },
  /** The change was applied, but it caused drift in another unit on the node. */
  conflict: { observed: true, good: false, open: false },
  /** The node was skipped, for example because it has none of the selected roles. */
  skipped: { observed: true, good: true, open: false },
  "unsupported-os": { observed: false, good: false, open: false },
  /** The node cannot run the queries or actions. The message names any missing program. */
  "unsupported-node": { observed: false, good: false, open: false },
  /** The connection timed out or was refused, or the host name did not resolve. */
  unreachable: { observed: false, good: false, open: false },
  "host-key-unknown": { observed: false, good: false, open: false },
  "host-key-changed": { observed: false, good: false, open: false },
  "auth-failed": { observed: false, good: false, open: false },
  /** `sudo -n` was refused, which is reported separately from a failed step. */
  "sudo-refused": { observed: false, good: false, open: false },
  /** The connection was established, but the node stopped answering. */
  "timed-out": { observed: false, good: false, open: true },
  /** The steps exceeded the visit timeout. They continue on the node, and the next run reads their result. */
  "in-work": { observed: true, good: false, open: true },
  /**
   * The connection was lost before the steps reported their end. They are never replayed; the next run reads what
   * happened.
   */
  unknown: { observed: false, good: false, open: true },
  /**
   * The steps ran, but the node has refused new connections since. The rollout stops, because the change is the likely
   * cause.
   */
  "locked-out": { observed: true, good: false, open: true },
  /** A newer run took this node over. */
  fenced: { observed: false, good: false, open: true },
  /** Another run is still active on the node and did not finish in time. */
  busy: { observed: false, good: false, open: true },
  /** The node is managed by another fleet. */
  "foreign-fleet": { observed: false, good: false, open: false },
  /** The node is not the machine that the roster describes, or two nodes are the same machine. */
  "identity-mismatch": { observed: false, good: false, open: false },
  "duplicate-machine": { observed: false, good: false, open: false },
} as const satisfies Record<string, { observed: boolean; good: boolean; open: boolean }>;

export type OutcomeCode = keyof typeof OUTCOMES;

/** Returns whether the node answered and its steps finished, so that the outcome is a definite success or failure. */
export function isFinalOutcome(outcome: OutcomeCode): boolean {
  return OUTCOMES[outcome].observed && outcome !== "in-work" && outcome !== "not-fetched";
}

/** Returns whether a visit says nothing about the change, although a rollout counts its node as failed. */
export function isUnknownOutcome(outcome: OutcomeCode | null): boolean {
  return outcome === "unreachable" || (outcome !== null && OUTCOMES[outcome].open && !isFinalOutcome(outcome));
}

/** Returns whether the code of an error says that the result of some steps is unknown. */
export function isOpenOutcome(code: string): boolean {
  return Object.entries(OUTCOMES).some(([outcome, { open }]) => open && outcome === code);
}

export interface NodeOutcome {
  readonly node: string;
  readonly outcome: OutcomeCode;
  /** One line that says what happened and what to do next. Empty if there is nothing to add. */
  readonly message: string;
  /** Set if the message of a failure quotes a program. It is not stored. */
  readonly quoted?: QuotedOutput;
  /** The unit that `message` names as unhealthy. */
  readonly unhealthyUnit?: string;
  /** Absent if nothing special caused the failure. */
  readonly cause?: FailureCause | undefined;
  /**
   * The backup copies made on the node before files were overwritten. They appear in results but not in observed state.
   */
  readonly saved?: readonly SavedCopy[];
  /** The undeclared services, containers and addresses that ran before the visit, and no longer do. */
  readonly stopped?: readonly string[];
}
