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
  /** True if the step is accepted: its verdict is `provable`, or `weak`, which gives a warning. */
  readonly provable: boolean;
}

export function judgement(verdict: Verdict, { reason, hint }: Advice): Judgement {
  return { verdict, provable: verdict === "provable" || verdict === "weak", reason, hint };
}
