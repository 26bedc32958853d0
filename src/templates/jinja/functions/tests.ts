import { typeError } from "../template-error.ts";
import { mapValues, pythonText, type TemplateValue } from "../value.ts";
import { memberTest } from "./collections.ts";
import { pythonPattern } from "./patterns.ts";
import {
  asList,
  compareTemplateValues,
  type FunctionTable,
  isTemplateTruthy,
  type TemplateFunction,
} from "./signature.ts";

const ORDERINGS: Readonly<Record<string, readonly number[]>> = {
  lt: [-1],
  "<": [-1],
  lessthan: [-1],
  le: [-1, 0],
  "<=": [-1, 0],
  gt: [1],
  ">": [1],
  greaterthan: [1],
  ge: [0, 1],
  ">=": [0, 1],
};
const OPERATORS: typeof ORDERINGS = { ...ORDERINGS, eq: [0], "=": [0], "==": [0], ne: [-1, 1], "!=": [-1, 1] };

const iterable: TemplateFunction = {
  secrets: "kept",
  run: (input) => typeof input === "string" || (typeof input === "object" && input !== null),
};

const version: TemplateFunction = {
  parameters: ["version", "operator", "strict"],
  run(input, other = "", operator = "eq") {
    const signs = OPERATORS[String(operator)];
    if (signs === undefined) throw typeError(`there is no version operator ${operator}`, "Use <, <=, ==, !=, >= or >.");
    return signs.includes(Math.sign(compareTemplateValues(versionParts(input), versionParts(other))));
  },
};

export const TEST_FUNCTIONS: FunctionTable = {
  ...mapValues(
    ORDERINGS,
    (signs): TemplateFunction => ({
      run: (input, other) => signs.includes(Math.sign(compareTemplateValues(input, other))),
    }),
  ),
  iterable,
  sequence: iterable,
  number: { secrets: "kept", run: (input) => typeof input === "number" || typeof input === "boolean" },
  version,
  version_compare: version,
  match: patternTest((index) => index === 0),
  search: patternTest((index) => index >= 0),
  regex: patternTest((index) => index >= 0),
  contains: {
    run: (input, item = null) =>
      typeof input === "string" ? input.includes(String(item)) : memberTest(input, true)(item),
  },
  subset: { run: (input, other) => asList(input).every(memberTest(other, true)) },
  superset: { run: (input, other) => asList(other).every(memberTest(input, true)) },
  truthy: { run: (input) => isTemplateTruthy(input) },
  falsy: { run: (input) => !isTemplateTruthy(input) },
  any: { run: (input) => asList(input).some((item) => isTemplateTruthy(item)) },
  all: { run: (input) => asList(input).every((item) => isTemplateTruthy(item)) },
};

function patternTest(accepts: (index: number) => boolean): TemplateFunction {
  return {
    parameters: ["pattern", "ignorecase", "multiline"],
    run: (input, pattern, ignoreCase, multiline) =>
      accepts(pythonText(input).search(pythonPattern(pattern, ignoreCase, multiline))),
  };
}

function versionParts(input: TemplateValue): TemplateValue {
  return (pythonText(input).match(/\d+|[a-z]+|[^\da-z.]+/g) ?? []).map((part) =>
    /^\d/.test(part) ? Number(part) : part,
  );
}
