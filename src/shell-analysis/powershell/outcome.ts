import type { Advice } from "../world/advice.ts";

/** How a piece of PowerShell may end, and what it does on the way. */
export interface Outcome {
  /** The exit code may be 0. */
  readonly green: boolean;
  /** The exit code may be another. */
  readonly red: boolean;
  /** `exit` or `throw`: nothing after it runs. */
  readonly ends: boolean;
  /** Exit codes of branches that ended the script before. */
  readonly early: { readonly green: boolean; readonly red: boolean };
  readonly reads: boolean;
  readonly changes: boolean;
  /** Its exit code says too little, or nobody here knows it. */
  readonly weak: boolean;
  readonly unknown: boolean;
  readonly endless: boolean;
  readonly advice: Advice | undefined;
}

const NEVER = { green: false, red: false };

export const outcome = (known: Partial<Outcome> = {}): Outcome => ({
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

const seen = (one: Outcome, other: Outcome) => ({
  reads: one.reads || other.reads,
  changes: one.changes || other.changes,
  unknown: one.unknown || other.unknown,
  endless: one.endless || other.endless,
  advice: other.advice ?? one.advice,
});
const anyOf = (one: Outcome["early"], other: Outcome["early"]) => ({
  green: one.green || other.green,
  red: one.red || other.red,
});

/** `other` follows, unless `one` ended the script: the last statement sets the exit code. */
export const followedBy = (one: Outcome, other: Outcome): Outcome =>
  one.ends ? one : { ...other, ...seen(one, other), early: anyOf(one.early, other.early) };

/** One of two branches. */
export function eitherOutcome(one: Outcome, other: Outcome): Outcome {
  const both = { ...seen(one, other), weak: one.weak || other.weak, early: anyOf(one.early, other.early) };
  if (one.ends === other.ends) return { ...one, ...both, ...anyOf(one, other) };
  const [ended, left] = one.ends ? [one, other] : [other, one];
  return { ...left, ...both, early: anyOf(both.early, ended) };
}

/** With the branches that ended before. */
export const finalCodes = (end: Outcome): Outcome => ({ ...end, ...anyOf(end, end.early) });
