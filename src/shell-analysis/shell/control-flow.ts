import type { AndOr, Case, CommandNode, CompoundList, If, ParsedScript, PipelineNode, Statement, While } from "unbash";
import { namePattern } from "../../kit/name-pattern.ts";
import { evaluateDoubleBrackets } from "../conditions/double-brackets.ts";
import { arithmeticValue } from "../expansion/arithmetic.ts";
import { variableValue } from "../expansion/variables.ts";
import { expandWithoutSplitting } from "../expansion/words.ts";
import { branchOn, continueExecutions, type ShellScope } from "../world/evaluation.ts";
import { type ShellValue, shellValueText } from "../world/value.ts";
import { markHanging, type ShellExecution, withStatus } from "../world/world.ts";
import { forLoop, whileLoop } from "./loops.ts";
import { evaluatePipeline } from "./pipeline.ts";
import { evaluateWithRedirections } from "./redirections.ts";
import { simpleCommand } from "./simple-command.ts";

type Node = PipelineNode | AndOr | CompoundList;

/** Evaluates a list of commands in sequence. */
export function runList(list: CompoundList | ParsedScript, world: ShellExecution, scope: ShellScope): ShellExecution[] {
  let worlds = [world];
  for (const statement of list.commands)
    worlds = continueExecutions(worlds, scope, (at) => runStatement(statement, at, scope));
  return worlds;
}

const BACKGROUND = {
  reason: "the command runs in the background, so its exit status is lost",
  hint: "remove the `&`, or end the step with `wait $!`",
};

function runStatement(statement: Statement, world: ShellExecution, scope: ShellScope): ShellExecution[] {
  if (!statement.background) return runNode(statement.command, world, scope);
  const inside = { ...scope, condition: false };
  return scope.evaluator
    .subshell(world, scope, (at) => runNode(statement.command, at, inside))
    .map((at) => ({ ...at, status: 0, lastJob: at.status, ending: undefined, advice: BACKGROUND }));
}

export function runNode(node: Node, world: ShellExecution, scope: ShellScope): ShellExecution[] {
  switch (node.type) {
    case "AndOr":
      return andOr(node, world, scope);
    case "Pipeline":
      return stopOnError(
        evaluatePipeline(node, world, scope, runNode),
        scope,
        node.prefixes.some((prefix) => prefix.type === "Negation"),
      );
    case "CompoundList":
      return runList(node, world, scope);
    case "If":
      return runIf(node, world, scope);
    case "While":
      return whileLoop(node, world, scope);
    case "For":
      return forLoop(node, world, scope);
    case "Case":
      return runCase(node, world, scope);
    case "BraceGroup":
      return runList(node.body, world, scope);
    case "Redirected":
      return evaluateWithRedirections(node.redirects, world, scope, (at, inside) => runNode(node.command, at, inside));
    case "Function":
      return [{ ...world, status: 0, functions: new Map(world.functions).set(node.name.value, node.body) }];
    default:
      return stopOnError(runCommand(node, world, scope), scope, false);
  }
}

/** Evaluates the kinds of command after which `set -e` may exit the shell. */
function runCommand(
  node: Exclude<CommandNode, If | While | Case | { type: "For" | "BraceGroup" | "Redirected" | "Function" }>,
  world: ShellExecution,
  scope: ShellScope,
): ShellExecution[] {
  switch (node.type) {
    case "Command":
      return simpleCommand(node, world, scope);
    case "Subshell":
      return scope.evaluator.subshell(world, scope, (at) => runList(node.body, at, scope));
    case "TestCommand":
      if (scope.dialect === "sh") return [missing(world, "[[ ]]", "use `[ … ]`")];
      return evaluateDoubleBrackets(node.expression, world, scope);
    case "ArithmeticCommand": {
      if (scope.dialect === "sh") return [missing(world, "(( ))", "use `[ A -gt B ]`")];
      const value = arithmeticValue(node.expression, (name) => variableValue(world, name, true));
      if (value.text !== undefined) return [withStatus(world, value.text === "0" ? 1 : 0)];
      return branchOn(world, scope, node.body, { kind: value.source });
    }
    case "ArithmeticFor":
      return runList(node.body, world, { ...scope, inLoop: true }).map(leaveLoop);
    case "Select":
      return [
        markHanging(
          world,
          "`select` prompts for input, but steps are not interactive",
          "put the choice directly in the step",
        ),
      ];
    case "Coproc":
      return [withStatus(world, 0, BACKGROUND)];
  }
}

const missing = (world: ShellExecution, what: string, hint: string): ShellExecution =>
  withStatus(world, 127, {
    reason: `sh does not support \`${what}\`, and tries to run it as a program`,
    hint: `${hint}, or run the step with bash`,
  });

/** Clears a pending `break` or `continue` after a loop's body. */
const leaveLoop = (world: ShellExecution): ShellExecution =>
  world.ending === "break" || world.ending === "continue" ? { ...world, ending: undefined } : world;

/** Applies `set -e`, which has no effect inside conditions or after `!`. */
function stopOnError(worlds: readonly ShellExecution[], scope: ShellScope, negation: boolean): ShellExecution[] {
  if (scope.condition || negation) return [...worlds];
  return worlds.map((at) => (at.errexit && at.status !== 0 && !at.ending ? { ...at, ending: "exit" } : at));
}

function andOr(node: AndOr, world: ShellExecution, scope: ShellScope): ShellExecution[] {
  let worlds = [world];
  for (const [at, command] of node.commands.entries()) {
    const operator = node.operators[at - 1];
    const last = at === node.commands.length - 1;
    const inside = { ...scope, condition: scope.condition || !last };
    worlds = continueExecutions(worlds, scope, (execution) => {
      const skipped = operator !== undefined && (operator === "&&") !== (execution.status === 0);
      return skipped ? [execution] : runNode(command, execution, inside);
    });
  }
  return worlds;
}

function runIf(node: If, world: ShellExecution, scope: ShellScope): ShellExecution[] {
  const branch = (clauses: readonly Pick<If, "clause" | "then">[], at: ShellExecution): ShellExecution[] => {
    const [first, ...rest] = clauses;
    if (first === undefined) return node.else ? runList(node.else, at, scope) : [{ ...at, status: 0 }];
    return continueExecutions(runList(first.clause, at, { ...scope, condition: true }), scope, (decided) =>
      decided.status === 0 ? runList(first.then, decided, scope) : branch(rest, decided),
    );
  };
  return branch([node, ...node.elif], world);
}

function runCase(node: Case, world: ShellExecution, scope: ShellScope): ShellExecution[] {
  const start = expandWithoutSplitting(node.word, { ...world, substitution: undefined }, scope);
  return start.flatMap(({ world: at, value }) => {
    if (at.ending) return [at];

    // Inside a branch, dash keeps the earlier `$?`, while bash uses the status of a substitution in the `case` word.
    const status = scope.dialect === "sh" ? world.status : (at.substitution ?? world.status);
    const done: ShellExecution[] = [];
    let open = [at];
    for (const item of node.items) {
      const patterns = item.pattern.map((pattern) => pattern.text.replace(/["']/g, ""));
      const asked = open.flatMap((execution) => matchPattern(patterns, value, execution, scope));
      open = asked.filter((execution) => execution.status !== 0);
      const chosen = asked.filter((execution) => execution.status === 0);
      done.push(
        ...continueExecutions(chosen, scope, (execution) =>
          item.body.commands.length === 0 ? [execution] : runList(item.body, { ...execution, status }, scope),
        ),
      );
    }
    return [...done, ...open.map((execution) => ({ ...execution, status: 0 }))];
  });
}

function matchPattern(
  patterns: readonly string[],
  value: ShellValue,
  world: ShellExecution,
  scope: ShellScope,
): ShellExecution[] {
  if (patterns.includes("*")) return [{ ...world, status: 0 }];
  const { text } = value;
  if (text !== undefined) return [{ ...world, status: patterns.some((pattern) => namePattern(pattern)(text)) ? 0 : 1 }];
  const question = { kind: value.source, mayNotAnswer: value.mayNotAnswer === true };
  return branchOn(world, scope, `case ${shellValueText(value)} in ${patterns.join("|")}`, question);
}
