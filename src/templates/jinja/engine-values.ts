import type { TemplateValue } from "./value.ts";

/** Converts an argument that the engine has passed to a template function. */
export function fromEngine(value: unknown): TemplateValue {
  if (typeof value !== "object" || value === null)
    return typeof value === "bigint" ? Number(value) : ((value ?? null) as TemplateValue);
  if (Array.isArray(value)) return value.map(fromEngine);
  if (value instanceof String) return String(value);

  const entries = value instanceof Map ? [...value] : Object.entries(value);
  return Object.fromEntries(entries.map(([key, item]) => [key, fromEngine(item)]));
}
