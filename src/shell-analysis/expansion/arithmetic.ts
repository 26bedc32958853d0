import type { ArithmeticExpression } from "unbash";
import { constantValue, type ShellValue, strongerSource, type ValueSource } from "../world/value.ts";

/** A known number, or the source of a number that only a node can determine. */
type Amount = number | ValueSource;

const OPERATIONS: Readonly<Record<string, (left: number, right: number) => number | boolean>> = {
  "+=": (left, right) => left + right,
  "-=": (left, right) => left - right,
  "+": (left, right) => left + right,
  "-": (left, right) => left - right,
  "*": (left, right) => left * right,
  "/": (left, right) => (right === 0 ? 0 : Math.trunc(left / right)),
  "%": (left, right) => (right === 0 ? 0 : left % right),
  "<": (left, right) => left < right,
  ">": (left, right) => left > right,
  "<=": (left, right) => left <= right,
  ">=": (left, right) => left >= right,
  "==": (left, right) => left === right,
  "!=": (left, right) => left !== right,
  "&&": (left, right) => left !== 0 && right !== 0,
  "||": (left, right) => left !== 0 || right !== 0,
};

/** Evaluates an arithmetic expansion, `$((…))`, resolving variables with `lookup`. */
export function arithmeticValue(
  expression: ArithmeticExpression | undefined,
  lookup: (name: string) => ShellValue,
): ShellValue {
  const amount = expression === undefined ? 0 : amountOf(expression, lookup);
  return typeof amount === "number" ? constantValue(String(amount)) : { text: undefined, source: amount, filled: true };
}

function amountOf(expression: ArithmeticExpression, lookup: (name: string) => ShellValue): Amount {
  const of = (inner: ArithmeticExpression) => amountOf(inner, lookup);
  switch (expression.type) {
    case "ArithmeticWord":
      return wordAmount(expression.value, lookup);
    case "ArithmeticGroup":
      return of(expression.expression);
    case "ArithmeticUnary":
      return mapped(of(expression.operand), (amount) => unary(expression.operator, amount));
    case "ArithmeticTernary": {
      const test = of(expression.test);
      return typeof test === "number" ? of(test === 0 ? expression.alternate : expression.consequent) : test;
    }
    case "ArithmeticBinary": {
      if (expression.operator === "=") return of(expression.right);
      const left = of(expression.left);
      const right = of(expression.right);
      if (typeof left === "number" && typeof right === "number")
        return Number(OPERATIONS[expression.operator]?.(left, right) ?? 0);
      return strongerSource(sourceOf(left), sourceOf(right));
    }
    default:
      return "fact";
  }
}

function wordAmount(written: string, lookup: (name: string) => ShellValue): Amount {
  const name = written.replace(/^\$\{?|\}$/g, "");
  if (/^\d+$/.test(name)) return Number(name);
  if (!/^(\w+|[?#!$])$/.test(name)) return "fact";
  const value = lookup(name);
  return value.text === undefined ? value.source : Number(value.text) || 0;
}

const sourceOf = (amount: Amount): ValueSource => (typeof amount === "number" ? "constant" : amount);
const mapped = (amount: Amount, change: (amount: number) => number): Amount =>
  typeof amount === "number" ? change(amount) : amount;

function unary(operator: string, amount: number): number {
  if (operator === "-") return -amount;
  if (operator === "!") return Number(amount === 0);
  if (operator === "~") return ~amount;
  if (operator === "++") return amount + 1;
  return operator === "--" ? amount - 1 : amount;
}
