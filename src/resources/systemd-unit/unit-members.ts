import { baseName } from "../../kit/paths.ts";
import type { DeclaredResource } from "../contract.ts";
import { declaredPath } from "../paths/declared-path.ts";
import { namedUnits, readUnitSettings } from "../unit-settings.ts";
import { type NamedUnit, ownUnitFiles } from "./own-unit-files.ts";
import { asSystemdUnit } from "./unit-spec.ts";

/**
 * Returns the services that run because this unit does, and that the role ships without declaring their state: the
 * service of a socket, the parts of a group, and what a target wants. A template stands for all its instances.
 */
export function listMembers(unit: NamedUnit, siblings: readonly DeclaredResource[]): readonly NamedUnit[] {
  const [served = unit.name.replace(/\.socket$/, ".service")] = settingOf(unit, siblings, "Socket.Service");
  const names = [
    ...(unit.name.endsWith(".socket") ? [served] : []),
    ...listParts(unit, siblings),
    ...listWanted(unit, siblings),
  ];
  return withoutDeclared(names, siblings).map((name) => ({ name, user: unit.user }));
}

/** Returns those members that systemd leaves running when their target restarts, because they lack `PartOf=`. */
export function listLooseMembers(unit: NamedUnit, siblings: readonly DeclaredResource[]): readonly string[] {
  const isLoose = (name: string): boolean => {
    const member = { name, user: unit.user };
    const isShipped = ownUnitFiles(member, undefined, siblings).length > 0;
    return isShipped && !settingOf(member, siblings, "Unit.PartOf").includes(unit.name);
  };
  return withoutDeclared(listWanted(unit, siblings), siblings).filter(isLoose);
}

function listWanted(unit: NamedUnit, siblings: readonly DeclaredResource[]): readonly string[] {
  const wanted = unit.name.endsWith(".target") ? settingOf(unit, siblings, "Unit.Wants", "Unit.Requires") : [];
  return wanted.filter((name) => name.endsWith(".service"));
}

function listParts(unit: NamedUnit, siblings: readonly DeclaredResource[]): readonly string[] {
  return siblings.flatMap((resource) => {
    const path = declaredPath(resource) ?? "";
    if (resource.content === null || !path.includes("/systemd/") || !path.endsWith(".service")) return [];
    return namedUnits(readUnitSettings(resource.content), "Unit.PartOf").includes(unit.name) ? baseName(path) : [];
  });
}

/** A service that is declared has its own triggers. */
function withoutDeclared(names: readonly string[], siblings: readonly DeclaredResource[]): readonly string[] {
  if (names.length === 0) return [];
  const managed = siblings.flatMap(({ spec }) => (asSystemdUnit(spec)?.state ? (asSystemdUnit(spec)?.name ?? []) : []));
  const covered = new Set(managed.flatMap((name) => [name, name.replace(/@.+(?=\.[a-z]+$)/, "@")]));
  return [...new Set(names)].filter((name) => !covered.has(name));
}

function settingOf(
  unit: NamedUnit,
  siblings: readonly DeclaredResource[],
  ...keys: readonly string[]
): readonly string[] {
  return ownUnitFiles(unit, undefined, siblings).flatMap(({ content }) =>
    content === null ? [] : namedUnits(readUnitSettings(content), ...keys),
  );
}
