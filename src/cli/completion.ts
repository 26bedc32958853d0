import { type Command, Help } from "commander";
import { unitOfOwner } from "../model/unit.ts";
import { EXIT, refused } from "../output/result.ts";
import type { ActionWrapper } from "./output.ts";

export function addCompletion(program: Command, run: ActionWrapper): void {
  program
    .command("completion")
    .description("print the completion script of a shell")
    .argument("<shell>", "bash, zsh or fish")
    .action(
      run(async (_fleet, shell: string) => {
        const script = completionScript(program, shell);
        if (script !== undefined) return { exitCode: EXIT.ok, document: { shell, script }, text: () => script };
        const message = `there is no completion for ${shell}`;
        return refused({ code: "unknown-shell", message, hint: "specify bash, zsh or fish" }, EXIT.usage);
      }),
    );
}

/** Returns the completion script, or undefined for an unsupported shell. */
function completionScript(program: Command, shell: string): string | undefined {
  const commands = listCommands(program, []);
  if (shell === "bash") return bash(commands);
  if (shell === "zsh") return `autoload -U +X bashcompinit && bashcompinit\n${bash(commands)}`;
  return shell === "fish" ? fish(commands) : undefined;
}

interface CompletionCommand {
  /** The command's path, such as `["node", "add"]`. It is empty for the root command. */
  readonly path: readonly string[];
  readonly next: readonly { readonly name: string; readonly description: string }[];
  readonly options: readonly string[];
  /** The commands that list what its arguments can be. */
  readonly lists: readonly string[];
}

function listCommands(command: Command, path: readonly string[]): readonly CompletionCommand[] {
  const visible = new Help().visibleCommands(command);
  const offered = command.commands.filter((sub) => visible.includes(sub));
  const own: CompletionCommand = {
    path,
    next: offered.map((sub) => ({ name: sub.name(), description: sub.description() })),
    options: command.options.flatMap(({ long }) => long ?? []),
    lists: command.registeredArguments.flatMap((argument) => LISTS[argument.name()] ?? []),
  };
  return [own, ...command.commands.flatMap((sub) => listCommands(sub, [...path, sub.name()]))];
}

/** Only plain names are listed, because bash expands the words that it offers. */
function listNames(directory: string, prefix = ""): string {
  return `command ls ${directory} 2>/dev/null | sed -n 's/^\\([A-Za-z0-9._-]*\\)\\.ya*ml$/${prefix}\\1/p'`;
}

const NODES = listNames("roster/nodes");
const ROLES = listNames("host-roles");
const UNITS = listNames("host-roles", unitOfOwner(""));

/** The lists for each name of an argument or option. */
const LISTS: Readonly<Record<string, readonly string[]>> = {
  name: [NODES],
  node: [NODES],
  nodes: [NODES],
  role: [UNITS],
  unit: [UNITS],
  "node-or-unit": [NODES, UNITS],
  "--role": [ROLES],
  "--unit": [UNITS],
};

function bash(commands: readonly CompletionCommand[]): string {
  const cases = commands.map(({ path, next, options, lists }) => {
    const words = [...next.map(({ name }) => name), ...options, ...lists.map((list) => `$(${list})`)].join(" ");
    // For a command without subcommands, the pattern also matches any arguments that follow.
    const pattern = `"${path.join(" ")}"${path.length > 0 && next.length === 0 ? "*" : ""}`;
    return `    ${pattern}) words="${words}" ;;`;
  });
  return `_rollcall() {
  local word verb="" words=""
  for word in "\${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
    case $word in -*) ;; *) verb="\${verb:+$verb }$word" ;; esac
  done
  case $verb in
${cases.toReversed().join("\n")}
  esac
  word=\${COMP_WORDS[COMP_CWORD]}
  # Bash splits role:web into three words.
  case " \${COMP_WORDS[*]:0:COMP_CWORD} $word" in
    *" --role $word" | *" role : $word" | *" role :") words=$(${ROLES}) ;;
    *" --unit $word") words=$(${UNITS}) ;;
  esac
  COMPREPLY=($(compgen -W "$words" -- "\${word#:}"))
}
complete -o default -F _rollcall rollcall
`;
}

function fish(commands: readonly CompletionCommand[]): string {
  const quoted = (text: string): string => `'${text.replaceAll("\\", "\\\\").replaceAll("'", "\\'")}'`;
  const lines = commands.flatMap(({ path, next, options, lists }) => {
    const seen = path.map((word) => `__fish_seen_subcommand_from ${word}`);
    const names = next.map(({ name }) => name).join(" ");
    const first = path.length === 0 ? ["__fish_use_subcommand"] : [...seen, `not __fish_seen_subcommand_from ${names}`];
    const when = quoted(first.join("; and "));

    return [
      ...next.map(({ name, description }) => `complete -c rollcall -f -n ${when} -a ${name} -d ${quoted(description)}`),
      ...lists.map((list) => `complete -c rollcall -n ${quoted(seen.join("; and "))} -a ${quoted(`(${list})`)}`),
      ...options.map((long) => {
        const where = path.length === 0 ? "" : ` -n ${quoted(seen.join("; and "))}`;
        const values = (LISTS[long] ?? []).map((list) => ` -x -a ${quoted(`(${list})`)}`).join("");
        return `complete -c rollcall${where} -l ${long.slice(2)}${values}`;
      }),
    ];
  });
  return `${lines.join("\n")}\n`;
}
