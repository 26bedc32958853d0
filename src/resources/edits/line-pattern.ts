import * as z from "zod";
import { cached } from "../../kit/cached.ts";
import { sha256Hex } from "../../kit/digest.ts";
import { TIMED_OUT, withTimeLimit } from "../../templates/time-limit.ts";

export const linePattern = z
  .string()
  .min(1)
  .max(1000)
  .superRefine((pattern, context) => {
    if (/\[:[a-z]+:\]|(?<!\\)\\[AZz]/.test(pattern))
      context.addIssue({
        code: "custom",
        message: "must be a JavaScript regular expression: write \\s for [[:space:]], ^ for \\A and $ for \\Z",
      });
    try {
      compileLinePattern(pattern);
    } catch (cause) {
      context.addIssue({ code: "custom", message: `must be a regular expression: ${(cause as Error).message}` });
    }
  });

function compileLinePattern(pattern: string): RegExp {
  return pattern.startsWith("(?i)") ? new RegExp(pattern.slice(4), "i") : new RegExp(pattern);
}

/** Thrown when an expression backtracks without end on some lines. */
class SlowPatternError extends Error {}

/** A run compares the same file many times, and a time limit costs more than most matches. */
const matches = new Map<string, readonly number[] | typeof TIMED_OUT>();

/** Returns the indexes of the lines that match. It must be called within {@link unlessPatternIsSlow}. */
export function matchingLines(lines: readonly string[], pattern: string): readonly number[] {
  if (lines.length === 0) return [];
  const found = cached(matches, sha256Hex(JSON.stringify([pattern, lines])), () => {
    const expression = compileLinePattern(pattern);
    return withTimeLimit(() => lines.flatMap((line, index) => (expression.test(line) ? index : [])));
  });
  if (found === TIMED_OUT) throw new SlowPatternError(`the expression ${pattern} takes more than a second`);
  return found;
}

/** Returns the result of a task, or `otherwise` if one of its expressions takes too long. */
export function unlessPatternIsSlow<Result>(task: () => Result, otherwise: Result): Result {
  try {
    return task();
  } catch (error) {
    if (error instanceof SlowPatternError) return otherwise;
    throw error;
  }
}

/** Returns whether any line matches. An expression that takes too long matches nothing. */
export function matchesAnyLine(lines: readonly string[], pattern: string): boolean {
  return unlessPatternIsSlow(() => matchingLines(lines, pattern).length > 0, false);
}
