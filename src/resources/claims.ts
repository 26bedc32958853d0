import type { DeclaredResource, ResourceSpec } from "./contract.ts";
import { resourceType } from "./index.ts";
import { canonicalPath } from "./paths/canonical-path.ts";

/** Returns a resource's normalized claims, which are equal for two resources that manage the same thing. */
export function claimsOf({ spec }: DeclaredResource): readonly string[] {
  const claims = known.get(spec) ?? resourceType(spec.type).claims(spec).map(normalizeClaim);
  known.set(spec, claims);
  return claims;
}

const known = new WeakMap<ResourceSpec, readonly string[]>();

/**
 * Normalizes a claim across Debian's directory aliases, `creates` paths and package architectures. It errs toward
 * treating two things as one, because a mismatch would remove a declared resource.
 */
export function normalizeClaim(claim: string): string {
  return claim
    .replace(/^(?:path|created):(.*)/s, (_claim, path: string) => `path:${canonicalPath(path)}`)
    .replace(/^(package:[^:]+):.*$/, "$1");
}
