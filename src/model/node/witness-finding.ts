/** What became of a health check that guards a run. */
export interface WitnessFinding {
  /**
   * - `cured`: it failed after a change, until the change of another role.
   * - `recovered`: it failed after a change, and passes since the rollback.
   * - `failing`: it fails at the end of the run.
   * - `silent`: its node has stopped answering.
   */
  readonly result: "cured" | "recovered" | "failing" | "silent";
  readonly node: string;
  /** The role that declares the check. */
  readonly unit: string;
  readonly check: string;
  /** The units that were changed just before. It is empty if the check has not judged them. */
  readonly after: readonly string[];
  /** How long it is known to have failed, or null if it has not passed since. */
  readonly failedMs: number | null;
}
