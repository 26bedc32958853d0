import { hasJinja } from "../../../templates/jinja/template.ts";
import { isList, isMap, mapValues, type Value, type ValueMap } from "../../../templates/jinja/value.ts";
import { untranslatable } from "./findings.ts";

export function ansibleList(value: Value | undefined): readonly Value[] {
  if (value === undefined || value === null) return [];
  return isList(value) ? value : [value];
}

export function ansibleMap(value: Value | undefined): ValueMap {
  if (isList(value)) return Object.assign({}, ...value.filter(isMap));
  return isMap(value) ? value : {};
}

export function isAnsibleTrue(value: Value | undefined): boolean {
  return /^(true|yes|on|y|1)$/i.test(String(value));
}

export function isComputed(value: Value | undefined): boolean {
  return typeof value === "object" && value !== null ? Object.values(value).some(isComputed) : hasJinja(String(value));
}

export function isSame(one: unknown, other: unknown): boolean {
  return one === other || JSON.stringify(one) === JSON.stringify(other);
}

export function mapAnsibleTexts(value: Value, convert: (text: string) => Value): Value {
  if (isList(value)) return value.map((item) => mapAnsibleTexts(item, convert));
  if (isMap(value)) return mapValues(value, (item) => mapAnsibleTexts(item, convert));
  return typeof value === "string" ? convert(value) : value;
}

export const OUTPUT_TAG = /\{\{-?\s*((?:'[^']*'|"[^"]*"|[^'"])*?)\s*-?\}\}(?!\})/g;

/** Converts a YAML value to a Jinja expression to which a filter can be appended. */
export function expressionOf(value: Value): string {
  if (isList(value)) return `[${value.map(expressionOf).join(", ")}]`;
  if (isMap(value)) {
    if ("secret_ref" in value)
      untranslatable("a secret is part of an expression", "Give the secret a variable of its own.");
    return `{ ${Object.entries(value)
      .map((entry) => entry.map(expressionOf).join(": "))
      .join(", ")} }`;
  }
  if (typeof value !== "string") return String(value ?? "none");
  const parts = value.split(OUTPUT_TAG).flatMap((part, index) => {
    if (index % 2 === 1) return grouped(part);
    return part === "" ? [] : stringLiteral(part);
  });
  return parts.length > 1 ? `(${parts.join(" ~ ")})` : (parts[0] ?? "''");
}

function stringLiteral(text: string): string {
  if (hasJinja(text))
    untranslatable("a {% … %} statement is part of an expression", "Move that value into a variable.");
  if (!text.includes("'")) return `'${text}'`;
  return text.includes('"') ? `('${text.replaceAll("'", `' ~ "'" ~ '`)}')` : `"${text}"`;
}

export function grouped(expression: string): string {
  return /^[\w.]+$/.test(expression) ? expression : `(${expression})`;
}

export function allOf(conditions: readonly string[]): string {
  return conditions.length === 1 ? conditions.join("") : conditions.map(grouped).join(" and ");
}

export function filtered(value: Value, filters: string): string {
  return `{{ ${expressionOf(value)} | ${filters} }}`;
}

/** Splits text at whitespace that is outside quotes and Jinja tags. */
export function splitWords(text: string): readonly string[] {
  return text.match(/(?:\{\{.*?\}\}|\{%.*?%\}|"(?:\\.|[^"\\])*"|'[^']*'|\\.|\S)+/gs) ?? [];
}

export function slug(text: string): string {
  return (text.toLowerCase().match(/[a-z0-9]+/g) ?? ["task"]).slice(0, 7).join("-").slice(0, 56);
}

/** Returns `name` if it is available, and otherwise the first available of `name-2`, `name-3` and so on. */
export function availableName(name: string, isAvailable: (name: string) => boolean, separator = "-"): string {
  let candidate = name;
  for (let count = 2; !isAvailable(candidate); count++) candidate = `${name}${separator}${count}`;
  return candidate;
}

export function escapePattern(text: string): string {
  return text.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");
}

export function baseName(path: string): string {
  return path.slice(path.lastIndexOf("/") + 1);
}

export function parentOf(path: string): string {
  return path.slice(0, Math.max(0, path.lastIndexOf("/")));
}
