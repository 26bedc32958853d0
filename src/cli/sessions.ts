import { resolve } from "node:path";
import { type Command, InvalidArgumentError, Option } from "commander";
import { originalEnvironment } from "../adapters/system/environment.ts";
import type { SessionPorts } from "../features/sessions/session-nodes.ts";
import { formatCommand } from "../model/next-step.ts";
import type { Freeze } from "../observed/freeze.ts";
import type { CommandResult } from "../output/result.ts";
import type { StackService } from "../shell/session.ts";
import type { FleetContext } from "./fleet.ts";
import { addNodeSelectingCommand, type SelectionFlags, selectionFromFlags } from "./node-selection.ts";
import { collectOption, parseDurationOption, parseWholeNumber } from "./options.ts";
import { type ActionWrapper, terminalPaint } from "./output.ts";

interface SessionFlags {
  readonly sudo: boolean;
  readonly input: boolean;
  readonly in?: StackService;
}

interface ExecFlags extends SessionFlags, SelectionFlags {
  readonly all: boolean;
  readonly parallel?: number;
  readonly timeout?: number;
}

interface LogsFlags {
  readonly service?: readonly string[];
  readonly since?: number;
  readonly lines?: number;
  readonly follow: boolean;
  readonly failed?: true;
}

const DEFAULT_LOG_LINES = 100;
const SUDO_OPTION = ["--sudo", "run it as root", false] as const;
const NO_INPUT_OPTION = ["-n, --no-input", "do not read standard input, as in a loop that reads it"] as const;
const IN_OPTION = ["--in <stack/service>", "run it in a container of this service", parseStackService] as const;

/** Adds the commands that look at nodes outside any run. */
export function addSessionCommands(program: Command, run: ActionWrapper): void {
  addLogs(program, run);
  addSsh(program, run);
  addExec(program, run);
  program
    .command("ssh-config")
    .description("print an OpenSSH configuration, so that ssh, scp, rsync and editors reach nodes by name")
    .action(
      run(async (fleet) => {
        const { runSshConfig } = await import("../features/sessions/ssh-config.ts");
        const { NO_KEY_FILE } = await import("../adapters/ssh/keys/private-keys.ts");
        const { ROLLCALL_SSH_KEY_FILE: key, ROLLCALL_SSH_CERT_FILE: certificate } = originalEnvironment();
        const config = originalEnvironment().ROLLCALL_SSH_CONFIG;
        const { refuseCommitted } = await import("../adapters/ssh/openssh/connect.ts");
        if (config) await refuseCommitted(config);

        return runSshConfig(fleet, {
          config: config ? resolve(config) : null,
          knownHosts: knownHostsFileOf(fleet),
          key: key && key !== NO_KEY_FILE ? resolve(key) : null,
          certificate: certificate ? resolve(certificate) : null,
        });
      }),
    );
}

function addLogs(program: Command, run: ActionWrapper): void {
  program
    .command("logs")
    .description("show the logs of a role's services and containers on its nodes, in order of time")
    .argument("<role>", "such as role:shop")
    .argument("[nodes...]", "node names or aliases (default: all that have the role)")
    .option("--service <name>", "only this service, such as nginx or shop/app (repeatable)", collectOption)
    .option("--since <duration>", "only the last 10m, 2h or the like", parseDurationOption("10m"))
    .option(
      "--lines <n>",
      `lines of each service or container (default: ${DEFAULT_LOG_LINES}, or all with --since)`,
      parseWholeNumber,
    )
    .option("-f, --follow", "keep printing new lines", false)
    .addOption(
      new Option("--failed", "show what the nodes saved when the last change failed, also of a parcel").conflicts([
        "service",
        "since",
        "lines",
        "follow",
      ]),
    )
    .action(
      run(async (fleet, role: string, nodes: string[], flags: LogsFlags, command: Command) => {
        const { createRunSecrets } = await import("../adapters/secrets/run-secrets.ts");
        const secrets = createRunSecrets({ root: fleet.directory, environment: originalEnvironment() });
        if (flags.failed) {
          const { runFailedLogs } = await import("../features/sessions/failed-logs.ts");
          return withSessionPorts(fleet, command, (ports) =>
            runFailedLogs({ ...ports, secrets }, { unit: role, nodes }),
          );
        }

        const { runLogs } = await import("../features/sessions/logs.ts");
        const { service: services = [], since: sinceMs = null, follow: follows } = flags;
        const lines = flags.lines ?? (sinceMs === null ? DEFAULT_LOG_LINES : null);
        const request = { role, nodes, services, sinceMs, lines, follows };
        return withSessionPorts(fleet, command, (ports) => runLogs({ ...ports, secrets }, request));
      }),
    );
}

function addSsh(program: Command, run: ActionWrapper): void {
  program
    .command("ssh")
    .description("open a shell on a node, or run one command there with its input, output and exit code")
    .usage("[options] <node> [-- <command...>]")
    .argument("<node>", "a node's name or alias")
    .argument("[command...]", "the program and its arguments (default: a shell)")
    .option(...SUDO_OPTION)
    .option(...IN_OPTION)
    .option(...NO_INPUT_OPTION)
    .action(
      run(async (fleet, node: string, words: string[], flags: SessionFlags, command: Command) => {
        const { runSsh } = await import("../features/sessions/ssh.ts");
        const { actor: operator } = await fleet.caller();
        // Before `--`, rollcall would take the command's options for its own.
        if (words.length !== wordsAfterDashes(program).length)
          command.error(`write the command after --, as in ${formatCommand("ssh", "NODE", "--", "df", "-h")}`);

        const request = {
          node,
          command: words,
          asRoot: flags.sudo,
          container: flags.in ?? null,
          operator,
          readsInput: flags.input,
        };
        return withSessionPorts(fleet, command, (ports) => runSsh(ports, request));
      }),
    );
}

function addExec(program: Command, run: ActionWrapper): void {
  const description = "run one command on many nodes at once, without canary, record or rollback";
  addNodeSelectingCommand(program, "exec", description, "node names or aliases")
    .usage("[options] [nodes...] -- <command...>")
    .option("--all", "every node", false)
    .option(...SUDO_OPTION)
    .option(...IN_OPTION)
    .option(...NO_INPUT_OPTION)
    .option("--parallel <n>", "how many nodes at a time (default: rollout.parallel)", parseWholeNumber)
    .option(
      "--timeout <duration>",
      "stop the command on a node after this time, such as 30s",
      parseDurationOption("30s"),
    )
    .action(
      run(async (fleet, operands: string[], flags: ExecFlags, command: Command) => {
        const { runExec } = await import("../features/sessions/exec.ts");
        const words = wordsAfterDashes(program);
        const request = {
          selection: selectionFromFlags(operands.slice(0, operands.length - words.length), flags),
          isAll: flags.all,
          command: words,
          asRoot: flags.sudo,
          container: flags.in ?? null,
          operator: (await fleet.caller()).actor,
          readsInput: flags.input,
          parallel: flags.parallel ?? null,
          timeoutMs: flags.timeout ?? null,
        };

        const knownFreeze = (branch: string): Promise<Freeze | null> => readKnownFreeze(fleet, branch);
        return withSessionPorts(fleet, command, (ports) => runExec({ ...ports, knownFreeze }, request));
      }),
    );
}

/** Commander joins the words after `--` with the other operands, so they are taken from the original arguments. */
function wordsAfterDashes(program: Command): readonly string[] {
  const { rawArgs } = program as Command & { readonly rawArgs: readonly string[] };
  return rawArgs.includes("--") ? rawArgs.slice(rawArgs.indexOf("--") + 1) : [];
}

function parseStackService(text: string): StackService {
  const [, stack, service] = /^([\w.-]+)\/([\w.-]+)$/.exec(text) ?? [];
  if (stack === undefined || service === undefined)
    throw new InvalidArgumentError("It must name a stack and one of its services, such as shop/app.");
  return { stack, service };
}

async function readKnownFreeze({ directory, clock }: FleetContext, branch: string): Promise<Freeze | null> {
  const { readLastFetchedFile } = await import("../adapters/git/git-repository.ts");
  const { FREEZES_FILE } = await import("../model/observed/observed-layout.ts");
  const content = await readLastFetchedFile(directory, branch, FREEZES_FILE);
  if (content === undefined) return null;
  const { readFreezeLog } = await import("../observed/freeze-log.ts");
  const { activeFreeze } = await import("../observed/freeze.ts");
  const read = (): string => new TextDecoder().decode(content.bytes());
  return activeFreeze(readFreezeLog({ commit: null, paths: [FREEZES_FILE], read }), clock.now());
}

function knownHostsFileOf({ directory }: FleetContext): string {
  return `${directory}/roster/known_hosts`;
}

/** Runs `work` with connections to nodes and with this process's streams, and closes the connections afterwards. */
export async function withSessionPorts(
  fleet: FleetContext,
  command: Command,
  work: (ports: SessionPorts) => Promise<CommandResult>,
): Promise<CommandResult> {
  const { sshTerminal } = await import("../adapters/ssh/terminal.ts");
  const { withOperatorConsole } = await import("../adapters/system/operator-console.ts");
  const { repository, clock } = fleet;
  const terminal = sshTerminal({ knownHostsFile: knownHostsFileOf(fleet), environment: originalEnvironment() });
  const paint = command.optsWithGlobals().json === true ? null : terminalPaint(process.stdout);
  return withOperatorConsole((io) => work({ repository, clock, terminal, io, paint }).finally(() => terminal.close()));
}
