import { indexByPath, type PathIndex } from "../../kit/path-index.ts";
import { directoryOf } from "../../kit/paths.ts";
import { claimsOf, normalizeClaim } from "../../resources/claims.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { resourceProvides } from "../../resources/index.ts";
import { declaredPath, isDeclaredPresent } from "../../resources/paths/declared-path.ts";
import type { ApplicableUnit } from "../../units/contract.ts";

/** Looks up what a node's roles declare or need, to protect it from removal. */
export interface DeclaredClaims {
  /** Returns the declared resource that manages the same thing as this one, regardless of id and role. */
  declaredBy(resource: DeclaredResource): DeclaredResource | undefined;
  /** Returns whether a declared resource depends on this undeclared one. */
  needs(resource: DeclaredResource): boolean;
  /** Returns whether the resource is in a directory with `purge`, which removes everything undeclared. */
  purges(resource: DeclaredResource): boolean;
}

/** Indexes the claims of a node's resources. Pass all of the node's roles, not only the selected ones. */
export function declaredClaims(roles: readonly ApplicableUnit[]): DeclaredClaims {
  const byClaim = new Map<string, DeclaredResource>();
  const needed = new Set<string>();
  const purged = new Set<string>();
  for (const resource of roles.flatMap((role) => role.resources)) {
    for (const claim of claimsOf(resource)) byClaim.set(claim, resource);
    if (!isDeclaredPresent(resource)) continue;
    for (const claim of [...claimsOf(resource), ...unitFileOf(resource)]) needed.add(claim);
    const path = declaredPath(resource);
    if (path === null) continue;
    needed.add(normalizeClaim(`path:${path}`));
    if ("purge" in resource.spec && resource.spec.purge === true) purged.add(path);
  }
  let neededWithin: PathIndex<string> | undefined;
  const holdsSome = (directory: string): boolean => {
    neededWithin ??= indexByPath(needed, (claim) => claim);
    return neededWithin(directory).length > 0;
  };
  return {
    declaredBy: (resource) => claimsOf(resource).flatMap((claim) => byClaim.get(claim) ?? [])[0],
    purges: (resource) => purged.has(directoryOf(declaredPath(resource) ?? "")),
    needs: (resource) =>
      claimsOf(resource).some(
        (claim) => needed.has(claim) || (resourceProvides(resource.spec, "directory") && holdsSome(claim)),
      ),
  };
}

function unitFileOf({ spec }: DeclaredResource): readonly string[] {
  return "unit_file" in spec && typeof spec.unit_file === "string" ? [normalizeClaim(`path:${spec.unit_file}`)] : [];
}
