import { STATE_DIRECTORY } from "../../model/node/state-directory.ts";
import { formatTime, type LogEntry, parseContainerLine } from "../logs.ts";
import PRINT_FAILURE from "./print-failure.sh";

/** What a node has saved of a unit's last failure. Secrets are not masked yet. */
export interface SavedFailure {
  readonly time: string;
  readonly runId: string;
  /** The references of the secrets whose values the logs may contain. */
  readonly secrets: readonly string[];
  readonly entries: readonly LogEntry[];
}

/** Returns the command that prints it. It needs root. */
export function failureCommand(unit: string): readonly string[] {
  return ["/bin/sh", "-c", PRINT_FAILURE, "rollcall", `${STATE_DIRECTORY}/failures`, unit];
}

/** Parses that command's output. Returns null if the node has saved no failure of the unit. */
export function parseSavedFailure(lines: readonly string[]): SavedFailure | null {
  const field = (name: string): string =>
    lines.find((line) => line.startsWith(`${name} `))?.slice(name.length + 1) ?? "";
  const time = field("time") === "" ? null : formatTime(Number(field("time")) * 1000, "999999");
  if (time === null) return null;

  const entries: LogEntry[] = [];
  let log = { kind: "", source: "" };
  for (const line of lines) {
    const [, kind, source = ""] = /^(text|journal|container) (.*)$/s.exec(line) ?? [];
    if (kind !== undefined) log = { kind, source };
    if (!line.startsWith(" ")) continue;
    const last = entries.at(-1);
    // The further lines of a message in the journal have no time of their own.
    const plain = { time: last?.source === log.source ? last.time : time, source: log.source, text: line.slice(1) };
    entries.push(PARSERS[log.kind]?.(log.source, plain.text) ?? plain);
  }
  return { time, runId: field("run"), secrets: field("secrets").split(" ").filter(Boolean), entries };
}

const PARSERS: Readonly<Record<string, (source: string, line: string) => LogEntry | null>> = {
  container: parseContainerLine,
  journal(source, line) {
    const [start, seconds, microseconds = ""] = /^(\d{1,12})\.(\d{6}) \S*: ?/.exec(line) ?? [];
    const time = formatTime(Number(seconds) * 1000, microseconds);
    return start === undefined || time === null ? null : { time, source, text: line.slice(start.length) };
  },
};
