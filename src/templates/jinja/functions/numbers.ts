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
      const round = method === "ceil" ? Math.ceil : method === "floor" ? Math.floor : halfToEven;
      return round(asNumber(input) * scale) / scale;
    },
  },
};

function decimal(input: TemplateValue): number | null {
  if (typeof input === "object") return null;
  return typeof input !== "string" || /^\s*[-+]?(\d+\.?\d*|\.\d+)(e[-+]?\d+)?\s*$/i.test(input) ? Number(input) : null;
}

function halfToEven(number: number): number {
  return Math.abs(number % 1) === 0.5 ? 2 * Math.round(number / 2) : Math.round(number);
}
