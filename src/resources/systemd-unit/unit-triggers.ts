import type { UnitFact } from "../../model/node/node-facts.ts";
import type { CompareContext, Declared, Trigger } from "../contract.ts";
import { declaredPath } from "../paths/declared-path.ts";
import { noticeFor, noticesAmong } from "../unit-notices.ts";
import { environmentFiles, matchesGlob, readUnitSettings } from "./unit-settings.ts";

/** Of a unit's record, what decides when it is restarted. */
export interface TriggeredUnit {
  readonly name: string;
  readonly user?: string | undefined;
  readonly state?: "started" | "stopped" | undefined;
  readonly unit_file?: string | undefined;
  readonly restart_on: readonly string[];
  readonly reload_on: readonly string[];
}

/** Where the managers look for units, first match wins (systemd.unit(5)). */
const SYSTEM_DIRECTORIES = ["/etc", "/run", "/usr/local/lib", "/usr/lib", "/lib"].map((top) => `${top}/systemd/system`);
const USER_DIRECTORIES = ["/etc", "/run", "/usr/local/share", "/usr/local/lib", "/usr/share", "/usr/lib", "/lib"].map(
  (top) => `${top}/systemd/user`,
);

/**
 * What a change of `other` asks of the unit (DESIGN §3.2): what it lists, else a restart for its own unit files and
 * EnvironmentFile=. A unit that is not declared started is left as it is.
 */
export function triggerOf(
  unit: TriggeredUnit,
  role: string,
  other: Declared,
  fact: UnitFact | undefined,
  siblings: readonly Declared[],
  isRead?: (path: string) => boolean,
): Trigger | null {
  if (unit.state !== "started") return null;
  const named = { name: unit.name, user: unit.user ?? null };
  const sameRole = other.role === role;
  if (sameRole && unit.restart_on.includes(other.spec.id)) return { unit: named, how: "restart" };
  const noticed = noticeFor(unit.name, other.spec);
  if (noticed !== null) return { unit: named, how: noticed };
  if (sameRole && unit.reload_on.includes(other.spec.id)) return { unit: named, how: "reload" };
  const path = declaredPath(other);
  if (path === null) return null;
  if ((isRead ?? readAtStart(unit, fact, siblings))(path)) return { unit: named, how: "restart" };
  return sameRole && isUnseen(unit, fact, siblings) && standsAbove(other, unit, siblings)
    ? { unit: named, how: "restart" }
    : null;
}

/** Restarts and reloads that become due in this run; null when none does. A restart covers every reload. */
export function dueInThisRun(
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
  const notices = noticesAmong(context.changing, unit.name).filter(({ id }) => !due.some((one) => one.id === id));
  due.push(...notices.map((notice) => ({ ...notice, path: null })));
  const because = [...due.map(({ id }) => id), ...elsewhere.map((path) => `file:${path}`)];
  if (because.length === 0) return null;
  return { how: elsewhere.length > 0 || due.some(({ how }) => how === "restart") ? "restart" : "reload", because };
}

/** The unit's own file or one of its drop-ins. */
export function isOwnUnitFile(path: string, unit: TriggeredUnit, fact: UnitFact | undefined): boolean {
  if (path === unit.unit_file || (fact !== undefined && fact.fragmentPath !== "" && path === fact.fragmentPath))
    return true;
  // As the name of each folder of theirs has it.
  if (!path.includes("/systemd/")) return false;
  const directory = path.slice(0, path.lastIndexOf("/"));
  const file = path.slice(path.lastIndexOf("/") + 1);
  if (isUnitDirectory(directory, unit)) return fileNames(unit.name).includes(file);
  const above = directory.slice(0, directory.lastIndexOf("/"));
  const dropIns = directory.slice(directory.lastIndexOf("/") + 1);
  return file.endsWith(".conf") && isUnitDirectory(above, unit) && dropInDirectories(unit.name).includes(dropIns);
}

/** Own unit files among the resources of the role. */
export function ownUnitFiles(
  unit: TriggeredUnit,
  fact: UnitFact | undefined,
  siblings: readonly Declared[],
): readonly Declared[] {
  return siblings.filter((sibling) => {
    const path = declaredPath(sibling);
    return path !== null && isOwnUnitFile(path, unit, fact);
  });
}

/**
 * The unit comes with a package that is not installed yet: which files it reads is not known, and the package may start it
 * before they are written. So it counts as reading every file above it, this once.
 */
function isUnseen(unit: TriggeredUnit, fact: UnitFact | undefined, siblings: readonly Declared[]): boolean {
  if (fact === undefined || !fact.reachable || fact.loadState !== "not-found") return false;
  return ownUnitFiles(unit, fact, siblings).length === 0;
}

function standsAbove(other: Declared, unit: TriggeredUnit, siblings: readonly Declared[]): boolean {
  const isUnit = ({ spec }: Declared): boolean =>
    spec.type === "systemd_unit" && "name" in spec && spec.name === unit.name;
  const place = siblings.findIndex(isUnit);
  const package_ = siblings.findIndex(({ spec }) => spec.type === "package");
  const own = siblings.findIndex(({ spec }) => spec.id === other.spec.id);
  return other.content !== null && package_ !== -1 && package_ < place && own !== -1 && own < place;
}

/** Whether the unit, when it starts, reads what stands at a path. Of one whose files nobody has seen yet, see {@link isUnseen}. */
function readAtStart(
  unit: TriggeredUnit,
  fact: UnitFact | undefined,
  siblings: readonly Declared[],
): (path: string) => boolean {
  const declared = ownUnitFiles(unit, fact, siblings).flatMap(({ content }) =>
    content === null ? [] : environmentFiles(readUnitSettings(content), unit.name),
  );
  const patterns = [...declared, ...(fact?.environmentFiles ?? [])];
  return (path) => isOwnUnitFile(path, unit, fact) || patterns.some((pattern) => matchesGlob(path, pattern));
}

/**
 * Does a file that this run writes end a mask? An empty file masks too, until something is written to it; and a file of the
 * same name in a folder that the managers read earlier counts in place of the mask, as one in /etc does for `mask --runtime`.
 */
export function endsMask(path: string, mask: string): boolean {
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
  return [...context.changing].flatMap((claim) => (claim.startsWith("path:") ? [claim.slice("path:".length)] : []));
}

function isUnitDirectory(directory: string, unit: TriggeredUnit): boolean {
  if (unit.user === undefined) return SYSTEM_DIRECTORIES.includes(directory);
  return (
    USER_DIRECTORIES.includes(directory) ||
    directory.endsWith("/.config/systemd/user") ||
    directory.endsWith("/.local/share/systemd/user")
  );
}

/** `a@b.service` is read from `a@.service` when it has no file of its own. */
function fileNames(unit: string): readonly string[] {
  const template = unit.replace(/@.+(?=\.[a-z]+$)/, "@");
  return template === unit ? [unit] : [unit, template];
}

/** `a-b.service` also reads `a-.service.d` and `service.d` (systemd.unit(5)). */
function dropInDirectories(unit: string): readonly string[] {
  const suffix = unit.slice(unit.lastIndexOf(".") + 1);
  const stem = unit.slice(0, unit.lastIndexOf(".")).replace(/@.*$/, "");
  const prefixes = [...stem.matchAll(/-/g)].map(({ index }) => `${stem.slice(0, index + 1)}.${suffix}`);
  return [...fileNames(unit), ...prefixes, suffix].map((name) => `${name}.d`);
}
