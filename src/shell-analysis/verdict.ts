import type { Advice } from "./world/advice.ts";

export type StepVerdict =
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

export interface StepJudgement extends Advice {
  readonly verdict: StepVerdict;
  /** True if the step is accepted: its verdict is `provable`, or `weak`, which gives a warning. */
  readonly provable: boolean;
}

export function stepJudgement(verdict: StepVerdict, { reason, hint }: Advice): StepJudgement {
  return { verdict, provable: verdict === "provable" || verdict === "weak", reason, hint };
}
