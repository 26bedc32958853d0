import { resolve } from "node:path";
import { Command, CommanderError } from "commander";
import { resetCommandState } from "../adapters/system/command-state.ts";
import { isolateEnvironment } from "../adapters/system/environment.ts";
import type { Hint } from "../model/next-step.ts";
import { type CommandResult, EXIT, type Refusal, refused } from "../output/result.ts";
import { addAgentCommands } from "./agents.ts";
import { addImportCommands } from "./ansible-import.ts";
import { addAuditCommands } from "./audit.ts";
import { addBackupCommands } from "./backups.ts";
import { addBoardCommand } from "./board.ts";
import { withCheckoutGuard } from "./checkout-guard.ts";
import { addCompletion } from "./completion.ts";
import { addGitHubCommands } from "./github.ts";
import { addHelp, FULL_HELP } from "./help.ts";
import { addKeepCommand } from "./keep.ts";
import { addExplain, addGeneratedCommands, addManual } from "./manual.ts";
import { addMigrate, addMigrationAdvice } from "./migration.ts";
import { addMetricsCommand } from "./monitoring.ts";
import { type ActionWrapper, printFailure, printResult } from "./output.ts";
import { addParcelCommands } from "./parcels.ts";
import { addPlanCommand } from "./plans.ts";
import { addRehearse } from "./rehearsal.ts";
import { addReleaseCommand } from "./releases.ts";
import { refuseRepeatedOptions } from "./repeated-options.ts";
import { addRestartCommands } from "./restarts.ts";
import { addRevertCommand } from "./revert.ts";
import { addRollbackCommand } from "./rollback.ts";
import { addRolloutCommands } from "./rollouts.ts";
import { addRosterCommands } from "./roster.ts";
import { addSecretCommands, describeSecretUsageError } from "./secrets.ts";
import { addSessionCommands } from "./sessions.ts";
import { suggestCommand } from "./suggest-command.ts";

export { printFailure };

interface GlobalOptions {
  readonly C: string;
  readonly json: boolean;
  readonly verbose: boolean;
}

/** Runs one command and sets the exit code. Each command imports what it needs, because ssh2, zod and yaml are slow to load. */
export async function runProgram(argv: readonly string[], version: string): Promise<void> {
  resetCommandState();
  isolateEnvironment();

  const json = argv.slice(0, argv.includes("--") ? argv.indexOf("--") : undefined).includes("--json");
  const run: ActionWrapper =
    (verb) =>
    async (...given) => {
      const command = given.at(-1) as Command;
      const options = command.optsWithGlobals<GlobalOptions>();
      const { findFleetContext } = await import("./fleet.ts");
      const detail = { isVerbose: options.verbose, isBrief: !options.verbose && command.parent?.name() !== "ci" };
      const print = (result: CommandResult): void => printResult(result, options.json, detail);
      const fleet = findFleetContext(resolve(options.C), command, print);
      const result = await addMigrationAdvice(await verb(fleet, ...given), command, fleet);
      print(result);

      // A job's checkout is thrown away, so nobody would pull it.
      const isJob = command.parent?.name() === "ci" || command.name() === "release";
      const hasSaidBehind = Object(result.document).error?.code === "behind-main";
      const note = await fleet.checkoutNote(!isJob && !hasSaidBehind);
      if (note !== null) process.stderr.write(`note: ${note}\n`);
    };
  process.stdout.on("error", endQuietlyWhenReaderLeft);

  const program = commandLine(version, run);
  try {
    await program.parseAsync(
      namesUnknownCommand(program, argv.slice(2)) ? argv.filter((word) => !/^(-h|--help)$/.test(word)) : [...argv],
    );
  } catch (error) {
    if (!(error instanceof CommanderError)) return printFailure(error, json);
    if (error.exitCode === 0) return;
    printResult(refused(describeUsageError(error, program, argv.slice(2)), EXIT.usage), json);
  }
}

function describeUsageError(error: CommanderError, program: Command, words: readonly string[]): Refusal {
  const path = commandPath(program, words);
  const known = error.code === "commander.unknownCommand" ? suggestCommand(program.args) : undefined;
  const help = ["rollcall", ...path, "--help"].join(" ");
  const hint: Hint = known ?? [{ do: "run", command: help, after: " shows how" }];
  if (error.code === "commander.help") return { code: "usage", message: "a command is missing", hint };

  const unquoted = path[0] === "secret" ? describeSecretUsageError(error) : null;
  // Commander's spelling suggestion is dropped when there is a specific hint for the unknown command.
  const message = error.message.replace(known === undefined ? /^error: / : /^error: |\n\(Did you mean .*/g, "");
  return { code: "usage", message: unquoted ?? message, hint };
}

/**
 * Returns true if the arguments name an unknown command. Commander would otherwise accept a misspelled command with
 * `--help`.
 */
function namesUnknownCommand(command: Command, [word, ...rest]: readonly string[]): boolean {
  if (word === undefined || command.commands.length === 0 || command.registeredArguments.length > 0) return false;
  if (word.startsWith("-")) {
    const takesValue = word === "-C" || command.options.some((option) => option.long === word && !option.isBoolean());
    return namesUnknownCommand(command, rest.slice(Number(takesValue)));
  }
  const next = command.commands.find((command) => command.name() === word);
  return next === undefined || namesUnknownCommand(next, rest);
}

/** Returns the known command names among the typed words, such as `["node", "set"]`. */
function commandPath(command: Command, words: readonly string[]): readonly string[] {
  const [word, ...rest] = words;
  if (word === undefined) return [];
  const next = command.commands.find((command) => command.name() === word && word !== "help");
  return next === undefined ? commandPath(command, rest) : [word, ...commandPath(next, rest)];
}

/** Builds the command tree with all arguments and options. `run` wraps each handler as an action. */
export function commandLine(version: string, wrapper: ActionWrapper): Command {
  const run = withCheckoutGuard(wrapper);
  const program = new Command("rollcall")
    .description("rollcall applies what a git repository declares for each machine, over SSH, and verifies it.")
    .version(version)
    .option("-C <dir>", "where to look for the fleet repository, upwards as git does", ".")
    .option("--json", "one JSON document on stdout", false)
    .option("--verbose", "show every item, wave and reason, in place of a summary", false)
    .configureHelp(FULL_HELP)
    .exitOverride()
    .configureOutput({ writeErr: () => {} });

  addPlanCommand(program, run);
  addRolloutCommands(program, run);
  addBoardCommand(program, run);
  addMetricsCommand(program, run);
  addAuditCommands(program, run);
  addKeepCommand(program, run);
  addRollbackCommand(program, run);
  addRevertCommand(program, run);
  addRestartCommands(program, run);
  addBackupCommands(program, run);
  addReleaseCommand(program, run);
  addRosterCommands(program, run);
  addSecretCommands(program, run);
  addSessionCommands(program, run);
  addRehearse(program, run);
  addImportCommands(program, run);

  // The help lists commands that belong to none of its groups in this order.
  addParcelCommands(program, run);
  addGeneratedCommands(program, run);
  addMigrate(program, run);
  addGitHubCommands(program, run);
  addAgentCommands(program, run);
  addCompletion(program, run);
  addManual(program, run);
  addExplain(program, run);
  addHelp(program);
  program.commands.forEach(refuseRepeatedOptions);
  return program;
}

/** Ignores EPIPE, which is normal when the output is piped to a program such as `head`. */
function endQuietlyWhenReaderLeft(error: NodeJS.ErrnoException): void {
  if (error.code !== "EPIPE") throw error;
}
