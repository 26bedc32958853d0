import type { ContentComparison } from "../../model/node/content-diff.ts";
import type { Paint } from "./colour.ts";
import { escapeUnprintable } from "./printable.ts";

/** The maximum number of lines of one diff on a terminal. The JSON output has all of them. */
const MAX_LINES = 400;

/**
 * Renders a content comparison. Each line is prefixed with a bar, so that text from a node cannot pass for rollcall's
 * output or a CI command.
 */
export function renderContentComparison(comparison: ContentComparison, paint: Paint): readonly string[] {
  const bar = paint.dim("│");
  if (comparison.status !== "text")
    return [`${bar} ${paint.dim(escapeUnprintable(describeNonTextComparison(comparison)))}`];
  const lines = comparison.diff.replace(/\n$/, "").split("\n");
  const shown = lines.slice(0, MAX_LINES).map((line) => `${bar} ${painted(line, paint)}`);
  const more = lines.length - shown.length;
  return more === 0 ? shown : [...shown, `${bar} ${paint.dim(`… ${more} more lines; use --json to see all`)}`];
}

/** Describes a comparison that has no diff, such as that of a binary file. */
export function describeNonTextComparison(comparison: Exclude<ContentComparison, { status: "text" }>): string {
  switch (comparison.status) {
    case "binary":
      return `binary, ${change(comparison)}`;
    case "too-large":
      return `too large to show, ${change(comparison)}`;
    case "rewritten":
      return `too many differences to show, ${comparison.from_lines} lines → ${comparison.to_lines} lines`;
    case "withheld":
      return `content not shown: ${comparison.message}`;
    case "unread":
      return `content not read: ${comparison.message}`;
  }
}

function change(sizes: { readonly from_bytes: number | null; readonly to_bytes: number | null }): string {
  return `${size(sizes.from_bytes)} → ${size(sizes.to_bytes)}`;
}

function size(bytes: number | null): string {
  return bytes === null ? "nothing" : `${bytes} bytes`;
}

function painted(line: string, paint: Paint): string {
  // Tabs are kept because they are harmless and preserve indentation.
  const safe = line.split("\t").map(escapeUnprintable).join("\t");
  if (line.startsWith("@@")) return paint.cyan(safe);
  if (line.startsWith("--- ") || line.startsWith("+++ ")) return paint.bold(safe);
  if (line.startsWith("+")) return paint.green(safe);
  return line.startsWith("-") ? paint.red(safe) : safe;
}
