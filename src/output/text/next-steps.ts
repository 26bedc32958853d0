import { isLeftToNextRun } from "../../model/combine-advice.ts";
import { type Advice, adviceOf, formatStep, type Hint, leadOf, type NextStep } from "../../model/next-step.ts";
import { parseUnit } from "../../model/unit.ts";
import type { Paint } from "./colour.ts";
import { escapeUnprintable } from "./printable.ts";

/** Renders the commands to run next, one per line if there are several. */
export function nextSteps(steps: readonly string[], paint: Paint): readonly string[] {
  if (steps.length < 2) return steps.map((step) => `next: ${paint.cyan(step)}`);
  return ["next:", ...steps.map((step) => `  ${paint.cyan(step)}`)];
}

/** Renders advice for the reader of this output, without escaping it. */
export function adviceText(hint: Hint, { step = formatStep }: Paint): string {
  return adviceOf(hint)
    .map((nextStep) => step(nextStep))
    .join(", or ");
}

/** Returns the line that begins with `next:`, or none if there is nothing to advise. */
export function nextLines(hint: Hint, paint: Paint): readonly string[] {
  const advice = adviceOf(hint);
  if (advice.length === 0 || (paint.startsRun === true && isLeftToNextRun(advice))) return [];
  return [`next: ${escapeUnprintable(adviceText(advice, paint))}`];
}

/** Renders the best step after a label, and each alternative on a line of its own. */
export function alternativeLines(hint: Hint, paint: Paint, label = "next"): readonly string[] {
  return adviceOf(hint).map((step, index) => {
    const text = escapeUnprintable(adviceText([step], paint));
    return index === 0 ? paint.bold(`${label}: ${text}`) : `  or: ${text}`;
  });
}

const MERGE_FIX: NextStep = { do: "follow", text: "fix it, and get that commit onto main" };

/** Wherever the revert of a failed role would help, so does any other commit that corrects it. */
export function withCorrectionFirst(advice: Advice, correction: NextStep = MERGE_FIX): Advice {
  const revertsRole = advice.some((step) => step.do === "revert" && parseUnit(step.unit)?.kind === "role");
  const [first] = adviceOf(advice);
  const hasKnownCure = first !== undefined && leadOf(first) !== "";
  return revertsRole && !hasKnownCure ? [correction, ...advice] : advice;
}
