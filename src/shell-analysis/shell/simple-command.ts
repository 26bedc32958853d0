import type { Assignment, Command, Redirection } from "unbash";
import { expandWhole, expandWords } from "../expansion/words.ts";
import { onward, type ShellScope } from "../world/evaluation.ts";
import { NOTHING, type ShellValue } from "../world/value.ts";
import type { World } from "../world/world.ts";
import { divertsOutput, redirect } from "./redirections.ts";

/** Evaluates a simple command such as `NAME=value command words >file`. */
export function simpleCommand(node: Command, world: World, scope: ShellScope): World[] {
  if (scope.dialect === "sh" && node.redirects.some(isBothOutputs)) return ampersand(node, world, scope);
  return commandWith(node, node.redirects, world, scope);
}

function commandWith(node: Command, redirects: readonly Redirection[], world: World, scope: ShellScope): World[] {
  const after = redirect(redirects, world, scope).flatMap((one) => {
    if (!one.opened || one.world.ending) return [one.world];
    const inside = { ...scope, input: one.input };
    return assign(node, { ...one.world, substitution: undefined }, inside).flatMap((at) => {
      if (at.ending) return [at];
      return node.name === undefined ? [{ ...at, status: at.substitution ?? 0 }] : called(node, world, at, inside);
    });
  });
  return divertsOutput(redirects) ? after.map((one) => ({ ...one, output: world.output })) : after;
}

const assignments = (node: Command): Assignment[] => node.prefix.filter((part) => part.type === "Assignment");

function assign(node: Command, world: World, scope: ShellScope): World[] {
  let worlds = [world];
  for (const { name, value } of assignments(node))
    worlds = onward(worlds, scope, (at) =>
      assignedValue(value, at, scope).map(({ world: after, value: text }) => ({
        ...after,
        variables: new Map(after.variables).set(name, text),
      })),
    );
  return worlds;
}

function assignedValue(
  value: Assignment["value"] | undefined,
  world: World,
  scope: ShellScope,
): { world: World; value: ShellValue }[] {
  if (value === undefined) return [{ world, value: NOTHING }];
  if (value.type === "Word") return expandWhole(value, world, scope);
  return [{ world, value: { text: undefined, source: "constant", filled: value.elements.length > 0 } }];
}

/** Expands and runs a command's words. Assignments before the command apply only to that command. */
function called(node: Command, before: World, world: World, scope: ShellScope): World[] {
  if (node.name === undefined) return [world];
  const set = assignments(node).map(({ name }) => name);
  return expandWords([node.name, ...node.args], world, scope).flatMap(({ world: at, value: words }) => {
    if (at.ending) return [at];
    if (words.length === 0) return [{ ...at, status: at.substitution ?? 0 }];
    const after = scope.evaluator.command(words, at, scope);
    return set.length === 0
      ? after
      : after.map((one) => ({ ...one, variables: restored(one.variables, before.variables, set) }));
  });
}

function restored(after: World["variables"], before: World["variables"], names: readonly string[]): World["variables"] {
  const variables = new Map(after);
  for (const name of names) {
    const old = before.get(name);
    if (old === undefined) variables.delete(name);
    else variables.set(name, old);
  }
  return variables;
}

const isBothOutputs = (one: Redirection): boolean => one.type === "Redirect" && one.operator.startsWith("&>");

/**
 * Models `x &>file` in dash, which reads it as `x &` followed by `>file`: the command runs in the background and the
 * status is 0.
 */
function ampersand(node: Command, world: World, scope: ShellScope): World[] {
  const others = node.redirects.filter((one) => !isBothOutputs(one));
  const advice = { reason: "sh reads &> as & and >, so the command runs in the background", hint: "write >FILE 2>&1" };
  const inside = (at: World) => commandWith(node, others, at, scope);
  return scope.evaluator.subshell(world, scope, inside).flatMap((at) => {
    const here = { ...at, ending: undefined, status: 0, advice, output: world.output };
    const opened = node.redirects.filter(isBothOutputs).map((one) => ({ ...one, operator: ">" }) as Redirection);
    return redirect(opened, here, scope).map((one) => one.world);
  });
}
