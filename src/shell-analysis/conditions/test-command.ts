import { ALWAYS_PRINTS_ADVICE } from "../programs/always-prints.ts";
import type { Advice } from "../world/advice.ts";
import type { NodeConditionKind, ShellScope } from "../world/evaluation.ts";
import { isNonEmptyValue, type ShellValue, shellValueText } from "../world/value.ts";
import { negateStatuses, recordNodeRead, type ShellExecution, withStatus } from "../world/world.ts";
import { branchOnTest, compareOperands } from "./compare.ts";
import { existsOnEveryNode } from "./everywhere.ts";

/** Evaluates a `test …` or `[ … ]` command. */
export function testCommand(
  operands: readonly ShellValue[],
  world: ShellExecution,
  scope: ShellScope,
  name: string,
): ShellExecution[] {
  if (name !== "[") return evaluateTestExpression(operands, world, scope);
  if (operands.at(-1)?.text !== "]")
    return [
      withStatus(world, 2, {
        reason: "`[` has no closing `]` as a separate argument",
        hint: "add a space before the closing `]`",
      }),
    ];
  return evaluateTestExpression(operands.slice(0, -1), world, scope);
}

export function evaluateTestExpression(
  operands: readonly ShellValue[],
  world: ShellExecution,
  scope: ShellScope,
): ShellExecution[] {
  const [first, second] = operands;
  if (first === undefined) return [withStatus(world, 1)];
  if (second === undefined) return emptiness("-n", { ...first, splits: false }, world, scope);

  const split = joint(operands);
  if (split !== undefined) return both(operands, split, world, scope);
  if (first.text === "(" && operands.at(-1)?.text === ")" && operands.length > 3)
    return evaluateTestExpression(operands.slice(1, -1), world, scope);
  if (first.text === "!" && !(operands.length === 3 && isComparison(second)))
    return negateStatuses(evaluateTestExpression(operands.slice(1), world, scope));
  if (operands.length === 2) return unary(shellValueText(first), second, world, scope);

  const third = operands[2];
  if (operands.length === 3 && third !== undefined)
    return compareOperands(first, shellValueText(second), third, world, scope);
  return [withStatus(world, 2, { reason: "`test` has too many arguments", hint: "quote the values" })];
}

const isComparison = (operator: ShellValue | undefined): boolean => /^(=|==|!=|-[a-z]{2})$/.test(operator?.text ?? "");

/** Returns the index of the `-o`, or failing that the `-a`, that joins two test expressions. */
function joint(operands: readonly ShellValue[]): number | undefined {
  if (operands.length < 3) return undefined;
  for (const operator of ["-o", "-a"]) {
    const at = operands.findLastIndex((operand, index) => index > 0 && operand.text === operator);
    if (at > 0 && !(operands.length === 3 && at === 2 && isComparison(operands[1]))) return at;
  }
  return undefined;
}

function both(operands: readonly ShellValue[], at: number, world: ShellExecution, scope: ShellScope): ShellExecution[] {
  const right = operands.slice(at + 1);
  if (right.length === 0)
    return [
      withStatus(world, 2, {
        reason: `\`${operands[at]?.text}\` has no right operand`,
        hint: "add the second condition, or remove the operator",
      }),
    ];

  const isOr = operands[at]?.text === "-o";
  return evaluateTestExpression(operands.slice(0, at), world, scope).flatMap((execution) =>
    (execution.status === 0) === isOr ? [execution] : evaluateTestExpression(right, execution, scope),
  );
}

const DIRECTORY: Advice = {
  reason: "a directory often exists before the change",
  hint: "test for a file in the directory, or test that file's content",
};

function unary(operator: string, operand: ShellValue, world: ShellExecution, scope: ShellScope): ShellExecution[] {
  if (operator === "-n" || operator === "-z") return emptiness(operator, operand, world, scope);
  if (/^(!?=|==|-[a-z]{2})$/.test(operator))
    return [
      withStatus(world, 2, {
        reason: "the shell drops an empty value that is not quoted",
        hint: "quote the values",
      }),
    ];

  if (!/^-[a-zA-Z]$/.test(operator))
    return [
      withStatus(world, 2, {
        reason: `\`test\` does not support the operator \`${operator}\``,
        hint: "use a form such as `[ A = B ]` or `[ -f FILE ]`",
      }),
    ];
  if (operator === "-t" || operand.text === "") return [withStatus(world, 1)];

  const path = shellValueText(operand);
  if (/^-[defrwxs]$/.test(operator) && (existsOnEveryNode(path) || path === "$HOME"))
    return [
      withStatus(world, 0, { reason: `${path} exists on every node`, hint: "test for a path that the change creates" }),
    ];

  const kind: NodeConditionKind = operand.temporary ? "environment" : operator === "-d" ? "weak" : "fact";
  return branchOnTest(
    `${operator} ${path}`,
    { kind, advice: operator === "-d" ? DIRECTORY : undefined },
    [operand],
    world,
    scope,
  );
}

const UNQUOTED: Advice = {
  reason: "the shell drops an empty value that is not quoted, so `[ -n … ]` is always true",
  hint: 'quote the value: [ -n "$(…)" ]',
};

function emptiness(
  operator: "-n" | "-z",
  operand: ShellValue,
  world: ShellExecution,
  scope: ShellScope,
): ShellExecution[] {
  const answer = (filled: boolean) => (filled === (operator === "-n") ? 0 : 1);
  const seen =
    operand.source === "fact" || operand.source === "weak" ? recordNodeRead(world, shellValueText(operand)) : world;
  if (operand.text !== undefined) return [withStatus(world, answer(operand.text !== ""))];
  if (operand.splits && operator === "-n" && !isNonEmptyValue(operand)) return [withStatus(seen, 0, UNQUOTED)];
  if (isNonEmptyValue(operand)) return [withStatus(seen, answer(true), ALWAYS_PRINTS_ADVICE)];
  const filled = branchOnTest(`-n ${shellValueText(operand)}`, { kind: operand.source }, [operand], world, scope);
  return operator === "-n" ? filled : negateStatuses(filled);
}
