/**
 * How a unit stands, in one word. Terminal, board, summary, issue and rollout status all say this one and no other:
 * closed, stable codes.
 */
export const UNIT_STATUS_CODES = [
  /** Every target has it, as far as it is known. */
  "applied",
  /** `mode: observe`: never acted on, never counted. */
  "observed",
  /** Every target declines it: neither good nor bad (DESIGN §3.3). */
  "no-targets",
  /** What is left was confirmed by hand and not verified. */
  "claimed",
  /** The next run goes on with it. */
  "due",
  /** Scheduled runs go on with it when `rollout.hours` open. */
  "out-of-hours",
  /** A stage waits for a soak or an approval. */
  "staged",
  /** For another unit, or for a secret. */
  "waiting",
  /** An operator stopped it. */
  "paused",
  "canceled",
  /** Its nodes have what was there before, and main still declares it. */
  "rolled-back",
  /** A node failed, or may have been cut off by the change. */
  "failed",
  /** It was applied, and changed on the node since; `drift.heal` is off. */
  "drift",
  /** All that answered have it. */
  "silent",
  /** All that are not marked down have it. */
  "down",
  /** Nothing can be done there: another operating system. */
  "unsupported",
  /** What is left runs another version than the upgrade starts from, or not the service at all. */
  "not-qualified",
] as const;
export type UnitStatusCode = (typeof UNIT_STATUS_CODES)[number];
