import type { Paint } from "../../output/text/colour.ts";
import { escapeOutputLines, escapeUnprintable } from "../../output/text/printable.ts";
import type { LogEntry } from "../../shell/logs.ts";

/** Renders log entries. Each line of a message gets the time in UTC, the node and the source, so that none can forge them. */
export function renderLogLines(entries: readonly (LogEntry & { readonly node: string })[], paint: Paint): string {
  return entries
    .flatMap(({ time, node, source, text }) => {
      const start = `${paint.dim(`${time.slice(0, 23)}Z`)} ${paint.cyan(node)} ${escapeUnprintable(source)}`;
      const lines = escapeOutputLines(text);
      return (lines.length === 0 ? [""] : lines).map((line) => `${start} | ${line}\n`);
    })
    .join("");
}
