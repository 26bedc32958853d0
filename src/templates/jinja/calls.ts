import { TEMPLATE_FUNCTIONS, TEMPLATE_TESTS } from "./functions/index.ts";
import {
  argumentList,
  asTextCode,
  type CallArguments,
  guardCondition,
  guardDefined,
  guardSequence,
  hostCall,
  hostFilter,
  type JinjaCode,
  undefinedError,
} from "./guards.ts";
import { syntaxError } from "./template-error.ts";

/** Wraps the code of a value whose contents the engine is about to read. */
export type ValueGuard = (value: JinjaCode) => JinjaCode;

// The filters and tests that MiniJinja evaluates itself, because they agree with Jinja2.
const LIST_FILTERS = new Set([
  "list",
  "map",
  "select",
  "reject",
  "selectattr",
  "rejectattr",
  "sort",
  "unique",
  "batch",
  "slice",
  "groupby",
]);
const ITEM_FILTERS = new Set(["first", "last", "min", "max", "length", "count", "reverse"]);
const TEXT_FILTERS = new Set(["upper", "lower", "capitalize"]);
const TYPE_TESTS = new Set(["string", "integer", "float", "boolean", "mapping", "none"]);
const VALUE_TESTS = new Set([
  "true",
  "false",
  "odd",
  "even",
  "divisibleby",
  "in",
  "eq",
  "equalto",
  "ne",
  "lower",
  "upper",
  "sameas",
]);
const MUTATING_METHODS = new Set(["append", "extend", "update", "pop", "insert", "remove", "setdefault"]);

export function filterCall(name: string, input: JinjaCode, args: CallArguments, inspect: ValueGuard): JinjaCode {
  const { place } = input;
  const [first, second] = args.positional;
  if (name === "default" || name === "d") return withDefault(input, args);
  if (name === "mandatory") return { code: guardDefined(input), place };

  // The branch that is not taken may be undefined.
  if (name === "ternary" && first !== undefined && second !== undefined && args.positional.length === 2)
    return { code: `(${guardDefined(first)} if ${guardCondition(input)} else ${guardDefined(second)})`, place };
  if (name === "string") return { code: `(${asTextCode(input)} ~ "")`, place, type: "text" };
  if (name === "abs") return { code: `(${guardDefined(input)}|abs)`, place, type: "number" };
  if (Object.hasOwn(TEMPLATE_FUNCTIONS, name)) return numberTyped(name, input, hostFilter(name, input, args));
  if (TEXT_FILTERS.has(name)) return { code: `(${asTextCode(inspect(input))}|${name})`, place, type: "text" };

  const items = guardSequence(inspect(input));
  const code = `(${items}|${name}${argumentList(args)})`;
  if (name === "length" || name === "count") return { code, place, type: "number" };
  if (ITEM_FILTERS.has(name)) return { code, place, label: `the ${name} item of an empty list` };
  if (!LIST_FILTERS.has(name)) throw syntaxError(`there is no filter ${name}`, place, UNSUPPORTED);

  const attribute = requiredAttribute(name, args);
  if (attribute === undefined) return { code, place, type: "list" };

  const missing = undefinedError(`item.${attribute.literal ?? "…"}`, place);
  return {
    code: `(${missing} if ${items}|selectattr(${attribute.code}, "undefined")|list else ${code})`,
    place,
    type: "list",
  };
}

const UNSUPPORTED =
  "For the filters and tests, see rollcall manual templates. None reads the clock, random numbers or other files.";

/**
 * Restores the numeric type of a `float` or `round` result in the engine, because JavaScript cannot tell 2.0 from 2.
 */
function numberTyped(name: string, input: JinjaCode, result: JinjaCode): JinjaCode {
  if (name === "float") return { ...result, code: `(${result.code} * 1.0)`, type: "number" };
  if (name === "number") return { ...result, type: "number", keepsDecimal: true };
  if (name === "round") return { ...result, code: `(${result.code} + ${input.code} * 0)`, type: "number" };
  return result;
}

function withDefault(input: JinjaCode, { positional, named }: CallArguments): JinjaCode {
  const [fallback = { code: '""', place: input.place }, alsoIfFalse = named.find(([key]) => key === "boolean")?.[1]] =
    positional;
  const keeps = alsoIfFalse === undefined ? "" : ` and (${input.code} or not ${guardDefined(alsoIfFalse)})`;
  const code = `(${input.code} if ${input.code} is defined${keeps} else ${fallback.code})`;
  return { code, place: input.place, ...(fallback.label === undefined ? {} : { label: fallback.label }) };
}

/** Returns the attribute that a list filter requires on every item, or undefined if it requires none. */
function requiredAttribute(name: string, { positional, named }: CallArguments): JinjaCode | undefined {
  if (named.some(([key]) => key === "default") || /^(un)?defined$/.test(positional[1]?.literal ?? "")) return undefined;
  return name.endsWith("attr") || name === "groupby" ? positional[0] : named.find(([key]) => key === "attribute")?.[1];
}

export function testCall(name: string, input: JinjaCode, args: CallArguments, inspect: ValueGuard): string {
  if (name === "defined" || name === "undefined") return `(${input.code} is ${name})`;
  if (TYPE_TESTS.has(name)) return `(${guardDefined(input)} is ${name})`;
  if (VALUE_TESTS.has(name)) return `(${guardDefined(inspect(input))} is ${name}${argumentList(args)})`;
  if (Object.hasOwn(TEMPLATE_TESTS, name)) return hostFilter(`is ${name}`, input, args).code;
  throw syntaxError(`there is no test ${name}`, input.place, UNSUPPORTED);
}

export function methodCall(name: string, input: JinjaCode, args: CallArguments, inspect: ValueGuard): JinjaCode {
  const { place } = input;
  // `self.NAME()` renders a block again.
  if (input.code === "self") return { code: `self.${name}()`, place };

  if (MUTATING_METHODS.has(name))
    throw syntaxError(
      `values cannot be changed with ${name}()`,
      place,
      "Use a namespace: {% set ns = namespace(all=[]) %} and {% set ns.all = ns.all + [item] %}.",
    );
  if (Object.hasOwn(TEMPLATE_FUNCTIONS, `.${name}`)) return hostFilter(`.${name}`, input, args);
  return { code: `${guardDefined(inspect(input))}.${name}${argumentList(args)}`, place };
}

/**
 * Compiles a call of `nodes()` to a lookup in an engine global, so that thousands of nodes are not copied for each
 * rendering.
 */
export function nodesCall({ place }: JinjaCode, { positional }: CallArguments): JinjaCode {
  return { code: `_nodes[${hostCall("_nodes", place, positional.map(guardDefined))}]`, place, type: "list" };
}
