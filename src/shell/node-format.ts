import { STORED_FORMAT } from "../model/observed/stored-format.ts";

const READ_FORMAT = `rc_line=''
{ read -r rc_line <"$rc_state/format"; } 2>/dev/null`;

/** Shell that prints the format of the node's state directory from `$rc_state/format`, if that file exists. */
export const PRINT_FORMAT = `${READ_FORMAT}
[ -z "$rc_line" ] || printf 'format %s\\n' "$rc_line"`;

/** Defines `rc_store_format`, which declares the format before a change writes to the node's state directory. */
export const STORE_FORMAT_FUNCTION = `rc_store_format() {
${READ_FORMAT}
[ "$rc_line" = ${STORED_FORMAT} ] || rc_store format ${STORED_FORMAT}
}`;

/** Returns a message if a node's state format is too new for this build, or undefined if it is supported. */
export function newerNodeFormat(format: string | undefined): string | undefined {
  if (format === undefined || Number(format) <= STORED_FORMAT) return undefined;
  return `format: it is of version ${Number(format) || "unknown"}, this rollcall reads up to version ${STORED_FORMAT}`;
}
