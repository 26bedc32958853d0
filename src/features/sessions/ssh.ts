import { nodeTarget } from "../../engine/node/node-work.ts";
import { recommendCommand } from "../../model/next-step.ts";
import { type CommandResult, EXIT, refused } from "../../output/result.ts";
import { type SessionRequest, sessionLine } from "../../shell/session.ts";
import { loadState } from "../../workspace/load-state.ts";
import { WHOLE_FLEET } from "../../workspace/selectors.ts";
import { loadRoster } from "./load-roster.ts";
import { withoutLoginOutput } from "./login-output.ts";
import { readInputFrames } from "./session-input.ts";
import { onStandardError, type SessionPorts, selectSessionNodes } from "./session-nodes.ts";

/** The exit code of OpenSSH's client when it has none from the command. */
const NO_CONNECTION = 255;

export interface SshRequest extends Omit<SessionRequest, "input"> {
  readonly readsInput: boolean;
  readonly node: string;
}

const NOT_FOUND = 127;
const SHELL_LINE_NOTE = "note: no shell reads the command on the node; for a line of shell, write -- sh -c 'LINE'\n";

/** Runs `ssh`, which passes the streams and the exit code of a shell or command on unchanged. */
export async function runSsh(ports: SessionPorts, request: SshRequest): Promise<CommandResult> {
  return onStandardError(await openSession(ports, request));
}

async function openSession(
  { repository, clock, terminal, io, paint }: SessionPorts,
  request: SshRequest,
): Promise<CommandResult> {
  if (paint === null) {
    const hint = [{ ...recommendCommand("exec"), before: "for results as JSON, use " }];
    return refused({ code: "usage", message: "ssh does not support --json", hint }, EXIT.usage);
  }

  const state = loadState(await repository.workingTree(), loadRoster);
  if ("exitCode" in state) return { ...state, exitCode: EXIT.refused };

  const selected = selectSessionNodes(state, { ...WHOLE_FLEET, nodes: [request.node] }, clock.now());
  if ("code" in selected) return refused(selected, EXIT.usage);

  const [node] = selected.nodes;
  if (node === undefined) {
    const message = `${request.node} is not contacted: ${selected.skipped[0]?.reason}`;
    return refused({ code: "disabled", message, hint: [{ do: "show-node", node: request.node }] }, EXIT.refused);
  }

  const target = nodeTarget(state, node);
  const input = !request.readsInput ? "none" : io.isInteractive ? "terminal" : "framed";
  const line = sessionLine(target, { ...request, input });

  const { out, err, signal } = io;
  const ended =
    input === "terminal"
      ? await terminal.attach(target, line, signal)
      : await terminal.run(target, line, {
          ...withoutLoginOutput({ out, err }),
          signal,
          ...(input === "framed" && { input: readInputFrames(io) }),
        });
  const isShellLine = request.command.length === 1 && /\s/.test(request.command[0] ?? "");
  if (ended === NOT_FOUND && isShellLine) return { exitCode: ended, document: null, text: () => SHELL_LINE_NOTE };
  if (typeof ended === "number" || signal.aborted)
    return { exitCode: typeof ended === "number" ? ended : NO_CONNECTION, document: null, text: () => "" };

  const refusal = { code: ended.outcome, message: `${node.name}: ${ended.message}` };
  return refused({ ...refusal, hint: [recommendCommand("explain", ended.outcome)] }, NO_CONNECTION);
}
