import { boolean } from "../../../model/scalar.ts";
import type { ConvertedRole } from "../../../ports/file-converter.ts";
import { convertKey, convertMaps, isYamlMap, listOf, withoutKeys, type YamlMap } from "./yaml-values.ts";

// Every failed job fails the audit, so version 3 has no `must_succeed`.

export function withoutDroppedKeys(manifest: YamlMap): YamlMap {
  return convertKey(manifest, "resources", (resources) =>
    convertMaps(resources, (entry) => withoutKeys(entry, "must_succeed")),
  );
}

export function listDroppedKeys({ resources }: YamlMap): NonNullable<ConvertedRole["droppedKeys"]> {
  const dropped = listOf(resources).flatMap((entry, index) => {
    const { data } = boolean.safeParse(isYamlMap(entry) ? entry.must_succeed : undefined);
    return data === undefined ? [] : [[index, { must_succeed: data }] as const];
  });
  return new Map(dropped);
}
