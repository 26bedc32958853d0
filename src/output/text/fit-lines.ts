import type { Paint } from "./colour.ts";
import { codePointLength, withoutColours } from "./columns.ts";
import { wrapWords } from "./wrap.ts";

/** Starts a line of a file, a script or a log, which is never wrapped. */
export const QUOTATION_BAR = "│";

/**
 * Wraps the lines that are wider than the terminal, and indents what continues them. Commands and quotations stay whole.
 * Without a terminal, nothing is wrapped.
 */
export function fitLines(lines: readonly string[], { width }: Pick<Paint, "width">): readonly string[] {
  return width === undefined
    ? lines
    : lines.flatMap((line) => line.split("\n")).flatMap((line) => fitLine(line, width));
}

/** Joins lines into the whole output of a command. */
export function fitText(lines: readonly string[], paint: Pick<Paint, "width">): string {
  return `${fitLines(lines, paint).join("\n")}\n`;
}

function fitLine(line: string, width: number): readonly string[] {
  if (codePointLength(line) <= width || line.includes(QUOTATION_BAR)) return [line];

  const text = line.trimStart();
  const indent = " ".repeat(line.length - text.length);

  // A wrapped comment would be pasted as a command, so it goes above the one that it explains.
  const [, command, comment] = /^(?!next:)(.*\S) {3,}# (.*)$/.exec(withoutColours(text)) ?? [];
  if (comment !== undefined)
    return [
      ...wrapWords(`${comment}:`, width - indent.length - 2).map((part) => `${indent}# ${part}`),
      indent + command,
    ];

  const deeper = `${indent}  `;
  const parts = wrapWords(text, width - deeper.length, width - indent.length);
  return parts.map((part, index) => (index === 0 ? indent : deeper) + part.trim());
}
