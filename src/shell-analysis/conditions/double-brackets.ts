import type { TestExpression, Word } from "unbash";
import { type Expanded, expandWhole } from "../expansion/words.ts";
import { branchOn, type ShellScope } from "../world/evaluation.ts";
import { constant, shown } from "../world/value.ts";
import { negated, reading, type World } from "../world/world.ts";
import { testExpression } from "./test-command.ts";

/** Evaluates bash's `[[ … ]]`, in which values are not split and `==` and `=~` take patterns. */
export function doubleBrackets(expression: TestExpression, world: World, scope: ShellScope): World[] {
  switch (expression.type) {
    case "TestGroup":
      return doubleBrackets(expression.expression, world, scope);
    case "TestNot": {
      const inner = doubleBrackets(expression.operand, world, scope);
      return expression.negations.length % 2 === 1 ? negated(inner) : inner;
    }
    case "TestLogical": {
      const goesOn = (at: World) => (at.status === 0) === (expression.operator === "&&");
      return expression.operands
        .slice(1)
        .reduce(
          (worlds, operand) => worlds.flatMap((at) => (goesOn(at) ? doubleBrackets(operand, at, scope) : [at])),
          expression.operands[0] ? doubleBrackets(expression.operands[0], world, scope) : [world],
        );
    }
    case "TestUnary":
      return whole(expression.operand, world, scope).flatMap(({ world: at, value }) =>
        testExpression([constant(expression.operator), value], at, scope),
      );
    case "TestBinary":
      return binary(expression, world, scope);
  }
}

const whole = (word: Word, world: World, scope: ShellScope): Expanded[] =>
  expandWhole(word, world, scope).map((one) => ({ ...one, value: { ...one.value, splits: false } }));

function binary(
  { left, operator, right }: Extract<TestExpression, { type: "TestBinary" }>,
  world: World,
  scope: ShellScope,
): World[] {
  const isPattern = operator === "=~" || (/[*?[]/.test(right.text) && !/["']/.test(right.text));
  return whole(left, world, scope).flatMap(({ world: at, value }) => {
    if (isPattern) {
      if (value.text !== undefined) return [{ ...at, status: 0 }];
      const text = `${shown(value)} ${operator} ${right.text}`;
      return branchOn(reading(at, text), scope, text, {
        kind: value.source,
        mayNotAnswer: value.mayNotAnswer === true,
      });
    }
    return whole(right, at, scope).flatMap((other) =>
      testExpression([value, constant(operator), other.value], other.world, scope),
    );
  });
}
