import type { DeclaredAttributes, ReplacedFiles } from "../capabilities/file.ts";
import type { DeclaredResource, ResourceSpec } from "../contract.ts";
import { resourceType } from "../known-types.ts";

/** Returns the path that the role has chosen for a resource of any type, or null if it has none. */
export function declaredPath({ spec }: Pick<DeclaredResource, "spec">): string | null {
  return resourceType(spec.type).file?.path(spec) ?? null;
}

/** Returns true unless the resource is declared absent. */
export function isDeclaredPresent({ spec }: Pick<DeclaredResource, "spec">): boolean {
  return resourceType(spec.type).state?.(spec) !== "absent";
}

export function declaredAttributes(spec: ResourceSpec): DeclaredAttributes {
  return resourceType(spec.type).file?.attributes?.(spec) ?? {};
}

export function isCreatedOnly(spec: ResourceSpec): boolean {
  return resourceType(spec.type).file?.isCreatedOnly?.(spec) === true;
}

export function asFirstVersion(spec: ResourceSpec, replaced: ReplacedFiles): ResourceSpec | null {
  return isDeclaredPresent({ spec }) ? (resourceType(spec.type).file?.asFirstVersion?.(spec, replaced) ?? null) : null;
}

export function isPurging(spec: ResourceSpec): boolean {
  return resourceType(spec.type).file?.purges?.(spec) === true;
}

export function declaredLinkTarget(spec: ResourceSpec): string | undefined {
  return resourceType(spec.type).file?.linkTarget?.(spec);
}

/** Returns the complete file content that a resource declares, or null if it has none or edits only part of a file. */
export function wholeFileContent({ spec, content }: DeclaredResource): DeclaredResource["content"] {
  return resourceType(spec.type).edits === undefined ? content : null;
}

/** Returns whether a resource decides a whole file or link. */
export function ownsFile(resource: DeclaredResource): boolean {
  const { spec } = resource;
  return wholeFileContent(resource) !== null || resourceType(spec.type).content?.isGenerated?.(spec) === true;
}
