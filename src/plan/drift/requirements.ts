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
