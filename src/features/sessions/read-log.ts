import type { DesiredState, Node } from "../../desired/desired-state.ts";
import { nodeTarget } from "../../engine/node/node-work.ts";
import { LineSplitter } from "../../kit/line-splitter.ts";
import type { OutcomeCode } from "../../model/node/node-outcome.ts";
import type { Secrets } from "../../ports/secrets.ts";
import { type LogRange, type LogSource, logCommand, logSourceName, parseLogLine } from "../../shell/logs.ts";
import { sessionLine } from "../../shell/session.ts";
import { withoutLoginOutput } from "./login-output.ts";
import type { SessionPorts } from "./session-nodes.ts";
import type { NodeLogEntry, TimeOrderedLines } from "./time-ordered-lines.ts";

/** A longer line is left out whole, because a secret could not be masked in a part of it. */
export const MAX_LINE_LENGTH = 1024 * 1024;
const MAX_ERROR_LENGTH = 500;
/** Escaped color codes would bury the text. They are removed before masking, because they can split a secret. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: the escape character begins a color code
const COLOR_CODE = /\u001b\[[\d;]*m/g;
const LOST = "the connection was lost, so no more of its lines are shown; run the command again";
/** How many logins to one node begin at once. By default, sshd starts to drop connections at ten. */
const MAX_LOGINS = 5;

export interface LogProblem {
  readonly node: string;
  readonly outcome: OutcomeCode;
  readonly message: string;
}

export type ReadPorts = SessionPorts & { readonly secrets: Secrets };

interface LogRead {
  readonly state: DesiredState;
  readonly node: Node;
  readonly range: LogRange;
  readonly lines: TimeOrderedLines;
}

/** Reads the logs of one node into `lines`, each over a connection of its own. */
export async function readNodeLogs(
  ports: ReadPorts,
  read: LogRead,
  sources: readonly LogSource[],
  report: (problem: LogProblem) => Promise<void>,
): Promise<void> {
  let hasAnswered = false;
  const reads: Promise<void>[] = [];
  const logIn = (source: LogSource): Promise<void> =>
    new Promise((done) => {
      const onStart = (): void => {
        if (!hasAnswered) read.lines.noteNodeAnswered();
        hasAnswered = true;
        done();
      };
      const reading = readLog(ports, read, source, onStart).then((problem) => (problem ? report(problem) : undefined));
      reads.push(reading.finally(done));
    });

  for (let start = 0; start < sources.length && (start === 0 || hasAnswered); start += MAX_LOGINS)
    await Promise.all(sources.slice(start, start + MAX_LOGINS).map(logIn));
  await Promise.all(reads);
  if (hasAnswered) read.lines.noteNodeEnded();
}

/** Reads one log, with secrets masked. Returns what went wrong, or null. */
async function readLog(
  { terminal, io, secrets }: ReadPorts,
  { state, node, range, lines }: LogRead,
  source: LogSource,
  onStart: () => void,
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
    return [{ ...entry, node: node.name, text: maskLogText(entry.text, secrets) }];
  };

  // Docker prints what a container wrote to its standard error on its own.
  const stdout = new LineSplitter(MAX_LINE_LENGTH);
  const stderr = new LineSplitter(MAX_LINE_LENGTH);
  const target = nodeTarget(state, node);
  const command = logCommand(source, range);

  // Without root, journalctl shows nothing of a system service and still succeeds.
  const asRoot = target.become === "sudo" || ("unit" in source && source.unit.user === null);
  const line = sessionLine(target, { command, asRoot, container: null, input: "none", operator: null });
  const ended = await terminal.run(target, line, {
    ...withoutLoginOutput({
      out: (piece) => lines.add(stdout.add(piece).flatMap(toEntries)),
      err: (piece) => lines.add(stderr.add(piece).flatMap(toEntries)),
    }),
    signal: io.signal,
    onStart,
  });

  // The last line of a broken stream may end in the middle of a secret.
  if (typeof ended === "number") await lines.add([...stdout.end(), ...stderr.end()].flatMap(toEntries));
  if (ended === 0 || io.signal.aborted) return null;
  return problemOf(node, ended, `the log of ${name}`, secrets.redact(lastOtherLine));
}

export function maskLogText(text: string, secrets: Secrets): string {
  return secrets.redact(text.replace(COLOR_CODE, ""));
}

/** Describes a command that did not succeed. `said` is its last error, with secrets masked. */
export function problemOf(
  { name: node }: Node,
  ended: Awaited<ReturnType<ReadPorts["terminal"]["run"]>>,
  what: string,
  said: string,
): LogProblem {
  if (typeof ended !== "number")
    return { node, outcome: ended.outcome, message: ended.outcome === "unknown" ? LOST : ended.message };
  const cause = said.slice(0, MAX_ERROR_LENGTH) || `exit status ${ended}`;
  return { node, outcome: "failed", message: `${what} cannot be read: ${cause}` };
}
