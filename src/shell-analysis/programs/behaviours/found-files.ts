import { printing } from "../../world/evaluation.ts";
import { constant, type ShellValue } from "../../world/value.ts";
import { reading, type World, withStatus } from "../../world/world.ts";
import { hasOption, innerCommandAt } from "../arguments.ts";
import { type Behaviour, type Call, changes, outputOf } from "../call.ts";

const NO_MATCH = { reason: "find exits 0 without a match too", hint: "add | grep -q . to want a match" };

const find: Behaviour = (call) => {
  const { args, words, world, scope } = call;
  if (args.some((arg) => /^-(delete|fprintf?|fls)$/.test(arg))) return changes(call);
  const start = args.findIndex((arg) => /^-(exec|execdir|ok|okdir)$/.test(arg));
  if (start >= 0) {
    const length = args.slice(start + 1).findIndex((arg) => arg === ";" || arg === "+");
    const command = words.slice(start + 1, length < 0 ? undefined : start + 1 + length);
    if (changesNode(call, command)) return changes(call);
  }
  return [printing(reading(withStatus(world, 0, NO_MATCH), call.line), outputOf({ ...call, scope }))];
};

function changesNode({ world, scope }: Call, command: readonly ShellValue[]): boolean {
  const ends = scope.evaluator.subshell(world, scope, (at) => scope.evaluator.command(command, at, scope));
  return ends.some((end) => end.changes.length > world.changes.length || end.ranUnknown);
}

/** Models xargs as one run of its command with the whole input as an operand. */
const xargs: Behaviour = (call) => {
  const { world, scope } = call;
  const command = call.words.slice(innerCommandAt(call, 0));
  const input: ShellValue = scope.input ?? constant("");
  const operand = { ...input, text: input.text?.trim(), splits: false };
  const inside = { ...scope, input: undefined };
  const words = [...(command.length > 0 ? command : [constant("echo")]), operand];
  const after: World[] = scope.evaluator.subshell(world, inside, (at) => scope.evaluator.command(words, at, inside));
  return input.source === "constant" && !hasOption(call, "-a") ? after : after.map((at) => reading(at, call.line));
};

export const FOUND_FILES: Readonly<Record<string, Behaviour>> = { find, xargs };
