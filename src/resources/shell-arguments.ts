import { forEachChild, type SyntaxNode } from "unbash";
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
