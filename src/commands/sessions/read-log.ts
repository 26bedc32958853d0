import type { DesiredState, Node } from "../../desired/desired-state.ts";
import { nodeTarget } from "../../engine/node/node-work.ts";
import { LineSplitter } from "../../kit/line-splitter.ts";
import type { OutcomeCode } from "../../model/node/node-outcome.ts";
import type { Secrets } from "../../ports/secrets.ts";
import { type LogRange, type LogSource, logCommand, logSourceName, parseLogLine } from "../../shell/logs.ts";
import { sessionLine } from "../../shell/session.ts";
import type { SessionPorts } from "./session-nodes.ts";
import type { NodeLogEntry, TimeOrderedLines } from "./time-ordered-lines.ts";

/** A longer line is left out whole, because a secret could not be masked in a part of it. */
const MAX_LINE_LENGTH = 1024 * 1024;
const MAX_ERROR_LENGTH = 500;

export interface LogProblem {
  readonly node: string;
  readonly outcome: OutcomeCode;
  readonly message: string;
}

interface LogRead {
  readonly state: DesiredState;
  readonly node: Node;
  readonly source: LogSource;
  readonly range: LogRange;
}

/** Reads one log of one node into `lines`, with secrets masked. Returns what went wrong, or null. */
export async function readLog(
  { terminal, io, secrets }: SessionPorts & { readonly secrets: Secrets },
  { state, node, source, range }: LogRead,
  lines: TimeOrderedLines,
): Promise<LogProblem | null> {
  const name = logSourceName(source);
  let lastOtherLine = "";
  let lastTime = new Date(0).toISOString();
  const toEntries = (line: string | null): NodeLogEntry[] => {
    if (line === null) return [{ node: node.name, time: lastTime, source: name, text: "(a line is too long to show)" }];
    const entry = parseLogLine(source, line);
    if (entry === null) {
      if (line.trim() !== "") lastOtherLine = line;
      return [];
    }
    lastTime = entry.time;
    return [{ ...entry, node: node.name, text: secrets.redact(entry.text) }];
  };
  // Compose prints what a container wrote to its standard error on its own.
  const [stdout, stderr] = [new LineSplitter(MAX_LINE_LENGTH), new LineSplitter(MAX_LINE_LENGTH)];
  const target = nodeTarget(state, node);
  const command = logCommand(source, range);
  const line = sessionLine(target, { command, asRoot: true, container: null, hasTerminal: false, operator: null });
  let isOpen = false;
  const ended = await terminal.run(target, line, {
    out: (piece) => lines.add(stdout.add(piece).flatMap(toEntries)),
    err: (piece) => lines.add(stderr.add(piece).flatMap(toEntries)),
    signal: io.signal,
    onStart() {
      isOpen = true;
      lines.noteSourceOpened();
    },
  });
  // The last line of a broken stream may end in the middle of a secret.
  if (typeof ended === "number") await lines.add([...stdout.end(), ...stderr.end()].flatMap(toEntries));
  if (isOpen) lines.noteSourceClosed();
  if (ended === 0 || io.signal.aborted) return null;
  if (typeof ended !== "number") return { node: node.name, outcome: ended.outcome, message: ended.message };
  const cause = secrets.redact(lastOtherLine).slice(0, MAX_ERROR_LENGTH) || `exit status ${ended}`;
  return { node: node.name, outcome: "failed", message: `the log of ${name} cannot be read: ${cause}` };
}
