import { isList, isMap, mapValues, type TemplateValue } from "./value.ts";

/** The hidden map key that stores the original key order, because the engine sorts the keys of a map. */
export const KEY_ORDER = "\uE002";

export function toEngine(value: TemplateValue): unknown {
  if (isList(value)) return value.map(toEngine);
  if (!isMap(value)) return value;
  const keys = Object.keys(value);
  return { ...mapValues(value, toEngine), ...(keys.length > 1 ? { [KEY_ORDER]: keys } : {}) };
}

export function fromEngine(value: unknown): TemplateValue {
  if (Array.isArray(value)) return value.map(fromEngine);
  if (typeof value === "bigint") return Number(value);
  if (!(value instanceof Map)) return (value ?? null) as TemplateValue;
  const keys = new Set<string>([...(value.get(KEY_ORDER) ?? []), ...value.keys()]);
  keys.delete(KEY_ORDER);
  return Object.fromEntries([...keys].map((key) => [key, fromEngine(value.get(key))]));
}
