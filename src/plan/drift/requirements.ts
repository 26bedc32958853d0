import { STALE_SECRET } from "../../model/secret/managed-secret.ts";
import { resourceType } from "../../resources/index.ts";
import { declaredPath } from "../../resources/paths/declared-path.ts";
import type { ApplicableUnit } from "../../units/contract.ts";
import type { DriftEntry } from "./drift.ts";

/** Returns the names of a role and all that it transitively requires, limited to the node's roles. */
export function requirementsOf(role: ApplicableUnit, roles: readonly ApplicableUnit[]): string[] {
  const byName = new Map(roles.map((other) => [other.name, other]));
  const needed = new Set<string>();
  const visit = (name: string): void => {
    const found = byName.get(name);
    if (found === undefined || needed.has(name)) return;
    needed.add(name);
    for (const required of found.requires) visit(required);
  };
  visit(role.name);
  return [...needed];
}

/** A role that is not applied because of a role that it requires. */
export interface BlockedRole {
  readonly role: string;
  readonly because: string;
  /** `failed` if the required role has an error, or `observed` if it has drift but is in observe mode. */
  readonly why: "failed" | "observed";
}

/** Returns whether an entry is an error that prevents its whole unit from starting. */
export function isBlockingError({ resource, finding, release }: DriftEntry): boolean {
  return (
    release === undefined &&
    finding.severity === "error" &&
    (resourceType(resource.spec.type).guards === true || finding.reasons.includes(STALE_SECRET))
  );
}

/**
 * Returns the file edits that cannot be made, such as one with an ambiguous `match`. Their roles do not start, because
 * later steps would run against the unedited file. An edit is exempt if an earlier step may still change that file.
 */
export function findInapplicableEdits(entries: readonly DriftEntry[]): readonly DriftEntry[] {
  return entries.filter(({ resource, finding, release }, index) => {
    if (release !== undefined || finding.severity !== "error" || !resourceType(resource.spec.type).edits) return false;
    return !entries.slice(0, index).some((earlier) => mayChange(earlier, declaredPath(resource)));
  });
}

function mayChange({ resource, finding }: DriftEntry, path: string | null): boolean {
  if (finding.verb === "noop") return false;
  return resourceType(resource.spec.type).hasSideEffects === true || declaredPath(resource) === path;
}

/**
 * Returns the roles that cannot start because a requirement is unmet. A role in observe mode satisfies a requirement if
 * it has no drift, which allows adopting a fleet one role at a time.
 */
export function blockedRoles(roles: readonly ApplicableUnit[], entries: readonly DriftEntry[]): readonly BlockedRole[] {
  const unmet = new Map<string, BlockedRole["why"]>();
  for (const { role, finding, release } of entries) {
    if (release !== undefined) continue;
    if (finding.severity === "error") unmet.set(role.name, "failed");
    else if (role.mode === "observe" && finding.severity === "drift" && !unmet.has(role.name))
      unmet.set(role.name, "observed");
  }

  return roles.flatMap((role) => {
    const because = requirementsOf(role, roles).find((name) => name !== role.name && unmet.has(name));
    const why = because === undefined ? undefined : unmet.get(because);
    return because === undefined || why === undefined ? [] : [{ role: role.name, because, why }];
  });
}
