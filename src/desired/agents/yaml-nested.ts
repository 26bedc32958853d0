import { isMap, isSeq, type YAMLMap } from "yaml";
import type { YamlValue } from "../../model/yaml/values.ts";
import { type RecordList, recordId } from "../edit/yaml-records.ts";
import {
  appendLine,
  appendToFlowCollection,
  type EditedYamlText,
  findYamlPair,
  formatYamlScalar,
  formatYamlString,
  parseYamlRoot,
  removeItem,
  replaceValue,
  replaceYamlNode,
} from "../edit/yaml-text.ts";

/** A change to a nested YAML value, such as an agent's `["launch", "command"]`. A null `value` removes the key. */
export interface NestedChange {
  readonly path: readonly [string, ...string[]];
  readonly value: YamlValue | null;
}

/** Applies a nested change to one list entry in YAML text. Removing the last key of a map also removes the map. */
export function setNestedYamlValue(
  text: string,
  { key, id }: RecordList,
  which: string,
  change: NestedChange,
): EditedYamlText {
  const list = findYamlPair(parseYamlRoot(text), key)?.value;
  const record = isSeq(list) ? list.items.find((item) => recordId(item, id) === which) : undefined;
  return isMap(record) ? setInYamlMap(text, record, change) : null;
}

export function setInYamlMap(text: string, map: YAMLMap, { path, value }: NestedChange): EditedYamlText {
  const [key, ...rest] = path;
  const pair = findYamlPair(map, key);
  const [next, ...further] = rest;
  if (next !== undefined && pair !== undefined && isMap(pair.value)) {
    const isLast = value === null && pair.value.items.length === 1 && findYamlPair(pair.value, next) !== undefined;
    if (!isLast) return setInYamlMap(text, pair.value, { path: [next, ...further], value });
  }
  if (value === null) return pair === undefined ? text : removeItem(text, map, map.items.indexOf(pair));

  const written = rest.reduceRight(
    (inner, step) => `{ ${formatYamlString(step)}: ${inner} }`,
    toFlowYaml(value, path.at(-1)),
  );
  if (pair !== undefined)
    return typeof value === "string" ? replaceValue(text, pair, value, written) : replaceYamlNode(text, pair, written);

  const entry = `${formatYamlString(key)}: ${written}`;
  return map.flow ? appendToFlowCollection(text, map, entry) : appendLine(text, map, entry);
}

/** Serializes a value as single-line (flow-style) YAML. */
export function toFlowYaml(value: YamlValue, key?: string): string {
  if (typeof value === "string") return key === "enabled" ? formatYamlScalar(value) : formatYamlString(value);
  if (Array.isArray(value)) return `[${value.map((value: YamlValue) => toFlowYaml(value)).join(", ")}]`;
  const entries = Object.entries(value as Readonly<Record<string, YamlValue>>);
  return `{ ${entries.map(([name, value]) => `${formatYamlString(name)}: ${toFlowYaml(value, name)}`).join(", ")} }`;
}

type YamlMapValue = { readonly [key: string]: YamlValue };

/** Applies a nested change to a parsed value. Callers compare the result with the edited text to verify the edit. */
export function applyNestedChange(value: YamlMapValue, { path, value: wanted }: NestedChange): YamlMapValue {
  const [key, next, ...rest] = path;
  const { [key]: old, ...others } = value;
  if (next === undefined) return wanted === null ? others : { ...value, [key]: wanted };
  const inner = typeof old === "object" && !Array.isArray(old) ? (old as YamlMapValue) : {};
  const after = applyNestedChange(inner, { path: [next, ...rest], value: wanted });
  return Object.keys(after).length === 0 ? others : { ...value, [key]: after };
}
