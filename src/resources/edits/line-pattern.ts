import * as z from "zod";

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

export function compileLinePattern(pattern: string): RegExp {
  return pattern.startsWith("(?i)") ? new RegExp(pattern.slice(4), "i") : new RegExp(pattern);
}

export function matchingLines(lines: readonly string[], pattern: string): number[] {
  const expression = compileLinePattern(pattern);
  return lines.flatMap((line, index) => (expression.test(line) ? index : []));
}
