import { cached } from "../../../kit/cached.ts";
import { stableJson } from "../../../kit/stable-json.ts";
import { assetsOf } from "../../../resources/assets.ts";
import type { DeclaredResource } from "../../../resources/contract.ts";
import { resourceProvides } from "../../../resources/index.ts";
import type { Assignment } from "../../../units/contract.ts";
import { hasUndeclaredDirectories } from "../document/simulated-needs.ts";
import { footprintOf } from "./footprint.ts";

/** The roles of one node: the versions that it has, and those that it is to get. */
export interface NodeRoles {
  readonly before: readonly Assignment[];
  readonly after: readonly Assignment[];
  /** The names of the roles that a run will apply. */
  readonly visited: ReadonlySet<string>;
  /** The names of the roles with recorded drift. */
  readonly drifted: ReadonlySet<string>;
}

interface RoleFootprint {
  readonly changes: ReadonlySet<string>;
  /** Includes `changes`. */
  readonly involves: ReadonlySet<string>;
  readonly isUnbounded: boolean;
}

/**
 * Returns the names of the visited roles, and of all roles that can affect them or be affected by them, directly or
 * through others. Returns null if that may be any role of the node.
 */
export function relatedRoles(node: NodeRoles): ReadonlySet<string> | null {
  const versions = [...node.before, ...node.after];
  const related = new Set(node.visited);
  const isRelated = ({ name }: Assignment): boolean => related.has(name);
  if (versions.every(isRelated) || versions.some((role) => isRelated(role) && roleFootprint(role).isUnbounded))
    return null;

  const packages = changingPackages(node);
  const sharesPackage = (role: Assignment): boolean => intersects(packages, roleFootprint(role).involves);
  for (const role of versions.filter(sharesPackage)) related.add(role.name);

  // The loop also reaches the names that it adds.
  for (const name of related) {
    for (const role of versions.filter((assignment) => assignment.name === name))
      for (const other of versions) if (!isRelated(other) && interact(role, other)) related.add(other.name);
  }

  const resources = versions.filter(isRelated).flatMap((role) => role.resources);
  // Whether such a directory is assumed to exist depends on the commands and accounts of all earlier roles.
  return hasUndeclaredDirectories(resources) ? null : related;
}

function interact(role: Assignment, other: Assignment): boolean {
  const own = roleFootprint(role);
  const others = roleFootprint(other);
  return intersects(own.changes, others.involves) || intersects(others.changes, own.involves);
}

function intersects(one: ReadonlySet<string>, other: ReadonlySet<string>): boolean {
  if (one.size > other.size) return intersects(other, one);
  for (const key of one) if (other.has(key)) return true;
  return false;
}

/** Returns the assets of the packages that a visit may install, change or remove, or that have drifted. */
function changingPackages({ before, after, visited, drifted }: NodeRoles): ReadonlySet<string> {
  const packagesOf = (roles: readonly Assignment[], name: string): readonly DeclaredResource[] =>
    (roles.find((role) => role.name === name)?.resources ?? []).filter(({ spec }) => resourceProvides(spec, "package"));
  const changing = [...visited].flatMap((name) => {
    const known = packagesOf(before, name);
    const wanted = packagesOf(after, name);
    const isSame = stableJson(known.map(({ spec }) => spec)) === stableJson(wanted.map(({ spec }) => spec));
    return isSame && drifted.size === 0 ? [] : [...known, ...wanted];
  });
  return new Set(changing.flatMap(assetsOf));
}

const footprints = new WeakMap<Assignment["resources"], RoleFootprint>();

function roleFootprint({ resources }: Assignment): RoleFootprint {
  return cached(footprints, resources, () => {
    const all = resources.map(footprintOf);
    const changes = new Set(all.flatMap((footprint) => footprint.changes));
    return {
      changes,
      involves: new Set([...changes, ...all.flatMap(({ uses }) => uses)]),
      isUnbounded: all.some(({ isUnbounded }) => isUnbounded),
    };
  });
}
