import type { YamlPath } from "../../../model/yaml/place.ts";
import type { YamlSource } from "../../../model/yaml/read-yaml.ts";

/** Returns the raw YAML value at a path, or undefined if there is none. */
export function yamlValueAtPath({ value }: Pick<YamlSource, "value">, path: YamlPath): unknown {
  return path.reduce<unknown>((inner, step) => (inner as Record<string | number, unknown> | undefined)?.[step], value);
}

/** The path of each item in a top-level list. */
export function itemPaths({ value }: Pick<YamlSource, "value">, key: string): readonly YamlPath[] {
  const list = value[key];
  return Array.isArray(list) ? list.map((_item, index) => [key, index]) : [];
}
