import { typeError } from "../template-error.ts";
import { pythonText, type TemplateValue, typeName } from "../value.ts";
import { asNumber, type FunctionTable } from "./signature.ts";

export const NUMBER_FUNCTIONS: FunctionTable = {
  bool: { run: (input) => /^(yes|on|1|true)$/i.test(pythonText(input)) },
  float: { parameters: ["default"], run: (input, fallback = 0) => decimal(input) ?? fallback },
  number: {
    run(input) {
      const number = decimal(input);
      if (number === null) throw typeError(`number cannot convert ${typeName(input)} that is not a decimal number`);
      return number;
    },
  },
  int: {
    parameters: ["default", "base"],
    run(input, fallback = 0, base = 10) {
      const number =
        base === 10 || typeof input !== "string"
          ? decimal(input)
          : Number.parseInt(input.replace(/^0o/, ""), asNumber(base));
      return number === null || Number.isNaN(number) ? fallback : Math.trunc(number) || 0;
    },
  },
  round: {
    parameters: ["precision", "method"],
    run(input, precision = 0, method = "common") {
      const scale = 10 ** asNumber(precision);
      if (method === "common" && scale >= 1) return Number(fixedDecimal(asNumber(input), asNumber(precision)));
      const round = method === "ceil" ? Math.ceil : method === "floor" ? Math.floor : halfToEven;
      return round(asNumber(input) * scale) / scale;
    },
  },
};

function decimal(input: TemplateValue): number | null {
  if (typeof input === "object") return null;
  if (typeof input !== "string") return Number(input);
  const text = input.replace(/(?<=\d)_(?=\d)/g, "");
  return /^\s*[-+]?(\d+\.?\d*|\.\d+)(e[-+]?\d+)?\s*$/i.test(text) ? Number(text) : null;
}

function halfToEven(number: number): number {
  return Math.abs(number % 1) === 0.5 ? 2 * Math.round(number / 2) : Math.round(number);
}

/** Formats a number with a fixed count of decimals. As in Python, an exact tie goes to the even digit. */
export function fixedDecimal(number: number, digits: number): string {
  const exact = number.toFixed(100);
  const end = exact.indexOf(".") + 1 + digits;
  const truncated = exact.slice(0, end).replace(/\.$/, "");
  return /^50*$/.test(exact.slice(end)) && /[02468]$/.test(truncated)
    ? truncated
    : number.toFixed(Math.min(digits, 100));
}
