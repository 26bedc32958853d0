/**
 * The stable status codes of a unit. The terminal, board, job summary, issues and rollout status all use the same code.
 */
export const UNIT_STATUS_CODES = [
  /** Every target has the unit, as far as is known. */
  "applied",
  /** The unit has `mode: observe`, so it is never applied or counted. */
  "observed",
  /** Every target declines the unit, which is neither a success nor a failure. */
  "no-targets",
  /** A recurring parcel waits for its next round to begin. */
  "scheduled",
  /** The remaining nodes were confirmed by hand and not verified. */
  "claimed",
  /** The next run continues the rollout. */
  "due",
  /** Scheduled runs continue the rollout once `rollout.hours` or the parcel's `window` allows it. */
  "out-of-hours",
  /** A stage waits for a soak or an approval. */
  "staged",
  /** The unit waits for another unit or for a secret. */
  "waiting",
  /** The remaining nodes wait for a person to do the steps of a parcel. */
  "by-hand",
  /** An operator stopped the rollout. */
  "paused",
  "canceled",
  /** The nodes were rolled back, but main still declares the change. */
  "rolled-back",
  /** A node failed, or may have been cut off by the change. */
  "failed",
  /** A node drifted after the unit was applied, and `drift.heal` is off. */
  "drift",
  /** The only nodes that lack the unit are unreachable. */
  "silent",
  /** The only nodes that lack the unit are marked as down. */
  "down",
  /** The remaining nodes run an unsupported operating system. */
  "unsupported",
  /** The remaining nodes lack the service or do not run the version that the upgrade starts from. */
  "not-qualified",
] as const;
export type UnitStatusCode = (typeof UNIT_STATUS_CODES)[number];
