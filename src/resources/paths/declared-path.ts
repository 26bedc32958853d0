import type { Declared } from "../contract.ts";

/** The path that a resource of any type owns, present or absent; null for one that owns none. */
export function declaredPath({ spec }: Declared): string | null {
  return "path" in spec && typeof spec.path === "string" ? spec.path : null;
}

/** False for a resource that is declared absent. */
export function isDeclaredPresent({ spec }: Declared): boolean {
  return !("state" in spec) || spec.state !== "absent";
}

/** The content of the file at its path; null also where it ships only a part of that file. */
export function wholeContent({ spec, content }: Declared): Declared["content"] {
  return spec.type === "line" || spec.type === "block" ? null : content;
}
