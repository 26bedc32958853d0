import type { Advice, Hint, RollBackRoleCommand } from "../../../model/next-step.ts";
import { redirectToRollback } from "../../../plan/record/return-advice.ts";

/** What an operator asks of a rollback. */
export interface RollbackAsked {
  readonly units: readonly string[];
  readonly reason: string;
  /** The release that shall run, as it was written, or null for the one before. */
  readonly to: string | null;
  readonly stage: string | null;
  readonly without: readonly string[];
  readonly allowsIrreversible: boolean;
  /** Whether stacks with `rollback_data` return to their snapshots. */
  readonly withData?: boolean;
  readonly dryRun: boolean;
  /** Whether a stage may go back by more than one release. */
  readonly allowsSeveral: boolean;
  /** The id of the comment that asks for it, or null on the command line. */
  readonly comment: string | null;
  /** The pull request to go back from, with the commits of main around its merge. Null stands for the last release. */
  readonly pullRequest: { readonly number: number; readonly before: string | null; readonly after: string } | null;
}

export interface RollbackRefusal {
  readonly code: string;
  readonly message: string;
  /** Without it, the refusal gets the commands with `--to` that would be accepted. */
  readonly hint?: Hint;
  /** A further reading of the request, which is offered before those commands. */
  readonly alternative?: Advice;
}

export function ambiguous(message: string): RollbackRefusal {
  return { code: "ambiguous-rollback", message };
}

export const NOTHING_TO_ROLL_BACK = "nothing-to-roll-back";

/** Returns the command for a request. It keeps the options, so that advice never turns a dry run into a real one. */
export function commandOf({
  units,
  to,
  stage,
  without,
  allowsIrreversible,
  withData,
  dryRun,
}: RollbackAsked): RollBackRoleCommand {
  return {
    ...redirectToRollback(units.join(" ")),
    without,
    ...(to !== null && { to }),
    ...(stage !== null && { stage }),
    ...(allowsIrreversible && { allowsIrreversible }),
    ...(withData && { withData }),
    ...(dryRun && { dryRun }),
  };
}
