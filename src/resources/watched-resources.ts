import type { ResourceSpec } from "./contract.ts";
import { resourceType } from "./known-types.ts";

/** Returns the lists of the resources that a resource watches, such as `restart_on`, each after its key. */
export function watchedLists(spec: ResourceSpec): readonly (readonly [key: string, ids: readonly string[]])[] {
  const keys = resourceType(spec.type).triggers?.keys ?? [];
  return keys.length === 0 ? [] : Object.entries(spec).filter(([key, ids]) => keys.includes(key) && ids !== undefined);
}
