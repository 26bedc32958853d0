import { type Command, Help, type HelpConfiguration, type Option } from "commander";

/** The commands that `--help` shows, each with a summary that fits on one line. A test keeps the list on one screen. */
const EVERYDAY_COMMANDS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  Describe: {
    init: "create a fleet repository",
    node: "add, list and edit nodes",
    secret: "generate and store encrypted secrets",
    validate: "check the fleet's files",
  },
  Change: {
    plan: "show what a merge would do; contacts no node",
    rehearse: "try the change in containers",
    reconcile: "apply what is merged, canary first, and verify it",
    rollout: "promote, pause or retry a rollout",
    rollback: "return a role to its previous release now",
    revert: "prepare a change that undoes an earlier one",
  },
  Inspect: {
    ps: "show what runs on the nodes now, and whether it is healthy",
    board: "show where each change is applied, and what to do next",
    audit: "find what has changed on the nodes; see also check",
    logs: "show the logs of a role's services; see also history",
  },
  Operate: {
    apply: "repair drift on a node",
    ssh: "open a shell on a node or in a container; see also exec",
    restart: "restart a role's services in waves; see also reboot",
    restore: "bring back the data of a lost server; see also backup",
    freeze: "stop all changes, until unfreeze",
  },
};

/** The headings and order of the commands in `help --all`. */
const GROUPS: readonly (readonly [heading: string, names: readonly string[]])[] = [
  ["Setup:", ["init", "import", "node", "vendor", "bootstrap", "workflows", "github", "doctor", "key", "fleet"]],
  [
    "Changes:",
    [
      "validate",
      "render",
      "vars",
      "secret",
      "plan",
      "rehearse",
      "release",
      "reconcile",
      "apply",
      "restart",
      "reboot",
      "rollout",
      "freeze",
      "unfreeze",
      "rollback",
      "revert",
      "generation",
    ],
  ],
  ["Data:", ["backup", "restore"]],
  ["Inspection:", ["ps", "board", "check", "audit", "keep", "ask", "history", "metrics"]],
  ["Logs and shells:", ["logs", "ssh", "exec", "ssh-config"]],
  ["One-time changes and terminal agents:", ["parcel", "agent"]],
];

/** Hides the uninformative "(default: false)" of boolean flags. */
export const FULL_HELP: HelpConfiguration = {
  optionDescription: (option: Option) =>
    option.defaultValue === false ? option.description : new Help().optionDescription(option),
};

/** Messages name these commands of `rollout` in the few situations that need them. */
const RARE_ROLLOUT_COMMANDS = ["get", "nodes", "cancel", "force", "skip", "approve-canary"];

const SHORT_ROLLOUT_HELP: HelpConfiguration = {
  ...FULL_HELP,
  formatHelp(command: Command, helper: Help): string {
    const everyday = helper.visibleCommands(command).filter((child) => !RARE_ROLLOUT_COMMANDS.includes(child.name()));
    const short = Object.assign(helper, { visibleCommands: () => everyday });
    return `${Help.prototype.formatHelp.call(short, command, short)}\nMore: rollcall help rollout --all\n`;
  },
};

/** Adds the `help` command and shortens the top-level help. Call it last, because later commands would inherit that. */
export function addHelp(program: Command): void {
  program
    .command("help")
    .description("show how a command is used")
    .argument("[command...]", "such as plan, or node add")
    .option("--all", "list every command", false)
    .action((names: readonly string[], options: { readonly all: boolean }) => {
      const command = findCommand(program, names);
      if (options.all) command.configureHelp(FULL_HELP);
      command.help();
    });

  groupCommands(program);
  findCommand(program, ["rollout"]).configureHelp(SHORT_ROLLOUT_HELP);
  program.configureHelp({ formatHelp: formatEverydayHelp });
}

/** Follows the names down the tree of commands. Words after a command without subcommands are its arguments. */
function findCommand(command: Command, [name, ...rest]: readonly string[]): Command {
  if (name === undefined || command.commands.length === 0) return command;
  const next = command.commands.find((command) => command.name() === name);
  return next === undefined ? command.error(`unknown command '${name}'`) : findCommand(next, rest);
}

function groupCommands(program: Command): void {
  for (const command of program.commands)
    command.helpGroup(GROUPS.find(([, names]) => names.includes(command.name()))?.[0] ?? "Other:");
  // Commander lists commands in array order, so they are sorted to match `GROUPS`.
  const order = GROUPS.flatMap(([, names]) => names);
  const placeOf = (command: Command): number => [...order, command.name()].indexOf(command.name());
  (program.commands as Command[]).sort((a, b) => placeOf(a) - placeOf(b));
}

function formatEverydayHelp(): string {
  const rows = Object.entries(EVERYDAY_COMMANDS).flatMap(([heading, commands]) =>
    Object.entries(commands).map(
      ([name, summary], index) => `${(index === 0 ? heading : "").padEnd(10)}${name.padEnd(11)}${summary}`,
    ),
  );
  return `Usage: rollcall [-C DIR] [--json] [--verbose] [--version] COMMAND

${rows.join("\n")}

More: rollcall help plan, rollcall help --all, rollcall manual WORDS
`;
}
