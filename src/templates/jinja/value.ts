/** A value of a template variable or expression. */
export type TemplateValue = string | number | boolean | null | readonly TemplateValue[] | TemplateValueMap;

export interface TemplateValueMap {
  readonly [key: string]: TemplateValue;
}

export function isList(value: TemplateValue | undefined): value is readonly TemplateValue[] {
  return Array.isArray(value);
}

export function isMap(value: TemplateValue | undefined): value is TemplateValueMap {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

export function mapValues<From, To>(
  map: Readonly<Record<string, From>>,
  convert: (value: From, key: string) => To,
): Record<string, To> {
  return Object.fromEntries(Object.entries(map).map(([key, value]) => [key, convert(value, key)]));
}

/** Describes a value's type for error messages, without revealing the value. */
export function typeName(value: TemplateValue): string {
  if (typeof value === "string") return "text";
  if (value === null) return "none";
  return isList(value) ? "a list" : isMap(value) ? "a map" : `a ${typeof value}`;
}

/** Formats a value as Python's `str` does. */
export function pythonText(value: TemplateValue): string {
  return typeof value === "string" ? value : pythonLiteral(value);
}

function pythonLiteral(value: TemplateValue): string {
  if (value === null) return "None";
  if (typeof value === "boolean") return value ? "True" : "False";
  if (typeof value === "number") return String(value);
  if (isList(value)) return `[${value.map(pythonLiteral).join(", ")}]`;
  if (isMap(value))
    return `{${Object.entries(value)
      .map((entry) => entry.map(pythonLiteral).join(": "))
      .join(", ")}}`;

  const escaped = JSON.stringify(value).slice(1, -1).replaceAll('\\"', '"');
  return value.includes("'") && !value.includes('"') ? `"${escaped}"` : `'${escaped.replaceAll("'", "\\'")}'`;
}
