import type { DesiredState, Node } from "../../desired/desired-state.ts";
import { nodeTarget } from "../../engine/node/node-work.ts";
import { LineSplitter } from "../../kit/line-splitter.ts";
import { failureCommand, parseSavedFailure, type SavedFailure } from "../../shell/failures/read-failure.ts";
import { sessionLine } from "../../shell/session.ts";
import { withoutLoginOutput } from "./login-output.ts";
import { type LogProblem, MAX_LINE_LENGTH, maskLogText, problemOf, type ReadPorts } from "./read-log.ts";

/** A node saves far less, so more lines than this are not from rollcall. */
const MAX_CHARACTERS = 8 * 1024 * 1024;

/** Reads what a node has saved of a unit's last failure, with secrets masked. Returns null if it has none. */
export async function readFailure(
  { terminal, io, secrets }: ReadPorts,
  state: DesiredState,
  node: Node,
  unit: string,
): Promise<SavedFailure | LogProblem | null> {
  const splitter = new LineSplitter(MAX_LINE_LENGTH);
  const lines: string[] = [];
  let size = 0;
  const add = (more: readonly (string | null)[]): void => {
    for (const line of more) {
      size += (line?.length ?? 0) + 1;
      if (line !== null && size <= MAX_CHARACTERS) lines.push(line);
    }
  };

  const errors = new LineSplitter(MAX_LINE_LENGTH);
  let lastError = "";
  const target = nodeTarget(state, node);

  const command = failureCommand(unit);
  const line = sessionLine(target, { command, asRoot: true, container: null, input: "none", operator: null });
  const ended = await terminal.run(target, line, {
    ...withoutLoginOutput({
      out: (piece) => add(splitter.add(piece)),
      err(piece) {
        lastError = errors.add(piece).findLast(Boolean) ?? lastError;
      },
    }),
    signal: io.signal,
    onStart: () => {},
  });
  if (ended !== 0) return problemOf(node, ended, "its saved logs", secrets.redact(lastError));

  const failure = parseSavedFailure(lines);
  const mask = (text: string): string => maskLogText(text, secrets);
  return (
    failure && {
      ...failure,
      entries: failure.entries.map((entry) => ({ ...entry, source: mask(entry.source), text: mask(entry.text) })),
    }
  );
}
