import type { Advice } from "../world/advice.ts";

/** The possible exit codes and side effects of a piece of PowerShell. */
export interface PowerShellOutcome {
  /** True if the exit code may be 0. */
  readonly green: boolean;
  /** True if the exit code may be non-zero. */
  readonly red: boolean;
  /** True if the script ends here, through `exit` or `throw`. */
  readonly ends: boolean;
  /** The possible exit codes of branches that ended the script earlier. */
  readonly early: { readonly green: boolean; readonly red: boolean };
  readonly reads: boolean;
  readonly changes: boolean;
  /** True if the exit code is uninformative or unknown. */
  readonly weak: boolean;
  readonly unknown: boolean;
  readonly endless: boolean;
  readonly advice: Advice | undefined;
}

const NEVER = { green: false, red: false };

export const powerShellOutcome = (known: Partial<PowerShellOutcome> = {}): PowerShellOutcome => ({
  green: true,
  red: false,
  ends: false,
  early: NEVER,
  reads: false,
  changes: false,
  weak: false,
  unknown: false,
  endless: false,
  advice: undefined,
  ...known,
});

const seen = (one: PowerShellOutcome, other: PowerShellOutcome) => ({
  reads: one.reads || other.reads,
  changes: one.changes || other.changes,
  unknown: one.unknown || other.unknown,
  endless: one.endless || other.endless,
  advice: other.advice ?? one.advice,
});
const anyOf = (one: PowerShellOutcome["early"], other: PowerShellOutcome["early"]) => ({
  green: one.green || other.green,
  red: one.red || other.red,
});

/**
 * Combines the outcomes of two statements in sequence. The second sets the exit code, unless the first ended the
 * script.
 */
export const sequenceOutcomes = (one: PowerShellOutcome, other: PowerShellOutcome): PowerShellOutcome =>
  one.ends ? one : { ...other, ...seen(one, other), early: anyOf(one.early, other.early) };

/** Combines the outcomes of two alternative branches. */
export function eitherOutcome(one: PowerShellOutcome, other: PowerShellOutcome): PowerShellOutcome {
  const both = { ...seen(one, other), weak: one.weak || other.weak, early: anyOf(one.early, other.early) };
  if (one.ends === other.ends) return { ...one, ...both, ...anyOf(one, other) };
  const [ended, left] = one.ends ? [one, other] : [other, one];
  return { ...left, ...both, early: anyOf(both.early, ended) };
}

/** Returns a script's outcome, including the exit codes of branches that ended early. */
export const withEarlyExitCodes = (end: PowerShellOutcome): PowerShellOutcome => ({ ...end, ...anyOf(end, end.early) });
