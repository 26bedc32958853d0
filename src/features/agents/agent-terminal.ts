import type { DesiredState } from "../../desired/desired-state.ts";
import { nodeTarget } from "../../engine/node/node-work.ts";
import { OutputTail } from "../../kit/output-tail.ts";
import { recommendCommand } from "../../model/next-step.ts";
import type { NodeTarget } from "../../model/node/node.ts";
import {
  AS_TERMINALS_USER,
  agentServiceName,
  TERMINALS_SERVICE,
  TERMINALS_SOCKET,
} from "../../model/node/terminals.ts";
import { unitId } from "../../model/unit.ts";
import { type CommandResult, didYouMeanHint, EXIT, type Refusal, refused } from "../../output/result.ts";
import { escapeUnprintable } from "../../output/text/printable.ts";
import type { NodeFailure } from "../../ports/transport.ts";
import { loadState } from "../../workspace/load-state.ts";
import { describeUnmasked, type LogsPorts, resolveSecrets } from "../sessions/logs.ts";
import { maskLogText } from "../sessions/read-log.ts";
import type { SessionPorts } from "../sessions/session-nodes.ts";

const MAX_LOG_BYTES = 1_000_000;

/** Runs `agent attach`, which connects to an agent's terminal until the user detaches. */
export async function runAgentAttach(ports: SessionPorts, which: string, watch: boolean): Promise<CommandResult> {
  if (!ports.io.isInteractive) {
    const hint = [{ ...recommendCommand("agent logs", which), before: "run it in a terminal; what it printed: " }];
    return refused({ code: "no-terminal", message: "this command needs an interactive terminal", hint }, EXIT.usage);
  }

  const found = await findAgent(ports, which);
  if ("exitCode" in found) return found;

  // Use the running tmux server's own binary, because a client from an upgraded package may be incompatible with it.
  const server = `/proc/$(systemctl show -p MainPID --value ${TERMINALS_SERVICE})/exe`;
  const attach = `attach-session ${watch ? "-r " : ""}-t =${found.agent}`;
  const line = asRoot(
    found.target,
    `LC_ALL=C.UTF-8 exec ${AS_TERMINALS_USER} "${server}" -u -N -S ${TERMINALS_SOCKET} ${attach}`,
  );
  const ended = await ports.terminal.attach(found.target, line, ports.io.signal);
  if (typeof ended !== "number") return unreachable(ended);
  if (ended === 0) return { exitCode: EXIT.ok, document: { ok: true }, text: () => "" };

  const message = `${which} shows no terminal: it does not run, or the connection was lost`;
  return refused(
    { code: "not-attached", message, hint: [recommendCommand("agent doctor", found.target.name)] },
    EXIT.failed,
  );
}

/** Runs `agent logs`, which shows the systemd journal of a terminal agent, with secrets masked. */
export async function runAgentLogs(ports: LogsPorts, which: string, lines: number): Promise<CommandResult> {
  const found = await findAgent(ports, which);
  if ("exitCode" in found) return found;

  const unmasked = await resolveSecrets(found.state, unitId("agent", found.agent), ports.secrets);
  if (unmasked.length > 0 && ports.paint !== null) await ports.io.err(`${describeUnmasked(unmasked)}\n`);

  const journal = `exec journalctl --no-pager -q -o short-iso -n ${lines} -u ${agentServiceName(found.agent)}`;
  const output = new OutputTail(MAX_LOG_BYTES);
  const keep = (piece: Uint8Array): void => output.add(piece);
  const streams = { out: keep, err: keep, signal: ports.io.signal };
  const exitCode = await ports.terminal.run(found.target, asRoot(found.target, journal), streams);
  if (typeof exitCode !== "number") return unreachable(exitCode);

  const logLines = maskLogText(output.text(), ports.secrets)
    .split("\n")
    .filter((line) => line !== "");

  return {
    exitCode: exitCode === 0 ? EXIT.ok : EXIT.failed,
    document: { ok: exitCode === 0, lines: logLines, unmasked },
    text: () =>
      logLines.length === 0 ? "nothing logged\n" : logLines.map((line) => `${escapeUnprintable(line)}\n`).join(""),
  };
}

/** Wraps a command to run as root under any login shell. `line` must not contain single quotes. */
function asRoot({ become }: NodeTarget, line: string): string {
  return `exec ${become === "sudo" ? "sudo -n -- " : ""}/bin/sh -c '${line}'`;
}

async function findAgent(
  { repository }: SessionPorts,
  which: string,
): Promise<{ readonly state: DesiredState; readonly target: NodeTarget; readonly agent: string } | CommandResult> {
  const state = loadState(await repository.workingTree());
  if ("exitCode" in state) return state;

  const all = state.nodes.flatMap((node) =>
    node.agents.map(({ name }) => ({ node, name, key: `${node.name}/${name}` })),
  );
  const found = all.find(({ key }) => key === which);
  if (found?.node.inactive !== undefined) {
    const { name, inactive } = found.node;
    const message = `${name} is ${inactive} in its node file, so rollcall does not connect to it`;
    const hint = [recommendCommand("node set", name, `${inactive === "retired" ? "state" : "enabled"}=`)];
    return refused({ code: "disabled", message, hint }, EXIT.refused);
  }
  if (found !== undefined) return { state, target: nodeTarget(state, found.node), agent: found.name };

  const keys = all.map(({ key }) => key);
  const known = keys.length === 0 ? "none declared yet" : `agents here: ${keys.slice(0, 12).join(", ")}`;
  const hint = didYouMeanHint(which, keys, `write NODE/NAME; ${known}`);
  return refused({ code: "unknown-agent", message: `there is no agent ${which}`, hint }, EXIT.usage);
}

function unreachable({ outcome, message }: NodeFailure): CommandResult {
  const refusal: Refusal = {
    code: outcome,
    message,
    hint: [{ ...recommendCommand("agent status"), after: " shows which nodes answer" }],
  };
  return refused(refusal, EXIT.failed);
}
