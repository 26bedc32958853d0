import type { UnitName } from "../model/node/node-query.ts";
import CONTAINER_LOG from "./compose/container-log.sh";

/** A systemd service, or one container of a stack. Replicas are numbered from 1. */
export type LogSource =
  { readonly unit: UnitName } | { readonly stack: string; readonly service: string; readonly replica: number };

export interface LogRange {
  /** How many of the last lines to read, or null for all. */
  readonly lines: number | null;
  /** How far to go back by the node's own clock, or null for no limit. */
  readonly sinceMs: number | null;
  readonly follows: boolean;
}

export interface LogEntry {
  /** RFC 3339 in UTC, always with six digits after the second, so that entries can be sorted as text. */
  readonly time: string;
  /** The service or container, such as `nginx.service` or `shop/app-1`. */
  readonly source: string;
  readonly text: string;
}

export function logSourceName(source: LogSource): string {
  return "unit" in source ? source.unit.name : `${source.stack}/${source.service}-${source.replica}`;
}

/** Returns the command that prints a source's log. It needs root. */
export function logCommand(source: LogSource, { lines, sinceMs, follows }: LogRange): readonly string[] {
  const since = sinceMs === null ? "" : `${Math.ceil(sinceMs / 1000)}s`;
  const count = String(lines ?? "all");
  if ("stack" in source) {
    const container = [source.stack, source.service, String(source.replica)];
    return ["/bin/sh", "-c", CONTAINER_LOG, "rollcall", ...container, count, since, follows ? "yes" : ""];
  }

  return [
    ...["journalctl", "--quiet", "--all", "--output=json", "--output-fields=MESSAGE", `--lines=${count}`],
    // With a time and a count, journalctl takes the oldest lines unless it reads backward, which it cannot while following.
    ...(since === "" || (follows && lines !== null) ? [] : [`--since=-${since}`]),
    ...(since !== "" && lines !== null && !follows ? ["--reverse"] : []),
    ...(follows ? ["--follow"] : []),
    ...journalMatches(source.unit),
  ];
}

/** Returns the arguments of `journalctl` that select a unit's own lines and systemd's lines about it. */
export function journalMatches({ name, user }: UnitName): readonly string[] {
  return user === null ? [`--unit=${name}`] : [`_SYSTEMD_USER_UNIT=${name}`, "+", `USER_UNIT=${name}`];
}

/** Parses one line of that command's output. Returns null for anything else, such as an error. */
export function parseLogLine(source: LogSource, line: string): LogEntry | null {
  return ("stack" in source ? parseContainerLine : parseJournalLine)(logSourceName(source), line);
}

const TIMESTAMP = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d)(?: |$)/;

export function parseContainerLine(source: string, line: string): LogEntry | null {
  const [start = "", seconds, fraction = "", zone] = TIMESTAMP.exec(line) ?? [];
  const time = formatTime(Date.parse(`${seconds}${zone}`), fraction.padEnd(6, "0").slice(0, 6));
  // Docker stores a long line in parts, and repeats the time before each. That could hide a secret from masking.
  return time === null ? null : { time, source, text: line.replaceAll(start, "") };
}

function parseJournalLine(source: string, line: string): LogEntry | null {
  try {
    const { __REALTIME_TIMESTAMP: microseconds, MESSAGE: message } = JSON.parse(line);
    if (!/^\d{7,18}$/.test(microseconds)) return null;
    const time = formatTime(Number(microseconds.slice(0, -6)) * 1000, microseconds.slice(-6));
    // The journal prints a message with control characters or invalid UTF-8 as a list of bytes.
    const text = Array.isArray(message) ? new TextDecoder().decode(Uint8Array.from(message)) : String(message ?? "");
    return time === null ? null : { time, source, text };
  } catch {
    return null;
  }
}

export function formatTime(wholeSecondsMs: number, microseconds: string): string | null {
  const date = new Date(wholeSecondsMs);
  return Number.isNaN(date.getTime()) ? null : `${date.toISOString().slice(0, -4)}${microseconds}Z`;
}
