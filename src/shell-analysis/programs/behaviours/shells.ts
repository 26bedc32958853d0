import { branchOn, type ShellScope, withOutputAlways } from "../../world/evaluation.ts";
import { constantValue, NODE_DEPENDENT_VALUE, type ShellValue, shellValueText } from "../../world/value.ts";
import type { ShellExecution } from "../../world/world.ts";
import { hasOption } from "../arguments.ts";
import { evaluateAsQuery, evaluateAsUnknown, type ProgramBehaviour } from "../call.ts";
import { markFailedOutputUsed } from "./filters.ts";

const NOT_READ = {
  reason: "rollcall does not analyze the script, and relies on its exit status to reflect the node's state",
  hint: "end the script with `exit 1` when the node is not in the expected state",
};
const NOT_KNOWN = {
  reason: "the text of the inner script is known only at run time",
  hint: "put the commands directly in the step",
};

/** Models a nested shell, as in `sh -c TEXT`, `sh FILE` or `… | sh`. */
export const nestedShellBehaviour: ProgramBehaviour = (call) => {
  const { name, words, args, operands, scope, world } = call;
  const dialect = /^(bash|zsh|ksh)$/.test(name) ? "bash" : "sh";
  const at = args.findIndex((arg) => /^-[a-z]*c$/.test(arg));
  if (at >= 0) {
    const before = args.slice(0, at + 1);
    const options = { errexit: before.some((arg) => /^-[a-z]*e/.test(arg)), pipefail: before.includes("pipefail") };
    const [text, , ...positional] = words
      .slice(at + 1)
      .filter((word, index) => index > 0 || !word.text?.startsWith("-"));
    return evaluateNestedScript(text, { ...world, ...options, positional }, { ...scope, dialect }).map((after) =>
      restoring(after, world),
    );
  }

  if (hasOption(call, "-n")) return evaluateAsQuery(call);
  if (operands.some((operand) => operand !== "-") && !hasOption(call, "-s")) return evaluateAsUnknown(call, NOT_READ);
  if (scope.input === undefined) return [{ ...world, status: 0 }];

  return evaluateNestedScript(scope.input, markFailedOutputUsed(world, scope.input), {
    ...scope,
    dialect,
    input: undefined,
  });
};

const restoring = (after: ShellExecution, before: ShellExecution): ShellExecution => ({
  ...after,
  errexit: before.errexit,
  pipefail: before.pipefail,
  positional: before.positional,
});

/** Evaluates a script in a separate shell. */
export function evaluateNestedScript(
  text: ShellValue | undefined,
  world: ShellExecution,
  scope: ShellScope,
): ShellExecution[] {
  if (text?.text === undefined) return unknownText(text, world, scope);
  const inside: ShellScope = { ...scope, condition: false, inLoop: false };
  const { text: script } = text;
  return scope.evaluator.subshell(world, inside, (at) =>
    scope.evaluator.text(script, { ...at, functions: new Map(), status: 0, inFunction: false }, inside),
  );
}

function unknownText(text: ShellValue | undefined, world: ShellExecution, scope: ShellScope): ShellExecution[] {
  const name = `a script: ${text === undefined ? "" : shellValueText(text)}`;
  const changed = scope.field === "apply" ? { ...world, changes: [...world.changes, name] } : world;
  return withOutputAlways(
    branchOn({ ...changed, ranUnknown: true }, scope, name, { kind: "unknown", advice: NOT_KNOWN }),
    NODE_DEPENDENT_VALUE,
  );
}

/** Models programs that pass their `-c` argument to a shell, such as `su` and `flock`. */
export const commandOptionBehaviour: ProgramBehaviour = (call) => {
  const at = call.args.findIndex((arg) => arg === "-c" || arg.startsWith("--command"));
  const inline = call.words[at]?.text?.split("=").slice(1).join("=");
  const text = inline ? constantValue(inline) : call.words[at + 1];
  return evaluateNestedScript(text, call.world, { ...call.scope, dialect: "sh" });
};
