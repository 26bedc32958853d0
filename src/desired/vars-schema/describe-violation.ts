import { plural } from "../../kit/text.ts";
import { containsSecret } from "../../templates/jinja/secret-marks.ts";
import { isMap, type TemplateValue, typeName } from "../../templates/jinja/value.ts";
import type { ProblemText } from "../problem-at.ts";
import { didYouMean } from "../schema/nearest.ts";
import type { Violation } from "./find-violations.ts";
import type { ValueSchema, ValueType } from "./value-schema.ts";

const TYPE_NAMES: Readonly<Record<ValueType, string>> = {
  string: "text",
  integer: "a whole number",
  number: "a number",
  boolean: "a boolean",
  array: "a list",
  object: "a map",
  null: "none",
};

/** Describes a violation in the value called `name`. It never quotes the value, which may be a password in plain text. */
export function describeViolation(
  name: string,
  violation: Violation,
  fallbackHint: string,
): Pick<ProblemText, "message" | "hint"> {
  const { path, part, described } = violation;
  const place = name + path.map((step) => (typeof step === "number" ? `[${step}]` : `.${step}`)).join("");
  const hints = [correctionOf(violation), explanationOf(described)].filter((hint) => hint !== "");
  return {
    message: `${part === "key" ? "the key " : ""}${place} ${requirementOf(violation)}`,
    hint: hints.join(" ") || fallbackHint,
  };
}

function requirementOf({ keyword, schema, value }: Violation): string {
  const limit = schema[keyword];
  switch (keyword) {
    case "type": {
      const expected = typesOf(schema).map((type) => TYPE_NAMES[type]);
      return `must be ${expected.join(" or ")}, not ${describeType(value)}`;
    }
    case "enum":
      return `must be one of ${formatValues(schema.enum ?? [])}`;
    case "const":
      return `must be ${JSON.stringify(limit)}`;
    case "pattern":
      return `must match ${limit}`;
    case "format":
      return `must be a valid ${limit}`;
    case "minimum":
      return `must be at least ${limit}`;
    case "maximum":
      return `must be at most ${limit}`;
    case "exclusiveMinimum":
      return `must be more than ${limit}`;
    case "exclusiveMaximum":
      return `must be less than ${limit}`;
    case "multipleOf":
      return `must be a multiple of ${limit}`;
    case "minLength":
    case "minItems":
    case "minProperties":
      return `must have at least ${plural(Number(limit), unitOf(value))}`;
    case "maxLength":
    case "maxItems":
    case "maxProperties":
      return `must have at most ${plural(Number(limit), unitOf(value))}`;
    case "uniqueItems":
      return "must not repeat an item";
    case "contains":
      return `must have an item that fits ${JSON.stringify(limit)}`;
    case "required":
    case "dependentRequired":
      return `needs ${missingKeys(value, schema).join(" and ")}`;
    case "additionalProperties":
      return "is unknown";
    case "anyOf":
      return "has none of the allowed forms";
    case "oneOf":
      return "must have only one of the allowed forms";
    default:
      return "is not allowed";
  }
}

function typesOf({ type = [] }: ValueSchema): readonly ValueType[] {
  return [...new Set([type].flat())];
}

function describeType(value: TemplateValue): string {
  if (value === "") return "empty";
  return typeof value === "string" && containsSecret(value) ? "a secret" : typeName(value);
}

function unitOf(value: TemplateValue): string {
  if (typeof value === "string") return "character";
  return isMap(value) ? "key" : "item";
}

function missingKeys(value: TemplateValue, { required = [], dependentRequired = {} }: ValueSchema): readonly string[] {
  const has = (key: string): boolean => isMap(value) && Object.hasOwn(value, key);
  const dependent = Object.entries(dependentRequired).flatMap(([key, needed]) => (has(key) ? needed : []));
  return [...new Set([...required, ...dependent])].filter((key) => !has(key));
}

function correctionOf({ keyword, schema, value }: Violation): string {
  if (keyword === "type") return typeCorrectionOf(value, typesOf(schema));
  if (typeof value !== "string") return "";
  if (keyword === "enum") {
    const words = (schema.enum ?? []).filter((choice) => typeof choice === "string");
    return didYouMean(value, words, "");
  }
  const keys = keyword === "additionalProperties" ? Object.keys(schema.properties ?? {}) : [];
  return keys.length === 0 ? "" : didYouMean(value, keys, `Valid keys: ${keys.join(", ")}.`);
}

function typeCorrectionOf(value: TemplateValue, types: readonly ValueType[]): string {
  if (typeof value === "string") {
    const isNumeric = types.includes("integer") || types.includes("number");
    if (isNumeric && /^-?\d+$/.test(value)) return "Write it without quotes or leading zeros.";
    if (types.includes("number") && /^-?\d*\.\d+$/.test(value)) return 'Write a decimal as "{{ 0.5 | number }}".';
    if (types.includes("null") && /^(null|~|)$/.test(value)) return 'Write none as "{{ none }}".';
    if (types.includes("boolean")) return "Write true or false, without quotes.";
  }
  if (types.includes("string") && typeof value !== "object") return "Put it in quotes.";
  return types.includes("array") ? "Write a list as [a, b], or [] if it is empty." : "";
}

function explanationOf({ description, examples = [] }: ValueSchema = {}): string {
  if (description === undefined) return "";
  const sentence = `${description.trim().replace(/\s+/g, " ").replace(/\.$/, "")}.`;
  return examples.length === 0 ? sentence : `${sentence} For example: ${formatValues(examples)}.`;
}

function formatValues(values: readonly TemplateValue[]): string {
  return values.map((value) => JSON.stringify(value)).join(", ");
}
