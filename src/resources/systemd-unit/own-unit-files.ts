import { cached } from "../../kit/cached.ts";
import { baseName } from "../../kit/paths.ts";
import type { UnitFact } from "../../model/node/node-facts.ts";
import { quadletAt } from "../../model/node/quadlet.ts";
import type { DeclaredResource } from "../contract.ts";
import { declaredPath } from "../paths/declared-path.ts";
import type { UnitSpec } from "./unit-spec.ts";

export type NamedUnit = Pick<UnitSpec, "name" | "user" | "unit_file">;

/** The directories in which systemd looks for system units, highest precedence first. */
const SYSTEM_DIRECTORIES = ["/etc", "/run", "/usr/local/lib", "/usr/lib", "/lib"].map((top) => `${top}/systemd/system`);
const USER_DIRECTORIES = ["/etc", "/run", "/usr/local/share", "/usr/local/lib", "/usr/share", "/usr/lib", "/lib"].map(
  (top) => `${top}/systemd/user`,
);

/** Returns whether a path is the unit's own file or quadlet, or one of their drop-ins. */
export function isOwnUnitFile(path: string, unit: NamedUnit, fact: UnitFact | undefined): boolean {
  if (path === unit.unit_file || (fact !== undefined && fact.fragmentPath !== "" && path === fact.fragmentPath))
    return true;
  // Every unit directory has `/systemd/` in its path, so most paths are ruled out here.
  if (!path.includes("/systemd/")) return false;

  const quadlet = quadletAt(path);
  if (quadlet !== null) {
    const isNamed = fileNames(unit.name).includes(quadlet.service) && quadlet.isForUsers === (unit.user !== undefined);
    return isNamed || path === fact?.sourcePath;
  }

  const directory = path.slice(0, path.lastIndexOf("/"));
  const file = baseName(path);
  if (isUnitDirectory(directory, unit)) return fileNames(unit.name).includes(file);

  const above = directory.slice(0, directory.lastIndexOf("/"));
  const dropIns = baseName(directory);
  return file.endsWith(".conf") && isUnitDirectory(above, unit) && dropInDirectories(unit.name).includes(dropIns);
}

/** Every changed resource asks for the files of each unit, so a search per question would take quadratic time. */
const OWN_UNIT_FILES = new WeakMap<readonly DeclaredResource[], Map<string, readonly DeclaredResource[]>>();

/** Returns the role's resources that manage the unit's file or its drop-ins. */
export function ownUnitFiles(
  unit: NamedUnit,
  fact: UnitFact | undefined,
  siblings: readonly DeclaredResource[],
): readonly DeclaredResource[] {
  const byUnit = cached(OWN_UNIT_FILES, siblings, () => new Map<string, readonly DeclaredResource[]>());
  return cached(byUnit, [unit.name, unit.user, unit.unit_file, fact?.fragmentPath].join("\0"), () =>
    siblings.filter((sibling) => {
      const path = declaredPath(sibling);
      return path !== null && isOwnUnitFile(path, unit, fact);
    }),
  );
}

/**
 * Returns whether writing `path` unmasks a unit, by replacing the empty mask file or by shadowing it from a directory
 * with higher precedence.
 */
export function unmasksUnit(path: string, mask: string): boolean {
  if (path === mask) return true;
  const [directory, maskDirectory] = [path, mask].map((file) => file.slice(0, file.lastIndexOf("/")));
  if (directory === undefined || maskDirectory === undefined) return false;
  if (path.slice(directory.length) !== mask.slice(maskDirectory.length)) return false;
  return [SYSTEM_DIRECTORIES, USER_DIRECTORIES].some(
    (directories) =>
      directories.includes(directory) && directories.indexOf(directory) < directories.indexOf(maskDirectory),
  );
}

function isUnitDirectory(directory: string, unit: NamedUnit): boolean {
  if (unit.user === undefined) return SYSTEM_DIRECTORIES.includes(directory);
  return (
    USER_DIRECTORIES.includes(directory) ||
    directory.endsWith("/.config/systemd/user") ||
    directory.endsWith("/.local/share/systemd/user")
  );
}

/** Returns the file names that can define a unit: `a@b.service` falls back to the template `a@.service`. */
function fileNames(unit: string): readonly string[] {
  const template = unit.replace(/@.+(?=\.[a-z]+$)/, "@");
  return template === unit ? [unit] : [unit, template];
}

/**
 * Returns the names of a unit's drop-in directories. For example, `a-b.service` also reads `a-.service.d` and
 * `service.d`.
 */
function dropInDirectories(unit: string): readonly string[] {
  const suffix = unit.slice(unit.lastIndexOf(".") + 1);
  const stem = unit.slice(0, unit.lastIndexOf(".")).replace(/@.*$/, "");
  const prefixes = [...stem.matchAll(/-/g)].map(({ index }) => `${stem.slice(0, index + 1)}.${suffix}`);
  return [...fileNames(unit), ...prefixes, suffix].map((name) => `${name}.d`);
}
