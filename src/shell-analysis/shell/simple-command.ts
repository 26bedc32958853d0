import type { Assignment, Command, Redirection } from "unbash";
import { expandWithoutSplitting, expandWords } from "../expansion/words.ts";
import { continueExecutions, type ShellScope } from "../world/evaluation.ts";
import { EMPTY_VALUE, type ShellValue } from "../world/value.ts";
import type { ShellExecution } from "../world/world.ts";
import { applyRedirections, divertsOutput } from "./redirections.ts";

/** Evaluates a simple command such as `NAME=value command words >file`. */
export function simpleCommand(node: Command, world: ShellExecution, scope: ShellScope): ShellExecution[] {
  if (scope.dialect === "sh" && node.redirects.some(isBothOutputs)) return ampersand(node, world, scope);
  return commandWith(node, node.redirects, world, scope);
}

function commandWith(
  node: Command,
  redirects: readonly Redirection[],
  world: ShellExecution,
  scope: ShellScope,
): ShellExecution[] {
  const after = applyRedirections(redirects, world, scope).flatMap((result) => {
    if (!result.opened || result.world.ending) return [result.world];
    const inside = { ...scope, input: result.input };
    return assign(node, { ...result.world, substitution: undefined }, inside).flatMap((at) => {
      if (at.ending) return [at];
      return node.name === undefined ? [{ ...at, status: at.substitution ?? 0 }] : called(node, world, at, inside);
    });
  });
  return divertsOutput(redirects) ? after.map((execution) => ({ ...execution, output: world.output })) : after;
}

const assignments = (node: Command): Assignment[] => node.prefix.filter((part) => part.type === "Assignment");

function assign(node: Command, world: ShellExecution, scope: ShellScope): ShellExecution[] {
  let worlds = [world];
  for (const { name, value } of assignments(node))
    worlds = continueExecutions(worlds, scope, (at) =>
      assignedValue(value, at, scope).map(({ world: after, value: text }) => ({
        ...after,
        variables: new Map(after.variables).set(name, text),
      })),
    );
  return worlds;
}

function assignedValue(
  value: Assignment["value"] | undefined,
  world: ShellExecution,
  scope: ShellScope,
): { world: ShellExecution; value: ShellValue }[] {
  if (value === undefined) return [{ world, value: EMPTY_VALUE }];
  if (value.type === "Word") return expandWithoutSplitting(value, world, scope);
  return [{ world, value: { text: undefined, source: "constant", filled: value.elements.length > 0 } }];
}

/** Expands and runs a command's words. Assignments before the command apply only to that command. */
function called(node: Command, before: ShellExecution, world: ShellExecution, scope: ShellScope): ShellExecution[] {
  if (node.name === undefined) return [world];

  const set = assignments(node).map(({ name }) => name);
  return expandWords([node.name, ...node.args], world, scope).flatMap(({ world: at, value: words }) => {
    if (at.ending) return [at];
    if (words.length === 0) return [{ ...at, status: at.substitution ?? 0 }];
    const after = scope.evaluator.command(words, at, scope);
    return set.length === 0
      ? after
      : after.map((execution) => ({ ...execution, variables: restored(execution.variables, before.variables, set) }));
  });
}

function restored(
  after: ShellExecution["variables"],
  before: ShellExecution["variables"],
  names: readonly string[],
): ShellExecution["variables"] {
  const variables = new Map(after);
  for (const name of names) {
    const old = before.get(name);
    if (old === undefined) variables.delete(name);
    else variables.set(name, old);
  }
  return variables;
}

const isBothOutputs = (redirection: Redirection): boolean =>
  redirection.type === "Redirect" && redirection.operator.startsWith("&>");

/**
 * Models `x &>file` in dash, which reads it as `x &` followed by `>file`: the command runs in the background and the
 * status is 0.
 */
function ampersand(node: Command, world: ShellExecution, scope: ShellScope): ShellExecution[] {
  const others = node.redirects.filter((redirection) => !isBothOutputs(redirection));
  const advice = {
    reason: "sh parses `&>` as `&` and `>`, so the command runs in the background",
    hint: "use `>FILE 2>&1`",
  };

  const inside = (at: ShellExecution) => commandWith(node, others, at, scope);
  return scope.evaluator.subshell(world, scope, inside).flatMap((at) => {
    const here = { ...at, ending: undefined, status: 0, advice, output: world.output };
    const opened = node.redirects
      .filter(isBothOutputs)
      .map((redirection) => ({ ...redirection, operator: ">" }) as Redirection);
    return applyRedirections(opened, here, scope).map((result) => result.world);
  });
}
