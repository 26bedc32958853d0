import { hasJinja } from "../../../templates/jinja/template.ts";
import { isList, isMap, mapValues, type TemplateValue, type TemplateValueMap } from "../../../templates/jinja/value.ts";
import { untranslatable } from "./findings.ts";
import { maskJinjaTags, splitAtOutputTags } from "./jinja-tags.ts";

export function ansibleList(value: TemplateValue | undefined): readonly TemplateValue[] {
  if (value === undefined || value === null) return [];
  return isList(value) ? value : [value];
}

export function ansibleMap(value: TemplateValue | undefined): TemplateValueMap {
  if (isList(value)) return Object.assign({}, ...value.filter(isMap));
  return isMap(value) ? value : {};
}

export function isAnsibleTrue(value: TemplateValue | undefined): boolean {
  return /^(true|yes|on|y|t|1)$/i.test(String(value));
}

export function isAnsibleFalse(value: TemplateValue | undefined): boolean {
  return /^(false|no|off|n|f|0)$/i.test(String(value));
}

export function containsJinja(value: TemplateValue | undefined): boolean {
  return typeof value === "object" && value !== null
    ? Object.values(value).some(containsJinja)
    : hasJinja(String(value));
}

export function isSameJson(one: unknown, other: unknown): boolean {
  if (typeof one === "string" || typeof other === "string") return one === other;
  return one === other || JSON.stringify(one) === JSON.stringify(other);
}

export function mapAnsibleTexts(value: TemplateValue, convert: (text: string) => TemplateValue): TemplateValue {
  if (isList(value)) return value.map((item) => mapAnsibleTexts(item, convert));
  if (isMap(value)) return mapValues(value, (item) => mapAnsibleTexts(item, convert));
  return typeof value === "string" ? convert(value) : value;
}

/** Converts a YAML value to a Jinja expression to which a filter can be appended. */
export function toJinjaExpression(value: TemplateValue): string {
  if (isList(value)) return `[${value.map(toJinjaExpression).join(", ")}]`;
  if (isMap(value)) {
    if ("secret_ref" in value)
      untranslatable("a secret is part of an expression", "Give the secret a variable of its own.");
    return `{ ${Object.entries(value)
      .map((entry) => entry.map(toJinjaExpression).join(": "))
      .join(", ")} }`;
  }
  if (typeof value !== "string") return String(value ?? "none");

  const parts = splitAtOutputTags(value).flatMap((part, index) => {
    if (index % 2 === 1) return parenthesize(part);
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

export function parenthesize(expression: string): string {
  return /^[\w.]+$/.test(expression) ? expression : `(${expression})`;
}

export function joinConditions(conditions: readonly string[]): string {
  return conditions.length === 1 ? conditions.join("") : conditions.map(parenthesize).join(" and ");
}

export function withJinjaFilters(value: TemplateValue, filters: string): string {
  return `{{ ${toJinjaExpression(value)} | ${filters} }}`;
}

/** Splits text at whitespace that is outside quotes and Jinja tags. */
export function splitWords(text: string): readonly string[] {
  const { masked, unmask } = maskJinjaTags(text);
  return (masked.match(/(?:"(?:\\.|[^"\\])*"|'[^']*'|\\.|\S)+/gs) ?? []).map(unmask);
}

export function slugify(text: string): string {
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

export function parentDirectoryOf(path: string): string {
  return path.slice(0, Math.max(0, path.lastIndexOf("/")));
}
