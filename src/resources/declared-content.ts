import type { ResourceSpec } from "./contract.ts";
import { resourceType } from "./known-types.ts";

/** Returns the file or directory of its role that a resource ships. */
export function declaredSource(spec: ResourceSpec): string | undefined {
  return resourceType(spec.type).content?.source?.(spec);
}

/** Returns whether a resource's content must still be rendered. */
export function isTemplate(spec: ResourceSpec): boolean {
  return resourceType(spec.type).content?.isTemplate?.(spec) === true;
}
