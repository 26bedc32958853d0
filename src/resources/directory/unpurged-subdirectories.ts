import { cached } from "../../kit/cached.ts";
import { ERROR_IF_NEW } from "../../kit/diagnostic.ts";
import { directoryOf } from "../../kit/paths.ts";
import type { DeclaredResource, ResourceProblem } from "../contract.ts";
import { declaredPath, isDeclaredPresent } from "../paths/declared-path.ts";
import { directoriesAbove } from "../paths/unsafe-path.ts";

interface Purging {
  readonly path: string;
  readonly purge?: boolean | undefined;
  readonly state: string;
}

/** Warns about the subdirectories that `purge` keeps only for a declared path in them, because their other entries stay. */
export function unpurgedSubdirectories(
  { path, purge, state }: Purging,
  siblings: readonly DeclaredResource[],
): readonly ResourceProblem[] {
  if (purge !== true || state === "absent") return [];
  return (impliedDirectories(siblings).get(path) ?? []).map((inner) => ({
    code: "purge-incomplete",
    ...ERROR_IF_NEW,
    key: "purge",
    message: `purge keeps ${inner} with all its entries, because a path in it is declared`,
    hint: `declare the directory ${inner} with purge: true to remove its other entries, or without purge to keep them`,
  }));
}

const impliedCache = new WeakMap<readonly DeclaredResource[], ReadonlyMap<string, readonly string[]>>();

/** Returns the undeclared directories above declared paths, by their parent directory. */
function impliedDirectories(resources: readonly DeclaredResource[]): ReadonlyMap<string, readonly string[]> {
  return cached(impliedCache, resources, () => {
    const declared = new Set(resources.filter(isDeclaredPresent).flatMap((resource) => declaredPath(resource) ?? []));
    const implied = new Set([...declared].flatMap(directoriesAbove).filter((parent) => !declared.has(parent)));
    return Map.groupBy([...implied], directoryOf);
  });
}
