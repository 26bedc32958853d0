import { existsOnEveryNode, isAlwaysAvailableProgram } from "../conditions/everywhere.ts";
import { branchOn, branchOnNodeState, type ShellScope, withOutput, withOutputOnSuccess } from "../world/evaluation.ts";
import {
  constantValue,
  NODE_DEPENDENT_VALUE,
  NON_EMPTY_NODE_DEPENDENT_VALUE,
  type ShellExitStatus,
  type ShellValue,
  shellValueText,
  strongerSource,
} from "../world/value.ts";
import { recordNodeRead, type ShellExecution, withStatus } from "../world/world.ts";
import { evaluatePrint } from "./print.ts";

type Builtin = (
  operands: readonly ShellValue[],
  world: ShellExecution,
  scope: ShellScope,
  name: string,
) => ShellExecution[];

/** The models of the shell's builtin commands, by name. */
export const BUILTINS: ReadonlyMap<string, Builtin> = new Map<string, Builtin>([
  ["exit", (operands, world, scope) => leave(operands, world, scope, "exit")],
  ["return", returnFrom],
  ["break", (_, world, scope) => [{ ...world, status: 0, ending: scope.inLoop ? "break" : undefined }]],
  ["continue", (_, world, scope) => [{ ...world, status: 0, ending: scope.inLoop ? "continue" : undefined }]],
  ["set", setOptions],
  ["trap", (operands, world) => [trap(operands, world)]],
  ["eval", evaluate],
  ["shift", (_, world) => [{ ...world, status: 0, positional: world.positional.slice(1) }]],
  ["exec", execute],
  ["command", command],
  [".", source],
  ["source", source],
  ["wait", (operands, world) => [{ ...world, status: waited(operands, world) }]],
  ["cd", changeDirectory],
  ["read", read],
  [
    "unset",
    (operands, world) => [{ ...world, status: 0, variables: without(world.variables, operands.map(shellValueText)) }],
  ],
  ["echo", evaluatePrint],
  ["printf", evaluatePrint],
  ...["export", "readonly", "local", "declare", "typeset"].map((name) => [name, declare] as const),
]);

export const isBuiltin = (name: string): boolean => BUILTINS.has(name) || /^(test|\[|:|true|false)$/.test(name);

/** Matches bash builtins that sh lacks and treats as missing programs. */
const BASH_ONLY =
  /^(source|declare|typeset|shopt|let|pushd|popd|dirs|mapfile|readarray|enable|disown|compgen|complete|caller|logout)$/;

export const isBashOnlyBuiltin = (name: string): boolean => BASH_ONLY.test(name);

function leave(
  [status]: readonly ShellValue[],
  world: ShellExecution,
  scope: ShellScope,
  ending: "exit" | "return",
): ShellExecution[] {
  if (status === undefined) return [{ ...world, ending, status: world.statusAtExit ?? world.status }];
  if (status.text !== undefined) {
    const number = /^\d+$/.test(status.text) ? Number(status.text) % 256 : 2;
    return [{ ...world, ending, status: number }];
  }
  if (status.nonzero) return [{ ...world, ending, status: "failed" }];

  return branchOn(world, scope, `exit ${shellValueText(status)}`, { kind: status.source }).map((at) => ({
    ...at,
    ending,
  }));
}

/** Models `return`. Outside a function, dash exits the script, while bash reports an error and continues. */
function returnFrom(operands: readonly ShellValue[], world: ShellExecution, scope: ShellScope): ShellExecution[] {
  if (world.inFunction) return leave(operands, world, scope, "return");
  return scope.dialect === "sh" ? leave(operands, world, scope, "exit") : [withStatus(world, 2)];
}

function setOptions(operands: readonly ShellValue[], world: ShellExecution, scope: ShellScope): ShellExecution[] {
  let after: ShellExecution = { ...world, status: 0 };
  const words = operands.map(shellValueText);
  for (let at = 0; at < words.length; at += 1) {
    const word = words[at] ?? "";
    if (!/^[-+][a-zA-Z]+$/.test(word)) {
      const positional = operands.slice(word === "--" ? at + 1 : at);
      return [{ ...after, positional }];
    }

    const on = word.startsWith("-");
    const long = word.includes("o") ? words[++at] : undefined;
    if (/e/.test(word.slice(1)) || long === "errexit") after = { ...after, errexit: on };
    if (long !== "pipefail") continue;
    if (scope.dialect === "sh") return [{ ...withStatus(after, 2, NO_PIPEFAIL), ending: "exit" }];
    after = { ...after, pipefail: on };
  }
  return [after];
}

const NO_PIPEFAIL = {
  reason: "sh does not support `pipefail`, and exits with an error",
  hint: "run the step with bash, or rely on the exit status of the pipeline's last command",
};

function trap(operands: readonly ShellValue[], world: ShellExecution): ShellExecution {
  const [action, ...signals] = operands.map(shellValueText);
  if (!signals.some((signal) => /^(EXIT|0)$/.test(signal))) return { ...world, status: 0 };
  return { ...world, status: 0, exitTrap: action === "-" ? undefined : action };
}

function evaluate(operands: readonly ShellValue[], world: ShellExecution, scope: ShellScope): ShellExecution[] {
  const text = operands.map(shellValueText).join(" ");
  if (operands.every((operand) => operand.text !== undefined)) return scope.evaluator.text(text, world, scope);
  return branchOn({ ...world, ranUnknown: true }, scope, `eval ${text}`, { kind: "unknown", advice: NOT_KNOWN });
}

const NOT_KNOWN = {
  reason: "the text that `eval` runs is known only at run time",
  hint: "put the commands directly in the step",
};

function execute(operands: readonly ShellValue[], world: ShellExecution, scope: ShellScope): ShellExecution[] {
  if (operands.length === 0) return [{ ...world, status: 0 }];
  return scope.evaluator.command(operands, world, scope).map((at) => ({ ...at, ending: at.ending ?? "exit" }));
}

function command(operands: readonly ShellValue[], world: ShellExecution, scope: ShellScope): ShellExecution[] {
  const [option, program] = operands.map(shellValueText);
  if (option !== "-v" && option !== "-V")
    return scope.evaluator.command(option === "-p" ? operands.slice(1) : operands, world, scope);
  if (isAlwaysAvailableProgram(program ?? ""))
    return [withOutput({ ...world, status: 0 }, NON_EMPTY_NODE_DEPENDENT_VALUE)];
  return withOutputOnSuccess(
    branchOnNodeState(world, scope, `command -v ${program}`, { kind: "fact" }),
    NON_EMPTY_NODE_DEPENDENT_VALUE,
  );
}

function source([file]: readonly ShellValue[], world: ShellExecution, scope: ShellScope): ShellExecution[] {
  const name = file === undefined ? "a file" : shellValueText(file);
  return branchOnNodeState(world, scope, `open ${name}`, { kind: "fact" }).map((at) => {
    if (at.status === 0) return { ...at, sourced: true };
    return { ...at, ending: scope.dialect === "sh" ? "exit" : undefined };
  });
}

function waited(operands: readonly ShellValue[], world: ShellExecution): ShellExitStatus {
  const job = operands.at(-1);
  return job === undefined ? 0 : (job.job ?? world.lastJob ?? 0);
}

function changeDirectory(
  [directory]: readonly ShellValue[],
  world: ShellExecution,
  scope: ShellScope,
): ShellExecution[] {
  if (directory === undefined || existsOnEveryNode(shellValueText(directory)) || directory.origin === "$HOME")
    return [{ ...world, status: 0 }];
  const advice = {
    reason: "a directory often exists before the change",
    hint: "test for a file in the directory, or test that file's content",
  };
  return branchOnNodeState(world, scope, `test -d ${shellValueText(directory)}`, { kind: "weak", advice });
}

function read(operands: readonly ShellValue[], world: ShellExecution, scope: ShellScope): ShellExecution[] {
  const names = operands.map(shellValueText).filter((name) => /^[A-Za-z_]\w*$/.test(name));
  const set = (value: ShellValue) => new Map([...world.variables, ...names.map((name) => [name, value] as const)]);
  const { input } = scope;
  if (input === undefined || input.text === "") return [{ ...world, status: 1, variables: set(constantValue("")) }];

  const line: ShellValue = {
    text: undefined,
    source: strongerSource("count", input.source),
    origin: "a line that was read",
  };
  return branchOn({ ...world, variables: set(line) }, scope, "read a line", { kind: "count" });
}

/** Models `export`, `local` and similar builtins, which exit 0 even if a command substitution in the value fails. */
function declare(operands: readonly ShellValue[], world: ShellExecution): ShellExecution[] {
  const variables = new Map(world.variables);
  let after = world;
  for (const operand of operands) {
    const [, name, rest] = /^(\w+)=(.*)$/s.exec(shellValueText(operand)) ?? [];
    // In `export $(cat FILE)`, the variable names come from the node, as if a file had been sourced.
    if (operand.text === undefined && name === undefined) after = { ...after, sourced: true };
    if (name === undefined) continue;
    variables.set(
      name,
      operand.text === undefined ? { ...NODE_DEPENDENT_VALUE, origin: rest } : constantValue(rest ?? ""),
    );
    if (operand.text === undefined && operand.source === "fact") after = recordNodeRead(after, shellValueText(operand));
  }
  return [{ ...after, status: 0, variables }];
}

function without(variables: ShellExecution["variables"], names: readonly string[]): ShellExecution["variables"] {
  return new Map([...variables].filter(([name]) => !names.includes(name)));
}
