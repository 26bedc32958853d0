import { isWithin } from "../../kit/paths.ts";
import type { SparedPaths } from "../../simulation/backups.ts";
import type { DeclaredResource } from "../contract.ts";
import { declaredPath, isCreatedOnly, isDeclaredPresent } from "../paths/declared-path.ts";

/** Returns the files in these directories whose whole content a role enforces. Git restores those, and they may hold secrets. */
export function declaredFilesIn(
  directories: readonly string[],
  resources: readonly DeclaredResource[],
): readonly string[] {
  return pathsIn(directories, resources, (resource) => isWholeFile(resource) && isDeclaredPresent(resource));
}

/** Returns the paths that roles decide, and that a restore must therefore leave as they are, be they present or absent. */
export function sparedPathsIn(directories: readonly string[], resources: readonly DeclaredResource[]): SparedPaths {
  const isDecided = (resource: DeclaredResource): boolean =>
    isWholeFile(resource) ||
    resource.spec.type === "link" ||
    (!isDeclaredPresent(resource) && ["file", "directory"].includes(resource.spec.type));
  return {
    whole: pathsIn(directories, resources, isDecided).filter((path) => !directories.includes(path)),
    directories: pathsIn(
      directories,
      resources,
      (resource) => resource.spec.type === "directory" && isDeclaredPresent(resource),
    ),
  };
}

function isWholeFile({ spec, content }: DeclaredResource): boolean {
  const isWhole = spec.type === "env" || (spec.type === "file" && content !== null);
  return isWhole && !isCreatedOnly(spec);
}

function pathsIn(
  directories: readonly string[],
  resources: readonly DeclaredResource[],
  isWanted: (resource: DeclaredResource) => boolean,
): readonly string[] {
  return resources.flatMap((resource) => {
    const path = declaredPath(resource);
    const isInside = path !== null && directories.some((directory) => isWithin(path, directory));
    return isInside && isWanted(resource) ? path : [];
  });
}

/** Returns the paths in these directories that the resources change, and that a snapshot therefore has as changed. */
export function editedPathsIn(
  directories: readonly string[],
  resources: readonly DeclaredResource[],
): readonly string[] {
  const isHarmless = (resource: DeclaredResource): boolean =>
    ["file", "env", "directory", "compose"].includes(resource.spec.type) && isDeclaredPresent(resource);
  return pathsIn(directories, resources, (resource) => !isHarmless(resource));
}
