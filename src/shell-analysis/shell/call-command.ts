import { evaluateProgram } from "../programs/run-program.ts";
import { checkWork, type ShellScope } from "../world/evaluation.ts";
import { type ShellValue, shellValueText } from "../world/value.ts";
import { markHanging, type ShellExecution, withStatus } from "../world/world.ts";
import { BUILTINS, isBashOnlyBuiltin } from "./builtins.ts";

/** The call depth beyond which a function or script is assumed to recurse endlessly. */
export const MAX_CALL_DEPTH = 12;

/** Matches the system directories whose programs are looked up in the behaviour tables by name. */
const PROGRAM_DIRECTORY = /^\/(usr|lib)\/(.*\/)?|^\/(.*\/)?s?bin\//;

/** Evaluates the function, builtin or program that a command's words name. */
export function callCommand(words: readonly ShellValue[], world: ShellExecution, around: ShellScope): ShellExecution[] {
  const scope = { ...around, callers: around.callers + 1 };
  checkWork(1, scope);
  const [first, ...operands] = words;
  if (first === undefined) return [{ ...world, status: world.substitution ?? 0 }];

  const name = first.origin === "$SHELL" ? "sh" : shellValueText(first).replace(PROGRAM_DIRECTORY, "");
  if (first.text !== undefined && /\s/.test(first.text.trim()))
    return [withStatus(world, 127, { reason: `there is no program named "${first.text}"`, hint: "remove the quotes" })];

  const body = world.functions.get(name);
  if (body !== undefined) return callFunction(body, operands, world, scope);
  if (scope.dialect === "sh" && isBashOnlyBuiltin(name))
    return [
      withStatus(world, 127, {
        reason: `sh does not support \`${name}\``,
        hint: name === "source" ? "use `. FILE`" : "run the step with bash",
      }),
    ];

  const builtin = first.text === undefined ? undefined : BUILTINS.get(name);
  return builtin ? builtin(operands, world, scope, name) : evaluateProgram(name, operands, world, scope);
}

function callFunction(
  body: NonNullable<ReturnType<ShellExecution["functions"]["get"]>>,
  positional: readonly ShellValue[],
  world: ShellExecution,
  scope: ShellScope,
): ShellExecution[] {
  if (world.depth > MAX_CALL_DEPTH) return [endlessRecursion(world)];
  const inside = { ...world, positional, depth: world.depth + 1, inFunction: true };
  return scope.evaluator.compound(body, inside, { ...scope, inLoop: false }).map((after) => ({
    ...after,
    positional: world.positional,
    depth: world.depth,
    inFunction: world.inFunction,
    ending: after.ending === "return" ? undefined : after.ending,
  }));
}

export const endlessRecursion = (world: ShellExecution): ShellExecution =>
  markHanging(world, "the function calls itself endlessly", "add a condition that ends the recursion");
