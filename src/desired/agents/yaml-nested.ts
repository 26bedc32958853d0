import { isMap, isSeq, type YAMLMap } from "yaml";
import { type RecordList, recordId } from "../edit/yaml-records.ts";
import {
  appendLine,
  appendToFlow,
  type NewText,
  pairOf,
  plain,
  removeItem,
  replaceNode,
  replaceValue,
  rootOf,
  scalar,
} from "../edit/yaml-text.ts";
import type { YamlValue } from "../yaml/values.ts";

/** A change to a nested YAML value, such as an agent's `["launch", "command"]`. A null `value` removes the key. */
export interface NestedChange {
  readonly path: readonly [string, ...string[]];
  readonly value: YamlValue | null;
}

/** Applies a nested change to one list entry in YAML text. Removing the last key of a map also removes the map. */
export function setNested(text: string, { key, id }: RecordList, which: string, change: NestedChange): NewText {
  const list = pairOf(rootOf(text), key)?.value;
  const record = isSeq(list) ? list.items.find((item) => recordId(item, id) === which) : undefined;
  return isMap(record) ? setIn(text, record, change) : null;
}

export function setIn(text: string, map: YAMLMap, { path, value }: NestedChange): NewText {
  const [key, ...rest] = path;
  const pair = pairOf(map, key);
  const [next, ...further] = rest;
  if (next !== undefined && pair !== undefined && isMap(pair.value)) {
    const isLast = value === null && pair.value.items.length === 1 && pairOf(pair.value, next) !== undefined;
    if (!isLast) return setIn(text, pair.value, { path: [next, ...further], value });
  }
  if (value === null) return pair === undefined ? text : removeItem(text, map, map.items.indexOf(pair));
  const written = rest.reduceRight((inner, step) => `{ ${plain(step)}: ${inner} }`, flowText(value, path.at(-1)));
  if (pair !== undefined)
    return typeof value === "string" ? replaceValue(text, pair, value, written) : replaceNode(text, pair, written);
  const entry = `${plain(key)}: ${written}`;
  return map.flow ? appendToFlow(text, map, entry) : appendLine(text, map, entry);
}

/** Serializes a value as single-line (flow-style) YAML. */
export function flowText(value: YamlValue, key?: string): string {
  if (typeof value === "string") return key === "enabled" ? scalar(value) : plain(value);
  if (Array.isArray(value)) return `[${value.map((one: YamlValue) => flowText(one)).join(", ")}]`;
  const entries = Object.entries(value as Readonly<Record<string, YamlValue>>);
  return `{ ${entries.map(([name, one]) => `${plain(name)}: ${flowText(one, name)}`).join(", ")} }`;
}

type YamlMapValue = { readonly [key: string]: YamlValue };

/** Applies a nested change to a parsed value. Callers compare the result with the edited text to verify the edit. */
export function nestedValue(value: YamlMapValue, { path, value: wanted }: NestedChange): YamlMapValue {
  const [key, next, ...rest] = path;
  const { [key]: old, ...others } = value;
  if (next === undefined) return wanted === null ? others : { ...value, [key]: wanted };
  const inner = typeof old === "object" && !Array.isArray(old) ? (old as YamlMapValue) : {};
  const after = nestedValue(inner, { path: [next, ...rest], value: wanted });
  return Object.keys(after).length === 0 ? others : { ...value, [key]: after };
}
