/**
 * How `doctor --repo` rates a setting. `unknown` means that the token cannot read it, which does not imply that it is
 * fine.
 */
export const FINDING_LEVELS = ["problem", "unknown", "advice", "fine"] as const;
export type FindingLevel = (typeof FINDING_LEVELS)[number];

export interface RepoFinding {
  /** A stable code that identifies the check. */
  readonly code: string;
  readonly level: FindingLevel;
  /** A short statement of the requirement. */
  readonly about: string;
  /** The actual setting, or the reason why it could not be read. */
  readonly found: string;
  /** Where and how to change the setting. Empty if it is fine. */
  readonly change: string;
}
