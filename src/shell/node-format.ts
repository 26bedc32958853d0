import type { OwnedChange } from "../model/node/owned-resource.ts";
import { formatNeededBy, NEWEST_FORMAT } from "../model/observed/stored-format.ts";

/** `$rc_state/format` holds the format of every file in the state directory. Without it, the format is 1. */
export const PRINT_FORMAT = `rc_line=''
{ read -r rc_line <"$rc_state/format"; } 2>/dev/null
[ -z "$rc_line" ] || printf 'format %s\\n' "$rc_line"`;

/** Why this build must leave a node with that format alone, or undefined if it can read the format. */
export function newerNodeFormat(format: string | undefined): string | undefined {
  if (format === undefined || Number(format) <= NEWEST_FORMAT) return undefined;
  return `format: it is of version ${Number(format) || "unknown"}, this rollcall reads up to version ${NEWEST_FORMAT}`;
}

/** Shell that declares the newer format before the first entry that needs it is written. It is empty if no entry does. */
export function declareFormat({ before, after }: OwnedChange): string {
  const entries = new Set([...before, ...after.map(({ resource }) => resource)]);
  const format = [...entries].reduce((highest, entry) => Math.max(highest, formatNeededBy("owned", entry)), 1);
  return format === 1 ? "" : `rc_store format ${format}\n`;
}
