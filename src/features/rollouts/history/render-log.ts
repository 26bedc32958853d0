import { formatTimestamp } from "../../../kit/format-timestamp.ts";
import type { Paint } from "../../../output/text/colour.ts";
import { alignColumns } from "../../../output/text/columns.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";
import type { LogEntry } from "./log-entries.ts";

/** An entry of a rollout or of the freeze log. */
export type LogLine = Omit<LogEntry, "event"> & { readonly event: string };

/** Renders `history` with one line per entry, newest first. */
export function renderLog(entries: readonly LogLine[], more: number, paint: Paint): string {
  if (entries.length === 0) return "nothing is recorded yet\nnext: rollcall reconcile\n";
  const rows = alignColumns(
    entries.map(({ at, rollout, node, actor, what }) =>
      [formatTimestamp(at), rollout, node ?? "", actor, what].map(escapeUnprintable),
    ),
  );
  const hidden = more === 0 ? [] : [paint.dim(`${more} older: rollcall history --most ${entries.length + more}`)];
  return [...rows, ...hidden, ""].join("\n");
}
