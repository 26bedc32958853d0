/**
 * The results of a rollback. `undo-failed` means that it was only partly done. `stays` means that it was not started,
 * because a package could not be restored.
 */
export const UNDO_RESULTS = ["undone", "undo-failed", "stays"] as const;
export type UndoResult = (typeof UNDO_RESULTS)[number];

export interface RollbackOutcome {
  readonly result: UndoResult;
  /** The first error of the rollback, or an empty string. */
  readonly why: string;
}

/** The latest state of a unit's rollback, as stored on the node. */
export interface UndoRecord {
  readonly runId: string;
  readonly why: string;
  /**
   * A result, or `armed` (the node rolls back unless confirmed), `undoing` (in progress) or `confirmed` (the change
   * stays).
   */
  readonly state: UndoResult | "armed" | "undoing" | "confirmed";
}

/** A request that tells a node which visits succeeded. */
export interface ConfirmedVisit {
  /** The ids of the units to confirm. */
  readonly units: readonly string[];
  readonly runId: string;
  /** Whether to use a new connection, which proves that the node still accepts logins. */
  readonly useNewConnection: boolean;
  /** Whether to delete the units' rollback data from the node. */
  readonly forget: boolean;
}
