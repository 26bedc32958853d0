import type { Paint } from "./colour.ts";

/** Renders the commands to run next. A single command goes on the same line as "next:". */
export function nextSteps(steps: readonly string[], paint: Paint): readonly string[] {
  if (steps.length < 2) return steps.map((step) => `next: ${paint.cyan(step)}`);
  return ["next:", ...steps.map((step) => `  ${paint.cyan(step)}`)];
}
