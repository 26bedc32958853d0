import { directoryOf } from "../../kit/paths.ts";
import type { Declared, ResourceSpec } from "../../resources/contract.ts";
import { provides, resourceType } from "../../resources/index.ts";
import { canonicalPath } from "../../resources/paths/canonical-path.ts";
import { declaredPath, isDeclaredPresent } from "../../resources/paths/declared-path.ts";
import type { Conduct } from "../../units/contract.ts";

/** What the roles of a node say is theirs there, so that nobody takes it away (DESIGN §3.2: released items). */
export interface DeclaredClaims {
  /** The resource that declares what this one is about, whatever its id and its role. */
  declaredBy(resource: Declared): Declared | undefined;
  /** Something declared needs it to be there, although nothing declares it. */
  needs(resource: Declared): boolean;
  /** Its directory removes whatever is not declared. */
  purges(resource: Declared): boolean;
}

/** `roles`: all that the node has, not only those that a run is about. */
export function declaredClaims(roles: readonly Conduct[]): DeclaredClaims {
  const byClaim = new Map<string, Declared>();
  const needed = new Set<string>();
  const purged = new Set<string>();
  for (const resource of roles.flatMap((role) => role.resources)) {
    for (const claim of claimsOf(resource)) byClaim.set(claim, resource);
    if (!isDeclaredPresent(resource)) continue;
    for (const claim of [...claimsOf(resource), ...unitFileOf(resource)]) needed.add(claim);
    const path = declaredPath(resource);
    if (path === null) continue;
    needed.add(meetingPoint(`path:${path}`));
    if ("purge" in resource.spec && resource.spec.purge === true) purged.add(path);
  }
  return {
    declaredBy: (resource) => claimsOf(resource).flatMap((claim) => byClaim.get(claim) ?? [])[0],
    purges: (resource) => purged.has(directoryOf(declaredPath(resource) ?? "")),
    needs: (resource) =>
      claimsOf(resource).some(
        (claim) => needed.has(claim) || (provides(resource.spec, "directory") && holdsSome(claim, needed)),
      ),
  };
}

/** Claims by which two records of one thing meet. */
export function claimsOf({ spec }: Declared): readonly string[] {
  const claims = known.get(spec) ?? resourceType(spec.type).claims(spec).map(meetingPoint);
  known.set(spec, claims);
  return claims;
}

const known = new WeakMap<ResourceSpec, readonly string[]>();

function holdsSome(directory: string, claims: ReadonlySet<string>): boolean {
  return [...claims].some((claim) => claim.startsWith(`${directory}/`));
}

function unitFileOf({ spec }: Declared): readonly string[] {
  return "unit_file" in spec && typeof spec.unit_file === "string" ? [meetingPoint(`path:${spec.unit_file}`)] : [];
}

/**
 * Folders that Debian has under two names, what a command creates, and a package of one architecture and of any: in doubt it
 * is one thing, since what is taken for another one would be removed.
 */
function meetingPoint(claim: string): string {
  return claim
    .replace(/^(?:path|created):(.*)/s, (_claim, path: string) => `path:${canonicalPath(path)}`)
    .replace(/^(package:[^:]+):.*$/, "$1");
}
