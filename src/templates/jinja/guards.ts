import { canMisread } from "./misread-text.ts";
import { limitError, type TemplatePlace } from "./template-error.ts";

// MiniJinja lets an undefined name pass through comparisons and filters, and prints values unlike Python.
// These functions build the MiniJinja code that closes those gaps.

/** A Jinja2 expression rewritten as MiniJinja code. */
export interface JinjaCode {
  readonly code: string;
  readonly place: TemplatePlace;
  /** The expression's type if it is known statically, which makes some guards unnecessary. */
  readonly type?: "boolean" | "text" | "list" | "number";
  /** The name to report if the expression is undefined. It is set only if the expression can be undefined. */
  readonly label?: string;
  /** The value of a string literal. */
  readonly literal?: string;
  /** Whether a decimal result stays a number when it is the whole of a YAML value. */
  readonly keepsDecimal?: boolean;
}

export interface CallArguments {
  readonly positional: readonly JinjaCode[];
  readonly named: readonly (readonly [string, JinjaCode])[];
}

export const NO_ARGUMENTS: CallArguments = { positional: [], named: [] };

/** The size limit for generated code. Guards repeat their operand, so nested guards grow exponentially. */
const MAX_CODE_LENGTH = 1_000_000;

/** Returns MiniJinja code that calls a JavaScript template function, passing the source position for error messages. */
export function hostCall(name: string, place: TemplatePlace, positional: readonly string[], named = "{}"): string {
  return `([${positional.join(", ")}]|_host("${name}", ${JSON.stringify(place.file)}, ${place.line}, ${named}))`;
}

/** Wraps the code of an operation, given its operands. */
export type OperationWatcher = (operation: string, args: CallArguments, result: JinjaCode) => JinjaCode;

/** Makes an operation report its operands before it runs, since the engine evaluates most operations itself. */
export const reportAmbiguousOperands: OperationWatcher = (operation, { positional, named }, result) => {
  // Digits that the template itself quotes are meant as text, as in `"0" * width`.
  const repeatsLiteral = operation === "*" && positional.some(({ literal }) => literal !== undefined);
  if (!canMisread(operation) || repeatsLiteral) return result;
  const options = `{${named.map(([key, value]) => `"${key}": ${value.code}`).join(", ")} }`;
  const operands = positional.map(({ code }) => code);
  const report = hostCall(`_observe ${operation}`, result.place, operands, options);
  if (report.length > MAX_CODE_LENGTH / 100) return result;
  return { ...result, code: `(${report} or ${result.code})` };
};

export function undefinedError(label: string, place: TemplatePlace): string {
  return hostCall("_undefined", place, [JSON.stringify(label)]);
}

export function guardDefined({ code, label, place }: JinjaCode): string {
  if (code.length > MAX_CODE_LENGTH)
    throw Object.assign(limitError("has an expression that is nested too deeply"), { place });
  return label === undefined ? code : `(${code} if ${code} is defined else ${undefinedError(label, place)})`;
}

/**
 * Returns code that converts a value only if it passes a type test, because each call into JavaScript copies its
 * arguments.
 */
function convertedIf(test: string, name: string, value: JinjaCode): string {
  return `(${hostCall(name, value.place, [value.code])} if ${value.code} is ${test} else ${guardDefined(value)})`;
}

export function guardCondition(value: JinjaCode): string {
  return value.type === "boolean" ? value.code : convertedIf("string", "_condition", value);
}

/** Returns code that converts a map to its keys in their original order, and leaves other values unchanged. */
export function guardSequence(value: JinjaCode): string {
  return value.type === "list" ? value.code : convertedIf("mapping", "_keys", value);
}

export function asTextCode(value: JinjaCode): string {
  if (value.type === "text" || value.type === "number") return value.code;
  return `(${value.code} if ${value.code} is string or ${value.code} is float else ${hostCall("string", value.place, [guardDefined(value)])})`;
}

/** Guards a value against being a secret, whose placeholder would give a different result than its value. */
export function guardAgainstSecret(value: JinjaCode): JinjaCode {
  return value.literal !== undefined || (value.type ?? "text") !== "text"
    ? value
    : { code: convertedIf("string", "_no_secret", value), place: value.place };
}

export function argumentList(
  { positional, named }: CallArguments,
  guard: (value: JinjaCode) => string = guardDefined,
): string {
  return `(${[...positional.map(guard), ...named.map(([name, value]) => `${name}=${guard(value)}`)].join(", ")})`;
}

export function hostFilter(name: string, input: JinjaCode, { positional, named }: CallArguments): JinjaCode {
  const options = `{${named.map(([key, value]) => `"${key}": ${guardDefined(value)}`).join(", ")} }`;
  return { code: hostCall(name, input.place, [input, ...positional].map(guardDefined), options), place: input.place };
}
