import type { Advice } from "../world/advice.ts";
import { branchOn, branchOnNodeState, type NodeConditionKind, type ShellScope } from "../world/evaluation.ts";
import { type ShellValue, shellValueText, strongerSource } from "../world/value.ts";
import { negateStatuses, recordNodeRead, type ShellExecution, withStatus } from "../world/world.ts";

const NUMBERS: Readonly<Record<string, (left: number, right: number) => boolean>> = {
  "-eq": (left, right) => left === right,
  "-ne": (left, right) => left !== right,
  "-lt": (left, right) => left < right,
  "-le": (left, right) => left <= right,
  "-gt": (left, right) => left > right,
  "-ge": (left, right) => left >= right,
};
const TEXTS: Readonly<Record<string, (left: string, right: string) => boolean>> = {
  "=": (left, right) => left === right,
  "==": (left, right) => left === right,
  "!=": (left, right) => left !== right,
  "<": (left, right) => left < right,
  ">": (left, right) => left > right,
};

/** Evaluates the comparison `[ left operator right ]`. */
export function compareOperands(
  left: ShellValue,
  operator: string,
  right: ShellValue,
  world: ShellExecution,
  scope: ShellScope,
): ShellExecution[] {
  const fault = compareFault(left, operator, right, scope);
  if (fault !== undefined) return [withStatus(world, 2, fault)];

  const constant = constantAnswer(left, operator, right);
  if (constant !== undefined) {
    const { source } = left.text === undefined ? left : right;
    const seen = source === "fact" ? recordNodeRead(world, shellValueText(left)) : world;
    const advice = {
      reason: `[ ${written(left)} ${operator} ${written(right)} ] has the same result on every node`,
      hint: "compare with a value that the change sets",
    };
    return [withStatus(seen, constant ? 0 : 1, advice)];
  }

  const not = operator === "!=" || operator === "-ne";
  const asked = not ? (operator === "!=" ? "=" : "-eq") : operator;

  const ofFiles = /^-(nt|ot|ef)$/.test(operator);
  const kind = ofFiles ? "fact" : strongerSource(unknownSource(left), unknownSource(right));
  const worlds = branchOnTest(
    `${shellValueText(left)} ${asked} ${shellValueText(right)}`,
    { kind },
    [left, right],
    world,
    scope,
  );
  return not ? negateStatuses(worlds) : worlds;
}

const written = (value: ShellValue): string => shellValueText(value) || '""';
const unknownSource = (value: ShellValue) => (value.text === undefined ? value.source : "constant");

function compareFault(left: ShellValue, operator: string, right: ShellValue, scope: ShellScope): Advice | undefined {
  if (operator === "==" && scope.dialect === "sh")
    return { reason: "sh does not support `==` in `[ ]`", hint: "use `=` instead of `==`" };

  const isNumeric = NUMBERS[operator] !== undefined;
  if (!isNumeric && TEXTS[operator] === undefined && !/^-(nt|ot|ef)$/.test(operator))
    return {
      reason: `\`test\` does not support the operator \`${operator}\``,
      hint: "compare with `=`, `!=` or `-eq`",
    };

  const word = isNumeric && [left, right].find(({ text }) => text !== undefined && !/^\s*[-+]?\d+\s*$/.test(text));
  if (word)
    return {
      reason: `\`${operator}\` compares integers, but "${shellValueText(word)}" is not an integer`,
      hint: "compare strings with `=`",
    };
  return undefined;
}

/** Returns the result of a comparison that is the same on every node, or undefined if it depends on the node. */
function constantAnswer(left: ShellValue, operator: string, right: ShellValue): boolean | undefined {
  const numeric = NUMBERS[operator];
  const textual = TEXTS[operator];
  if (left.text !== undefined && right.text !== undefined)
    return numeric ? numeric(Number(left.text), Number(right.text)) : textual?.(left.text, right.text);

  const equal = /^(=|==|-eq|-le|-ge)$/.test(operator);
  if (left.origin !== undefined && left.origin === right.origin) return equal;
  if (/^!?==?$/.test(operator) && [left.text, right.text].includes("") && (left.filled || right.filled)) return !equal;
  if (left.nonzero && right.text === "1" && operator === "-ge") return true;
  if (left.nonzero && right.text === "0") return /^(-ne|!=|-gt|-ge)$/.test(operator);
  if (right.text === "0" && operator === "-ge") return true;
  if (isPathAndWord(left, right) || isPathAndWord(right, left)) return operator === "!=";
  return undefined;
}

const isPathAndWord = (one: ShellValue, other: ShellValue): boolean =>
  one.path === true && one.text === undefined && other.text !== undefined && !other.text.startsWith("/");

/**
 * Branches on a `test` condition. A condition that depends only on the step's own values does not count as reading the
 * node.
 */
export function branchOnTest(
  text: string,
  question: { readonly kind: NodeConditionKind; readonly advice?: Advice | undefined },
  operands: readonly ShellValue[],
  world: ShellExecution,
  scope: ShellScope,
): ShellExecution[] {
  const mayNotAnswer = operands.some((operand) => operand.mayNotAnswer);
  const own = question.kind === "environment" || question.kind === "count" || question.kind === "constant";
  return (own ? branchOn : branchOnNodeState)(world, scope, `test ${text}`, { ...question, mayNotAnswer });
}
