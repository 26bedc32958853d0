import { cached } from "../../kit/cached.ts";
import { baseName } from "../../kit/paths.ts";
import type { UnitFact } from "../../model/node/node-facts.ts";
import { quadletAt } from "../../model/node/quadlet.ts";
import type { CompareContext, DeclaredResource, RestartTrigger } from "../contract.ts";
import { declaredPath } from "../paths/declared-path.ts";
import { declaredTriggerFor, findTriggerAssets } from "../unit-notices.ts";
import { environmentFiles, matchesGlob, readUnitSettings } from "../unit-settings.ts";
import { asSystemdUnit } from "./unit-spec.ts";

/** The keys of a systemd unit's declaration that decide when it is restarted. */
export interface TriggeredUnit {
  readonly name: string;
  readonly user?: string | undefined;
  readonly state?: "started" | "stopped" | undefined;
  readonly unit_file?: string | undefined;
  readonly restart_on: readonly string[];
  readonly reload_on: readonly string[];
}

/** The directories in which systemd looks for system units, highest precedence first. */
const SYSTEM_DIRECTORIES = ["/etc", "/run", "/usr/local/lib", "/usr/lib", "/lib"].map((top) => `${top}/systemd/system`);
const USER_DIRECTORIES = ["/etc", "/run", "/usr/local/share", "/usr/local/lib", "/usr/share", "/usr/lib", "/lib"].map(
  (top) => `${top}/systemd/user`,
);

/**
 * Returns the restart or reload that a change to `other` causes, or null. Explicit triggers come first, then the unit's
 * own files and `EnvironmentFile=`. Only units declared as started are triggered.
 */
export function triggerOf(
  unit: TriggeredUnit,
  role: string,
  other: DeclaredResource,
  fact: UnitFact | undefined,
  siblings: readonly DeclaredResource[],
  isRead?: (path: string) => boolean,
): RestartTrigger | null {
  if (unit.state !== "started") return null;

  const named = { name: unit.name, user: unit.user ?? null };
  const sameRole = other.role === role;
  if (sameRole && unit.restart_on.includes(other.spec.id)) return { unit: named, how: "restart" };

  const noticed = declaredTriggerFor(unit.name, other.spec);
  if (noticed !== null) return { unit: named, how: noticed };
  if (sameRole && unit.reload_on.includes(other.spec.id)) return { unit: named, how: "reload" };

  const path = declaredPath(other);
  if (path === null) return null;
  if ((isRead ?? readAtStart(unit, fact, siblings))(path)) return { unit: named, how: "restart" };

  return sameRole && isUnseen(unit, fact, siblings) && isDeclaredBefore(other, unit, siblings)
    ? { unit: named, how: "restart" }
    : null;
}

/** Returns the restart or reload that this run's changes cause for a unit, or null. A restart replaces any reload. */
export function restartCausedByThisRun(
  unit: TriggeredUnit,
  role: string,
  fact: UnitFact | undefined,
  context: CompareContext,
): { how: "restart" | "reload"; because: readonly string[] } | null {
  if (unit.state !== "started") return null;

  const isRead = readAtStart(unit, fact, context.siblings);
  const due = context.siblings
    .filter((sibling) => context.changingIds.has(sibling.spec.id))
    .flatMap((sibling) => {
      const trigger = triggerOf(unit, role, sibling, fact, context.siblings, isRead);
      return trigger === null ? [] : [{ how: trigger.how, id: sibling.spec.id, path: declaredPath(sibling) }];
    });
  const known = new Set(due.map(({ path }) => path));
  const elsewhere = changingPaths(context).filter((path) => !known.has(path) && isRead(path));

  // A resource of another role may have the id of a sibling, and may ask for more than that sibling does.
  due.push(...findTriggerAssets(context.changing, unit.name).map((notice) => ({ ...notice, path: null })));
  const because = [...new Set(due.map(({ id }) => id)), ...elsewhere.map((path) => `file:${path}`)];
  if (because.length === 0) return null;
  return { how: elsewhere.length > 0 || due.some(({ how }) => how === "restart") ? "restart" : "reload", because };
}

/** Returns whether a path is the unit's own file or quadlet, or one of their drop-ins. */
export function isOwnUnitFile(path: string, unit: TriggeredUnit, fact: UnitFact | undefined): boolean {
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
  unit: TriggeredUnit,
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
 * Returns whether a unit will come from a package that is not installed yet. Its config files are unknown and the
 * package may start it early, so every earlier file triggers a restart this once.
 */
function isUnseen(unit: TriggeredUnit, fact: UnitFact | undefined, siblings: readonly DeclaredResource[]): boolean {
  if (fact === undefined || !fact.reachable || fact.loadState !== "not-found") return false;
  return ownUnitFiles(unit, fact, siblings).length === 0;
}

const DECLARED_BEFORE = new WeakMap<readonly DeclaredResource[], Map<string, ReadonlySet<string>>>();

/** Returns whether a file is declared above a unit, in a role that also declares a package above that unit. */
function isDeclaredBefore(
  other: DeclaredResource,
  unit: TriggeredUnit,
  siblings: readonly DeclaredResource[],
): boolean {
  const byUnit = cached(DECLARED_BEFORE, siblings, () => new Map<string, ReadonlySet<string>>());
  const ids = cached(byUnit, unit.name, () => {
    const specs = siblings.map(({ spec }) => spec);
    const place = specs.findIndex((spec) => asSystemdUnit(spec)?.name === unit.name);
    const above = specs.slice(0, Math.max(place, 0));
    return new Set(above.some(({ type }) => type === "package") ? above.map(({ id }) => id) : []);
  });
  return other.content !== null && ids.has(other.spec.id);
}

/** Returns a predicate for the paths that a unit reads when it starts: its unit files and its environment files. */
function readAtStart(
  unit: TriggeredUnit,
  fact: UnitFact | undefined,
  siblings: readonly DeclaredResource[],
): (path: string) => boolean {
  const declared = ownUnitFiles(unit, fact, siblings).flatMap(({ content }) =>
    content === null ? [] : environmentFiles(readUnitSettings(content), unit.name),
  );
  const patterns = [...declared, ...(fact?.environmentFiles ?? [])];
  return (path) => isOwnUnitFile(path, unit, fact) || patterns.some((pattern) => matchesGlob(path, pattern));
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

export function changingPaths(context: CompareContext): readonly string[] {
  return [...context.changing].flatMap((asset) => (asset.startsWith("path:") ? [asset.slice("path:".length)] : []));
}

function isUnitDirectory(directory: string, unit: TriggeredUnit): boolean {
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
