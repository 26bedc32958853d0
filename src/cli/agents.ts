import type { Command } from "commander";
import { originalEnvironment } from "../adapters/system/environment.ts";
import type { AgentEditKind } from "../features/agents/agent-edits.ts";
import type { AgentCommand } from "../features/agents/agent-status.ts";
import type { CommandResult } from "../output/result.ts";
import type { Selection } from "../workspace/selectors.ts";
import type { FleetContext } from "./fleet.ts";
import { type SelectionFlags, selectionFromFlags, withSelection } from "./node-selection.ts";
import { GENERATION_OPTION, parseWholeNumber } from "./options.ts";
import type { ActionWrapper } from "./output.ts";
import { withSessionPorts } from "./sessions.ts";

const STATUS_COMMANDS = {
  status: "show the agents of nodes: running or not, and what differs, read-only",
  doctor: "the same as status, with an explanation and a fix for each finding",
  verify: "the same as status; exit 1 when anything differs",
} as const satisfies Record<AgentCommand, string>;

/** Adds the commands that inspect terminal agents. */
export function addAgentCommands(program: Command, run: ActionWrapper): void {
  const agent = program.command("agent").description("inspect terminal agents, which are programs that run in tmux");
  for (const name of ["status", "doctor", "verify"] as const) addStatusCommand(agent.command(name), name, run);
  addTerminalCommands(agent, run);
}

function addStatusCommand(command: Command, name: AgentCommand, run: ActionWrapper): void {
  withSelection(command.description(STATUS_COMMANDS[name])).action(
    run((fleet, nodes: string[], flags: SelectionFlags) => showAgents(fleet, selectionFromFlags(nodes, flags), name)),
  );
}

async function showAgents(fleet: FleetContext, selection: Selection, name: AgentCommand): Promise<CommandResult> {
  const { runAgentStatus } = await import("../features/agents/agent-status.ts");
  return fleet.overNodes((open) => runAgentStatus({ ...fleet, open }, selection, name));
}

/** Adds the `agent attach` and `agent logs` commands. */
function addTerminalCommands(agent: Command, run: ActionWrapper): void {
  agent
    .command("attach")
    .description("open the agent's terminal; Ctrl-b d leaves it running")
    .argument("<node/name>")
    .option("--watch", "attach read-only", false)
    .action(
      run(async (fleet, which: string, { watch }: { watch: boolean }, command: Command) => {
        const { runAgentAttach } = await import("../features/agents/agent-terminal.ts");
        return withSessionPorts(fleet, command, (ports) => runAgentAttach(ports, which, watch));
      }),
    );
  agent
    .command("logs")
    .description("show the agent's journal, with the last lines of runs that failed")
    .argument("<node/name>")
    .option("--lines <n>", "number of lines", parseWholeNumber, 100)
    .action(
      run(async (fleet, which: string, { lines }: { lines: number }, command: Command) => {
        const { runAgentLogs } = await import("../features/agents/agent-terminal.ts");
        const { createRunSecrets } = await import("../adapters/secrets/run-secrets.ts");
        const secrets = createRunSecrets({ root: fleet.directory, environment: originalEnvironment() });
        return withSessionPorts(fleet, command, (ports) => runAgentLogs({ ...ports, secrets }, which, lines));
      }),
    );
}

const WORDS = "key=value, launch.command=…, env.NAME=value, secret.NAME=env:NAME; key= removes it";

/** Adds the `node agent` commands, which edit a node's terminal agents. */
export function addAgentEdits(node: Command, run: ActionWrapper): void {
  const agent = node.command("agent").description("edit the agents of a node");
  const verb = (name: string, does: AgentEditKind, description: string, word?: string): Command => {
    const command = agent.command(name).description(description).argument("<node>").argument("<agent>");
    if (name === "add" || name === "set") command.argument("[changes...]", WORDS);
    return command.option(...GENERATION_OPTION).action(
      run(async ({ editor }, host: string, which: string, ...rest: unknown[]) => {
        const { runAgentEdit } = await import("../features/agents/agent-edit.ts");
        const words = Array.isArray(rest[0]) ? (rest[0] as string[]) : word === undefined ? [] : [word];
        const { generation = null } = rest.find((argument) => !Array.isArray(argument)) as {
          generation?: number | null;
        };
        return runAgentEdit(editor, does, { node: host, agent: which, words, generation });
      }),
    );
  };
  verb("add", "add", "add an agent: launch.command=… is how it is started");

  verb("set", "set", "change fields of an agent");
  verb("remove", "remove", "remove an agent: the next run stops it and removes its files");
  verb("start", "set", "declare it running, also after a reboot", "desired_state=running");
  verb("stop", "set", "declare it stopped, also after a reboot", "desired_state=stopped");
  verb("enable", "set", "let it run as desired_state says", "enabled=true");
  verb("disable", "set", "keep it from running, whatever desired_state says", "enabled=false");
}
