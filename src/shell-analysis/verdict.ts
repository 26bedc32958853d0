import type { Advice } from "./world/advice.ts";

export type Verdict =
  | "provable"
  | "weak"
  | "empty"
  | "prose"
  | "noop"
  | "constant-fail"
  | "masked"
  | "mutates"
  | "reads-only"
  | "syntax-error"
  | "hangs";

export interface Judgement extends Advice {
  readonly verdict: Verdict;
  /** The step counts: `provable`, or `weak`, which is accepted with a warning. */
  readonly provable: boolean;
}

export function judgement(verdict: Verdict, { reason, hint }: Advice): Judgement {
  return { verdict, provable: verdict === "provable" || verdict === "weak", reason, hint };
}
