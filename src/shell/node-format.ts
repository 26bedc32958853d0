import type { OwnedChange } from "../model/node/owned-resource.ts";
import { NEWEST_FORMAT } from "../model/observed/newest-format.ts";
import { formatNeededBy } from "../model/observed/stored-format.ts";

/**
 * Shell that prints the format version of the node's state directory from `$rc_state/format`. If that file is missing,
 * the version is 1.
 */
export const PRINT_FORMAT = `rc_line=''
{ read -r rc_line <"$rc_state/format"; } 2>/dev/null
[ -z "$rc_line" ] || printf 'format %s\\n' "$rc_line"`;

/** Returns a message if a node's state format is too new for this build, or undefined if it is supported. */
export function newerNodeFormat(format: string | undefined): string | undefined {
  if (format === undefined || Number(format) <= NEWEST_FORMAT) return undefined;
  return `format: it is of version ${Number(format) || "unknown"}, this rollcall reads up to version ${NEWEST_FORMAT}`;
}

/**
 * Returns shell that records a newer state format before an entry that needs it is written, or an empty string if none
 * does.
 */
export function raiseNodeFormatScript({ before, after }: OwnedChange): string {
  const entries = new Set([...before, ...after.map(({ resource }) => resource)]);
  const format = [...entries].reduce((highest, entry) => Math.max(highest, formatNeededBy("owned", entry)), 1);
  return format === 1 ? "" : `rc_store format ${format}\n`;
}
