import { baseName, isWithin } from "../../kit/paths.ts";
import type { DeclaredResource } from "../contract.ts";
import { resourceType } from "../known-types.ts";
import { declaredPath } from "./declared-path.ts";

/** Returns whether applying a resource may put a program in place. `program` is its path, or only its name. */
export function mayProvideProgram(resource: DeclaredResource, program: string): boolean {
  const { type } = resource.spec;
  if (type === "package" || resourceType(type).sideEffects?.mayCreateAnything === true) return true;

  const path = declaredPath(resource);
  return path !== null && (isWithin(program, path) || baseName(path) === program);
}
