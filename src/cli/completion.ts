import type { Command } from "commander";
import { EXIT, refused } from "../commands/result.ts";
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
  readonly takesNodes: boolean;
}

function listCommands(command: Command, path: readonly string[]): readonly CompletionCommand[] {
  const own: CompletionCommand = {
    path,
    next: command.commands.map((sub) => ({ name: sub.name(), description: sub.description() })),
    options: command.options.flatMap(({ long, hidden }) => (hidden ? [] : (long ?? []))),
    takesNodes: command.registeredArguments.some((argument) => /^(nodes?|name)$/.test(argument.name())),
  };
  return [own, ...command.commands.flatMap((sub) => listCommands(sub, [...path, sub.name()]))];
}

const NODES = "$(cd roster/nodes 2>/dev/null && ls | sed -n 's/\\.ya*ml$//p')";

function bash(commands: readonly CompletionCommand[]): string {
  const cases = commands.map(({ path, next, options, takesNodes }) => {
    const words = [...next.map(({ name }) => name), ...options, ...(takesNodes ? [NODES] : [])].join(" ");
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
  COMPREPLY=($(compgen -W "$words" -- "\${COMP_WORDS[COMP_CWORD]}"))
}
complete -o default -F _rollcall rollcall
`;
}

function fish(commands: readonly CompletionCommand[]): string {
  const quoted = (text: string): string => `'${text.replaceAll("\\", "\\\\").replaceAll("'", "\\'")}'`;
  const lines = commands.flatMap(({ path, next, options }) => {
    const seen = path.map((word) => `__fish_seen_subcommand_from ${word}`);
    const names = next.map(({ name }) => name).join(" ");
    const first = path.length === 0 ? ["__fish_use_subcommand"] : [...seen, `not __fish_seen_subcommand_from ${names}`];
    const when = quoted(first.join("; and "));
    return [
      ...next.map(({ name, description }) => `complete -c rollcall -f -n ${when} -a ${name} -d ${quoted(description)}`),
      ...options.map((long) => {
        const where = path.length === 0 ? "" : ` -n ${quoted(seen.join("; and "))}`;
        return `complete -c rollcall${where} -l ${long.slice(2)}`;
      }),
    ];
  });
  return `${lines.join("\n")}\n`;
}
