import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { Declared, Finding, Need } from "../../resources/contract.ts";
import { provides, resourceType } from "../../resources/index.ts";
import { pathInside } from "../../resources/paths/canonical-path.ts";
import { declaredPath, isDeclaredPresent } from "../../resources/paths/declared-path.ts";
import { unsatisfiable } from "../../resources/unsatisfiable.ts";

/**
 * Returns a function that lists what these resources declare or depend on. It is lazy because few comparisons need it.
 */
export function needsOf(resources: readonly Declared[], facts: NodeFacts): () => readonly Need[] {
  let needs: readonly Need[] | undefined;
  return () => {
    needs ??= resources.filter(isDeclaredPresent).flatMap((resource) => ownNeeds(resource, facts));
    return needs;
  };
}

const CLAIMED: Readonly<Record<string, Need["kind"]>> = { path: "path", created: "path", group: "group" };

function ownNeeds(by: Declared, facts: NodeFacts): readonly Need[] {
  const { spec } = by;
  const type = resourceType(spec.type);
  const { paths = [], accounts = [], groups = [] } = type.needs?.(spec, facts) ?? {};
  const named = (kind: Need["kind"], names: readonly unknown[]): readonly Need[] =>
    names.flatMap((name) => (typeof name === "string" ? { kind, name, by } : []));
  const claimed = type.claims(spec).flatMap((claim) => {
    const kind = CLAIMED[claim.slice(0, claim.indexOf(":"))];
    return kind === undefined ? [] : named(kind, [claim.slice(claim.indexOf(":") + 1)]);
  });
  return [
    ...claimed,
    ...named("path", [declaredPath(by), ...paths]),
    ...named("account", [Reflect.get(spec, "owner"), ...accounts]),
    ...named("group", [Reflect.get(spec, "group"), ...groups]),
  ];
}

/** Replaces a removal with an error if another resource declares or needs what would be removed. */
export function unlessInUse(
  finding: Finding | null,
  resource: Declared,
  facts: NodeFacts,
  needs: () => readonly Need[],
): Finding | null {
  if (finding?.verb !== "remove") return finding;
  const users = new Set(
    needs()
      .filter((need) => isTaken(need, resource, facts))
      .map(({ by }) => `${(by.shown ?? by).spec.id} of ${by.role}`),
  );
  return users.size === 0 ? finding : unsatisfiable("in-use", ...[...users].slice(0, 3));
}

function isTaken({ kind, name, by }: Need, removed: Declared, facts: NodeFacts): boolean {
  const { spec } = removed;
  if (kind !== "path") return provides(spec, kind) && Reflect.get(spec, "name") === name;
  const path = declaredPath(removed);
  const inside = path === null ? null : pathInside(path, name);
  if (path === null || inside === null || resourceType(spec.type).editsPath) return false;
  // A file may be removed so that a command or an edit creates it again.
  if (facts.paths.get(path)?.found?.type !== "directory") return inside === "" && pointsTo(name, by);
  // An archive removes only its own files, and spares those that are needed.
  return resourceType(spec.type).sparesNeeded?.(spec) !== true;
}

/** Returns whether the path is the target of a link or the shell of an account. */
function pointsTo(path: string, resource: Declared): boolean {
  const { spec } = resource;
  return "target" in spec ? declaredPath(resource) !== path : Reflect.get(spec, "shell") === path;
}
