import type { DeclaredResource } from "../contract.ts";

/** Returns the `path` of a resource of any type, or null if it has none. */
export function declaredPath({ spec }: DeclaredResource): string | null {
  return "path" in spec && typeof spec.path === "string" ? spec.path : null;
}

/** Returns true unless the resource is declared with `state: absent`. */
export function isDeclaredPresent({ spec }: DeclaredResource): boolean {
  return !("state" in spec) || spec.state !== "absent";
}

/** Returns the complete file content that a resource declares, or null if it has none or edits only part of a file. */
export function wholeFileContent({ spec, content }: DeclaredResource): DeclaredResource["content"] {
  return spec.type === "line" || spec.type === "block" ? null : content;
}
