import { withOutput } from "../../world/evaluation.ts";
import { constantValue, type ShellValue } from "../../world/value.ts";
import { recordNodeRead, type ShellExecution, withStatus } from "../../world/world.ts";
import { hasOption, innerCommandAt } from "../arguments.ts";
import { evaluateAsChange, type ProgramBehaviour, type ProgramCall, programOutputOf } from "../call.ts";

const NO_MATCH = {
  reason: "`find` exits 0 even when nothing matches",
  hint: "append `| grep -q .` to require a match",
};

const find: ProgramBehaviour = (call) => {
  const { args, words, world, scope } = call;
  if (args.some((arg) => /^-(delete|fprintf?|fls)$/.test(arg))) return evaluateAsChange(call);
  const start = args.findIndex((arg) => /^-(exec|execdir|ok|okdir)$/.test(arg));
  if (start >= 0) {
    const length = args.slice(start + 1).findIndex((arg) => arg === ";" || arg === "+");
    const command = words.slice(start + 1, length < 0 ? undefined : start + 1 + length);
    if (changesNode(call, command)) return evaluateAsChange(call);
  }
  return [withOutput(recordNodeRead(withStatus(world, 0, NO_MATCH), call.line), programOutputOf({ ...call, scope }))];
};

function changesNode({ world, scope }: ProgramCall, command: readonly ShellValue[]): boolean {
  const ends = scope.evaluator.subshell(world, scope, (at) => scope.evaluator.command(command, at, scope));
  return ends.some((end) => end.changes.length > world.changes.length || end.ranUnknown);
}

/** Models xargs as one run of its command with the whole input as an operand. */
const xargs: ProgramBehaviour = (call) => {
  const { world, scope } = call;
  const command = call.words.slice(innerCommandAt(call, 0));
  const input: ShellValue = scope.input ?? constantValue("");
  const operand = { ...input, text: input.text?.trim(), splits: false };
  const inside = { ...scope, input: undefined };

  const words = [...(command.length > 0 ? command : [constantValue("echo")]), operand];
  const after: ShellExecution[] = scope.evaluator.subshell(world, inside, (at) =>
    scope.evaluator.command(words, at, inside),
  );
  return input.source === "constant" && !hasOption(call, "-a")
    ? after
    : after.map((at) => recordNodeRead(at, call.line));
};

export const FIND_AND_XARGS_BEHAVIOURS: Readonly<Record<string, ProgramBehaviour>> = { find, xargs };
