import { type Command, forEachChild, type SyntaxNode } from "unbash";
import { isBuiltin } from "../shell-analysis/shell/builtins.ts";
import { parseShell } from "../shell-analysis/syntax/parse-shell.ts";

/** A program that a shell starts. */
export interface ShellCall {
  /** Its name and arguments, without their quotes. */
  readonly words: readonly string[];
  /** The variables whose values the shell puts into those arguments. */
  readonly variables: readonly string[];
}

const SHELL = /^[-+!@:]*(\S*\/)?(a|ba|da|z)?sh$/;
const WORD = /(?:"(?:\\.|[^"\\])*"|'[^']*'|[^\s"'])+/gs;
const QUOTED = /"((?:\\.|[^"\\])*)"|'([^']*)'/gs;

/** Splits a command line at spaces and removes its quotes, as systemd and Compose do. */
export function splitCommandLine(line: string): readonly string[] {
  const unquote = (_all: string, double?: string, single = ""): string => double?.replace(/\\(["\\])/g, "$1") ?? single;
  return (line.match(WORD) ?? []).map((word) => word.replace(QUOTED, unquote));
}

/** Lists the programs that the `sh -c` in a command line starts, also behind a wrapper such as `flock`. */
export function listShellCalls(words: readonly string[]): readonly ShellCall[] {
  const shell = words.findIndex((word) => SHELL.test(word));
  const option = words.findIndex((word, at) => at > shell && /^-[a-z]*c[a-z]*$/.test(word));
  const script = shell === -1 || option === -1 ? undefined : words[option + 1];
  if (!script?.includes("$")) return [];

  const parsed = parseShell(script, "bash");
  return parsed.kind === "script" ? listCalls(parsed.script) : [];
}

/** The program that a script starts first, and the directory to which it changes before that. */
export interface FirstProgram {
  readonly program: string;
  readonly directory?: string | undefined;
  /** The file that the shell opens for its output. If only the directory is known, it ends in a slash. */
  readonly output?: string | undefined;
}

/** Returns null unless the text alone says which file that is. A builtin, such as `test -x`, may guard the rest. */
export function findFirstProgram(script: string): FirstProgram | null {
  const parsed = parseShell(script, "bash");
  const nodes = parsed.kind === "script" ? listNodes(parsed.script) : [];
  if (nodes.some(({ type }) => type === "Function")) return null;

  const [first, second] = nodes.filter((node) => node.type === "Command");
  const isLiteral = (word: SyntaxNode | undefined): boolean => word !== undefined && !/[$`~*?[{]/.test(textOf(word));
  const changesDirectory = first?.name?.value === "cd" && isLiteral(first.args[0]);
  const directory = changesDirectory ? textOf(first.args[0]).replace(/["']/g, "") : undefined;
  const command = changesDirectory ? second : first;
  if (command?.name === undefined || !isLiteral(command.name) || isBuiltin(command.name.value)) return null;

  const program = command.name.value;
  const isPlaced = program.includes("/")
    ? program.startsWith("/") || directory?.startsWith("/") === true
    : !/\bPATH=/.test(script);
  if (!isPlaced) return null;
  return { program, directory: directory?.startsWith("/") ? directory : undefined, output: findOutput(command) };
}

/** The files below /dev and /proc depend on the process that opens them. */
function findOutput({ redirects }: Command): string | undefined {
  const targets = redirects.flatMap((one) =>
    one.type === "Redirect" && /^>[>|]?$/.test(one.operator) ? (one.target ?? []) : [],
  );
  const path = targets.map(({ value }) => value).find((value) => /^\/(?!dev\/|proc\/)/.test(value));

  // A name such as `$(date +%F).sql` varies. A path with a directory that varies is not judged.
  const [, directory, name = ""] = /^([^$`\\]*\/)([^/]*)$/.exec(path ?? "") ?? [];
  return /[$`\\]/.test(name) ? directory : directory && directory + name;
}

function textOf(node: SyntaxNode | undefined): string {
  return node !== undefined && "text" in node ? String(node.text) : "";
}

/** Returns whether a command before a script's last one can fail unnoticed, and no `set -e` or `set +e` precedes it. */
export function hidesFailure(script: string): boolean {
  const parsed = /[\n;]./s.test(script.trim()) ? parseShell(script, "bash") : null;
  const earlier = parsed?.kind === "script" ? parsed.script.commands.slice(0, -1) : [];

  for (const statement of earlier) {
    const nodes = listNodes(statement);
    const commands = nodes.filter((node) => node.type === "Command");
    const names = commands.flatMap(({ name }) => name?.value ?? []);
    const options = names[0] === "set" ? (commands[0]?.args.map(textOf) ?? []) : [];
    if (options.some((option) => /^[-+][a-z]*e|^errexit$/.test(option))) return false;

    // A statement that ends the script handles its own failure.
    const isHandled = names.includes("exit") || nodes.some(({ type }) => type === "Function");
    if (!isHandled && names.some((name) => !["set", "export"].includes(name))) return true;
  }
  return false;
}

/** A builtin, a function and an assignment before a program have no command line of their own. */
function listCalls(script: SyntaxNode): readonly ShellCall[] {
  const nodes = listNodes(script);
  const functions = new Set(nodes.flatMap((node) => (node.type === "Function" ? node.name.value : [])));
  const startsProgram = (name: string): boolean => name === "exec" || !(isBuiltin(name) || functions.has(name));

  return nodes.flatMap((node) => {
    if (node.type !== "Command" || node.name === undefined || !startsProgram(node.name.value)) return [];

    const written = node.name.value === "exec" ? node.args : [node.name, ...node.args];
    const words = written.map((word) => (word.type === "Word" ? word.value : word.text));
    return [{ words, variables: written.flatMap(listVariables) }, ...listShellCalls(words)];
  });
}

function listNodes(node: SyntaxNode): readonly SyntaxNode[] {
  return [node, ...childrenOf(node).flatMap(listNodes)];
}

function listVariables(node: SyntaxNode): readonly string[] {
  if (node.type === "SimpleExpansion") return [node.text.slice(1)];
  if (node.type === "CommandExpansion" || node.type === "ProcessSubstitution") return [];

  const inner = childrenOf(node).flatMap(listVariables);
  if (node.type !== "ParameterExpansion") return inner;

  // `${#NAME}` and `${NAME:+text}` do not give the value.
  const isValue = node.prefix === undefined && !node.operation?.operator.endsWith("+");
  return isValue ? [node.parameter, ...inner] : inner;
}

function childrenOf(node: SyntaxNode): readonly SyntaxNode[] {
  const children: SyntaxNode[] = [];
  forEachChild(node, (child) => void children.push(child));
  return children;
}
