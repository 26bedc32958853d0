import type { TestExpression, Word } from "unbash";
import { type ExpansionResult, expandWithoutSplitting } from "../expansion/words.ts";
import { branchOn, type ShellScope } from "../world/evaluation.ts";
import { constantValue, shellValueText } from "../world/value.ts";
import { negateStatuses, recordNodeRead, type ShellExecution } from "../world/world.ts";
import { evaluateTestExpression } from "./test-command.ts";

/** Evaluates bash's `[[ … ]]`, in which values are not split and `==` and `=~` take patterns. */
export function evaluateDoubleBrackets(
  expression: TestExpression,
  world: ShellExecution,
  scope: ShellScope,
): ShellExecution[] {
  switch (expression.type) {
    case "TestGroup":
      return evaluateDoubleBrackets(expression.expression, world, scope);
    case "TestNot": {
      const inner = evaluateDoubleBrackets(expression.operand, world, scope);
      return expression.negations.length % 2 === 1 ? negateStatuses(inner) : inner;
    }
    case "TestLogical": {
      const goesOn = (at: ShellExecution) => (at.status === 0) === (expression.operator === "&&");
      return expression.operands
        .slice(1)
        .reduce(
          (worlds, operand) => worlds.flatMap((at) => (goesOn(at) ? evaluateDoubleBrackets(operand, at, scope) : [at])),
          expression.operands[0] ? evaluateDoubleBrackets(expression.operands[0], world, scope) : [world],
        );
    }
    case "TestUnary":
      return whole(expression.operand, world, scope).flatMap(({ world: at, value }) =>
        evaluateTestExpression([constantValue(expression.operator), value], at, scope),
      );
    case "TestBinary":
      return binary(expression, world, scope);
  }
}

const whole = (word: Word, world: ShellExecution, scope: ShellScope): ExpansionResult[] =>
  expandWithoutSplitting(word, world, scope).map((result) => ({
    ...result,
    value: { ...result.value, splits: false },
  }));

function binary(
  { left, operator, right }: Extract<TestExpression, { type: "TestBinary" }>,
  world: ShellExecution,
  scope: ShellScope,
): ShellExecution[] {
  const isPattern = operator === "=~" || (/[*?[]/.test(right.text) && !/["']/.test(right.text));
  return whole(left, world, scope).flatMap(({ world: at, value }) => {
    if (isPattern) {
      if (value.text !== undefined) return [{ ...at, status: 0 }];
      const text = `${shellValueText(value)} ${operator} ${right.text}`;
      return branchOn(recordNodeRead(at, text), scope, text, {
        kind: value.source,
        mayNotAnswer: value.mayNotAnswer === true,
      });
    }
    return whole(right, at, scope).flatMap((other) =>
      evaluateTestExpression([value, constantValue(operator), other.value], other.world, scope),
    );
  });
}
