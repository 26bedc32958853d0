import { cached } from "../../kit/cached.ts";
import { indexByPath, type PathIndex } from "../../kit/path-index.ts";
import type { CompareContext, DeclaredResource, ResourceDependency } from "../contract.ts";
import { canonicalPath } from "./canonical-path.ts";
import { declaredPath } from "./declared-path.ts";

type Resources = Pick<CompareContext, "everyResource">;

const NONE: readonly never[] = [];

const byPath = new WeakMap<readonly DeclaredResource[], ReadonlyMap<string | null, readonly DeclaredResource[]>>();

/** Returns the resources of the node that declare exactly this path. */
export function resourcesAt(path: string, { everyResource = NONE }: Resources): readonly DeclaredResource[] {
  return cached(byPath, everyResource, () => Map.groupBy(everyResource, declaredPath)).get(path) ?? NONE;
}

const byDirectory = new WeakMap<readonly DeclaredResource[], PathIndex<DeclaredResource>>();

/** Returns the resources of the node whose path lies below a directory. */
export function resourcesBelow(directory: string, { everyResource = NONE }: Resources): readonly DeclaredResource[] {
  const within = cached(byDirectory, everyResource, () => indexByPath(everyResource, declaredPath));
  return within(directory).filter((resource) => declaredPath(resource) !== directory);
}

const needsByDirectory = new WeakMap<readonly ResourceDependency[], PathIndex<ResourceDependency>>();

/** Returns the needed paths that are this path or lie below it, under any of its standard spellings. */
export function neededPathsWithin(
  path: string,
  { needs }: Pick<CompareContext, "needs">,
): readonly ResourceDependency[] {
  const all = needs?.() ?? NONE;
  const pathOf = ({ kind, name }: ResourceDependency): string | null => (kind === "path" ? canonicalPath(name) : null);
  return cached(needsByDirectory, all, () => indexByPath(all, pathOf))(canonicalPath(path));
}
