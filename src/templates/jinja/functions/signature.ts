import { containsSecret, secretMisuseError } from "../secret-marks.ts";
import { limitError, typeError } from "../template-error.ts";
import { isList, isMap, type TemplateValue, type TemplateValueMap, typeName } from "../value.ts";

/** The implementation of a template filter, method or test. */
export interface TemplateFunction {
  /** The names of the arguments after the input, so that they can be passed by name. */
  readonly parameters?: readonly string[];
  /**
   * How the function treats secrets: `kept` passes them through unread, and `deferred` runs it once their values are
   * known. If omitted, secrets are rejected.
   */
  readonly secrets?: "kept" | "deferred";
  run(input: TemplateValue, ...args: (TemplateValue | undefined)[]): TemplateValue;
}

/** A template function that takes any number of arguments, and receives the named arguments as a map. */
export interface VariadicFunction extends Pick<TemplateFunction, "secrets"> {
  apply(input: TemplateValue, args: readonly TemplateValue[], named: TemplateValueMap): TemplateValue;
}

export type FunctionTable = Readonly<Record<string, TemplateFunction | VariadicFunction>>;

/** Converts a template value to a list, or throws a type error. A map yields its keys. */
export function asList(value: TemplateValue = null): readonly TemplateValue[] {
  if (isList(value)) return value;
  if (isMap(value)) return Object.keys(value);
  if (value === "") return [];
  throw typeError(`expected a list, found ${typeName(value)}`);
}

export function asMap(value: TemplateValue = null): TemplateValueMap {
  if (isMap(value)) return value;
  throw typeError(`expected a map, found ${typeName(value)}`);
}

export function asNumber(value: TemplateValue = null): number {
  if (typeof value === "number" || typeof value === "boolean") return Number(value);
  throw typeError(`expected a number, found ${typeName(value)}`, "Convert it with | int or | float.");
}

/** Converts a template value to a width or indentation, bounded so that one call cannot exhaust memory. */
export function asWidth(value: TemplateValue = null): number {
  if (asNumber(value) > 1000) throw typeError("a width can be at most 1000");
  return asNumber(value);
}

export function isTemplateTruthy(value: TemplateValue = null): boolean {
  if (typeof value === "string" && containsSecret(value)) throw secretMisuseError("used in a condition");
  if (typeof value === "string" && /^(no|false|off)$/i.test(value))
    throw typeError(
      `the text "${value}" is tested for truth, and any text counts as true`,
      "Write false without quotes, or convert it with | bool.",
    );
  return typeof value === "object" && value !== null ? Object.keys(value).length > 0 : Boolean(value);
}

export function compareTemplateValues(left: TemplateValue, right: TemplateValue = null): number {
  if (typeof left === "string" && typeof right === "string") return left < right ? -1 : Number(left > right);
  if (isList(left) && isList(right))
    return (
      left
        .slice(0, right.length)
        .map((item, index) => compareTemplateValues(item, right[index]))
        .find((order) => order !== 0) ?? left.length - right.length
    );
  return asNumber(left) - asNumber(right);
}

export const MAX_TEMPLATE_OUTPUT = 4 * 1024 * 1024;

/**
 * Returns a function that counts the pieces of a result and throws at the size limit, because the engine's memory limit
 * does not cover JavaScript.
 */
export function createOutputSizeGuard(): (piece: string) => string {
  let length = 0;
  return (piece) => {
    length += piece.length;
    if (length > MAX_TEMPLATE_OUTPUT) throw limitError("produces more than 4 MiB");
    return piece;
  };
}
