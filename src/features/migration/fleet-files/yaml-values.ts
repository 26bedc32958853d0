import { readYaml, type YamlSource } from "../../../model/yaml/read-yaml.ts";
import type { YamlValue } from "../../../model/yaml/values.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";

export type YamlMap = YamlSource["value"];

export function isYamlMap(value: YamlValue | undefined): value is YamlMap {
  return typeof value === "object" && !Array.isArray(value);
}

export function listOf(value: YamlValue | undefined): readonly YamlValue[] {
  return Array.isArray(value) ? value : [];
}

export function withoutKeys(map: YamlMap, ...keys: readonly string[]): YamlMap {
  return Object.fromEntries(Object.entries(map).filter(([key]) => !keys.includes(key)));
}

/** Converts the value of one key, if the map has it. */
export function convertKey(map: YamlMap, key: string, convert: (value: YamlValue) => YamlValue): YamlMap {
  const value = map[key];
  return value === undefined ? map : { ...map, [key]: convert(value) };
}

/** Converts each map of a list. Anything else is left for validation to report. */
export function convertMaps(list: YamlValue, convert: (map: YamlMap, index: number) => YamlMap): YamlValue {
  return Array.isArray(list) ? list.map((item, index) => (isYamlMap(item) ? convert(item, index) : item)) : list;
}

export function convertTexts(value: YamlValue, convert: (text: string) => string): YamlValue {
  if (typeof value === "string") return convert(value);
  if (!isYamlMap(value)) return value.map((item) => convertTexts(item, convert));
  return Object.fromEntries(Object.entries(value).map(([key, member]) => [key, convertTexts(member, convert)]));
}

export function yamlSourceOf(files: DesiredFiles, path: string): YamlSource | null {
  const content = files.read(path);
  return content === undefined ? null : readYaml(path, content).source;
}
