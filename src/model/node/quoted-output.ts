/** The parts of a failure's one-line message that a terminal shows in another form. Each is a substring of it. */
export interface QuotedOutput {
  /** The name and code of the failed step, if the words after them already say what has failed. */
  readonly step?: string;
  readonly code?: string;
  /** Lines that a program has printed. */
  readonly output: string;
}

export const LINE_SEPARATOR = " | ";
export const LOG_INTRODUCTION = "its log ends with: ";

/** The words after which a failure's message quotes the log of a service, or the answer to a health check. */
const LOG_START = new RegExp(`; ${LOG_INTRODUCTION}|(?<=unit-failed|did not stay up|unhealthy: .{1,300} failed): `);

/** Divides a stored failure, which no longer names its parts, before its first log. `rest` can end with further remarks. */
export function cutBeforeLog(stored: string): { readonly cause: string; readonly rest: readonly string[] } {
  const start = LOG_START.exec(stored);
  if (start === null) return { cause: stored, rest: [] };
  return {
    cause: stored.slice(0, start.index),
    rest: stored.slice(start.index + start[0].length).split(LINE_SEPARATOR),
  };
}
