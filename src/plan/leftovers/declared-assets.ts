import { addToGroup } from "../../kit/add-to-group.ts";
import { indexByPath, type PathIndex } from "../../kit/path-index.ts";
import { directoryOf } from "../../kit/paths.ts";
import { assetsOf, normalizeAsset } from "../../resources/assets.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { resourceProvides } from "../../resources/index.ts";
import { resourceType } from "../../resources/known-types.ts";
import { declaredPath, isDeclaredPresent, isPurging } from "../../resources/paths/declared-path.ts";
import { asSystemdUnit } from "../../resources/systemd-unit/unit-spec.ts";
import type { ApplicableUnit } from "../../units/contract.ts";

/** Looks up what a node's roles declare or need, to protect it from removal. */
export interface DeclaredAssets {
  /** Returns the declared resource that manages the same thing as this one, regardless of id and role. */
  declaredBy(resource: DeclaredResource): DeclaredResource | undefined;
  /** Returns all that do, since several roles may declare one thing. */
  everyDeclarationOf(resource: DeclaredResource): readonly DeclaredResource[];
  /** Returns the resources that are declared present at the path of this one, and the account whose keys it holds. */
  atPathOf(resource: DeclaredResource): readonly DeclaredResource[];
  /** Returns whether a declared resource depends on this undeclared one. */
  needs(resource: DeclaredResource): boolean;
  /** Returns whether the resource is in a directory with `purge`, which removes everything undeclared. */
  purges(resource: DeclaredResource): boolean;
}

/** Indexes the assets of a node's resources. Pass all of the node's roles, not only the selected ones. */
export function declaredAssets(roles: readonly ApplicableUnit[]): DeclaredAssets {
  const byAsset = new Map<string, DeclaredResource[]>();
  const byPath = new Map<string | null, DeclaredResource[]>();
  const needed = new Set<string>();
  const purged = purgedDirectories(roles);
  for (const resource of roles.flatMap((role) => role.resources)) {
    for (const asset of assetsOf(resource)) addToGroup(byAsset, asset, resource);
    if (!isDeclaredPresent(resource)) continue;
    const runsOn = resourceType(resource.spec.type).leftover?.runsOn?.(resource.spec) ?? [];
    for (const asset of [...assetsOf(resource), ...unitFileOf(resource), ...runsOn.map(normalizeAsset)])
      needed.add(asset);
    const path = declaredPath(resource);
    if (path === null) continue;
    addToGroup(byPath, path, resource);
    needed.add(normalizeAsset(`path:${path}`));
  }

  for (const resource of roles.flatMap(({ spared = [] }) => spared))
    for (const asset of [...assetsOf(resource), ...unitFileOf(resource)]) needed.add(asset);

  const kept = new Set(roles.flatMap(({ keptPaths = [] }) => keptPaths));
  let neededWithin: PathIndex<string> | undefined;
  const holdsSome = (directory: string): boolean => {
    neededWithin ??= indexByPath(needed, (asset) => asset);
    return neededWithin(directory).length > 0;
  };

  return {
    declaredBy: (resource) => assetsOf(resource).flatMap((asset) => byAsset.get(asset)?.at(-1) ?? [])[0],
    everyDeclarationOf: (resource) => [...new Set(assetsOf(resource).flatMap((asset) => byAsset.get(asset) ?? []))],
    atPathOf: (resource) => {
      const path = declaredPath(resource);
      return [...(byPath.get(path) ?? []), ...(byAsset.get(normalizeAsset(`path:${path}`)) ?? [])];
    },
    purges: (resource) => {
      const path = declaredPath(resource) ?? "";
      return purged.has(directoryOf(path)) && !kept.has(path);
    },
    needs: (resource) =>
      assetsOf(resource).some(
        (asset) => needed.has(asset) || (resourceProvides(resource.spec, "directory") && holdsSome(asset)),
      ),
  };
}

/** Returns the directories from which these roles remove everything undeclared. */
export function purgedDirectories(roles: readonly ApplicableUnit[]): ReadonlySet<string> {
  const purging = roles.flatMap(({ resources }) =>
    resources.filter((resource) => isPurging(resource.spec) && isDeclaredPresent(resource)),
  );
  return new Set(purging.flatMap((resource) => declaredPath(resource) ?? []));
}

function unitFileOf({ spec }: DeclaredResource): readonly string[] {
  const file = asSystemdUnit(spec)?.unit_file;
  return file === undefined ? [] : [normalizeAsset(`path:${file}`)];
}
