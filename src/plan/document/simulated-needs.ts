import { addTo } from "../../kit/group-by.ts";
import { directoryOf } from "../../kit/paths.ts";
import { type UnitName, unitKey } from "../../model/node/node-query.ts";
import type { SimulatedPackage, SimulatedPrerequisites } from "../../model/node/simulated-machine.ts";
import type { Declared } from "../../resources/contract.ts";
import { provides, resourceType } from "../../resources/index.ts";
import { declaredPath } from "../../resources/paths/declared-path.ts";
import { directoriesAbove } from "../../resources/paths/unsafe-path.ts";
import { putDirectories } from "../../simulation/files/file-operations.ts";
import type { MemoryNode } from "../../simulation/memory-node.ts";

/** A role, as far as it says what is on a machine. */
interface Declarations {
  readonly resources: readonly Declared[];
}

/**
 * What a machine needs so that `before` (what it is taken to have proved) can be made so on it and `after` be compared with
 * it. Pure; see {@link SimulatedPrerequisites} for what is taken for granted.
 */
export function simulatedPrerequisites(
  { name, machineId }: Pick<SimulatedPrerequisites, "name" | "machineId">,
  before: readonly Declarations[],
  after: readonly Declarations[],
): SimulatedPrerequisites {
  const known = before.flatMap((role) => role.resources);
  const wanted = after.flatMap((role) => role.resources);
  const all = [...known, ...wanted];
  const claimed = new Set(known.flatMap(claimsOf));
  /** Said to be gone by what comes, and nothing was said of it before. */
  const leaving = wanted.filter((resource) => isToGo(resource) && !claimsOf(resource).some((one) => claimed.has(one)));
  const units = unitSources(before, after);
  /** Not there before the role makes them. */
  const made = new Set(
    all.filter((one) => (provides(one.spec, "account") || provides(one.spec, "group")) && !isToGo(one)).map(nameOf),
  );
  const named = all.map(({ spec }) => field(spec, "owner") ?? field(spec, "user")).filter(isText);
  const going = leaving.filter(({ spec }) => provides(spec, "account")).map(nameOf);
  const accounts = [...named, ...going].filter((account) => !made.has(account));
  const groups = [...all.map(({ spec }) => field(spec, "group")).filter(isText), ...all.flatMap(groupsOf)];
  const presupposed = all.flatMap(({ spec }) => resourceType(spec.type).presupposes?.(spec) ?? []);
  const services = presupposed.flatMap((one) => one.units);
  return {
    name,
    machineId,
    packages: packagesOf(all, leaving, units.packages),
    directories: directoriesOf(known, wanted, leaving),
    files: [
      ...leaving.filter(({ spec }) => provides(spec, "file")).map(pathOf),
      ...presupposed.flatMap((one) => one.files),
    ],
    units: [...units.own, ...services],
    running: [...leaving.flatMap((one) => unitOf(one) ?? []), ...services],
    users: sorted(accounts.filter(isName)),
    managers: sorted(all.flatMap((one) => unitOf(one)?.user ?? [])),
    groups: sorted([...groups.filter((group) => !made.has(group)), ...accounts].filter(isName)),
  };
}

/** Lets each type add what it takes for granted, and what it is going to remove. */
export function seedSimulation(
  node: MemoryNode,
  before: readonly Declarations[],
  after: readonly Declarations[],
): void {
  const known = before.flatMap((role) => role.resources);
  const claimed = new Set(known.flatMap(claimsOf));
  const wanted = after.flatMap((role) => role.resources);
  for (const resource of [...known, ...wanted]) {
    const isLeaving = isToGo(resource) && !claimsOf(resource).some((claim) => claimed.has(claim));
    resourceType(resource.spec.type).seed?.(node, resource.spec, isLeaving);
  }
  // What a role ships itself is not there before.
  for (const one of wanted) if (provides(one.spec, "file") && one.content !== null) node.assumed.delete(pathOf(one));
  const creator = wanted.findIndex(({ spec }) => resourceType(spec.type).hasSideEffects || provides(spec, "account"));
  for (const { spec } of known)
    for (const name of [field(spec, "owner"), field(spec, "group")].filter(isText)) node.assumedOwners.add(name);
  assumeCreatedDirectories(node, [...known, ...wanted]);
  assumeParents(node, known, known);
  if (creator !== -1) assumeParents(node, wanted.slice(creator + 1), wanted);
}

function createdPaths(resources: readonly Declared[]): readonly string[] {
  return resources.flatMap(claimsOf).flatMap((claim) => /^created:(.*)/s.exec(claim)?.[1] ?? []);
}

function directoryPaths(resources: readonly Declared[]): readonly string[] {
  return resources.filter(({ spec }) => provides(spec, "directory")).map(pathOf);
}

/** What a command `creates` is taken for a file, unless another resource treats it as a directory. */
function assumeCreatedDirectories(node: MemoryNode, resources: readonly Declared[]): void {
  const created = createdPaths(resources);
  if (created.length === 0) return;
  const paths = [...created, ...resources.flatMap((one) => declaredPath(one) ?? [])];
  const directories = new Set([...directoryPaths(resources), ...paths.flatMap(directoriesAbove)]);
  for (const path of created) if (directories.has(path)) node.assumedDirectories.set(path, []);
}

/** An archive, a package or a command may create directories inside a declared one, which no simulation can know. */
function assumeParents(node: MemoryNode, resources: readonly Declared[], among: readonly Declared[]): void {
  const declared = new Set([...directoryPaths(among), ...createdPaths(among)]);
  for (const path of resources.filter((one) => !isToGo(one)).flatMap((one) => declaredPath(one) ?? [])) {
    const nearest = directoriesAbove(path).findLast((above) => declared.has(above));
    if (nearest === undefined || nearest === directoryOf(path)) continue;
    if (node.files.get(nearest) === undefined) addTo(node.assumedDirectories, nearest, directoryOf(path));
    else putDirectories(node, directoryOf(path));
  }
}

function claimsOf({ spec }: Declared): readonly string[] {
  return resourceType(spec.type).claims(spec);
}

function isToGo({ spec }: Declared): boolean {
  return ["absent", "stopped"].includes(field(spec, "state") ?? "") || field(spec, "enabled") === "false";
}

function packagesOf(
  all: readonly Declared[],
  leaving: readonly Declared[],
  units: ReadonlyMap<string, readonly UnitName[]>,
): SimulatedPackage[] {
  const packages = all.filter(({ spec }) => provides(spec, "package"));
  const gone = new Set(leaving.map(({ spec }) => field(spec, "name")));
  return sorted(packages.map(({ spec }) => field(spec, "name") ?? "")).map((name) => {
    const named = packages.filter(({ spec }) => field(spec, "name") === name);
    const versions = named.map(({ spec }) => field(spec, "version")).filter(isText);
    return {
      name,
      versions: sorted(versions.filter((version) => version !== "present")),
      units: units.get(name) ?? [],
      installed: gone.has(name),
    };
  });
}

/**
 * Of everything that leads to a declared path, what nobody declares; and what is to be taken away as a folder. Where something
 * was proved, its folder stood, though only what comes declares it.
 */
function directoriesOf(
  known: readonly Declared[],
  wanted: readonly Declared[],
  leaving: readonly Declared[],
): string[] {
  const proved = known.filter((resource) => !isToGo(resource));
  const removed = leaving.filter(({ spec }) => provides(spec, "directory")).map(pathOf);
  return sorted([...undeclaredParents(proved, known), ...undeclaredParents(wanted, [...known, ...wanted]), ...removed]);
}

function undeclaredParents(resources: readonly Declared[], among: readonly Declared[]): readonly string[] {
  const declared = new Set([...directoryPaths(among), ...createdPaths(among)]);
  const paths = resources.flatMap(({ spec }) => ["path", "unit_file"].map((key) => field(spec, key)).filter(isText));
  const parents = paths.map(directoryOf).filter((directory) => !declared.has(directory));
  // What stands in a declared folder is there only once that folder is.
  return parents.filter((directory) => ![...declared].some((other) => directory.startsWith(`${other}/`)));
}

interface UnitSources {
  readonly own: readonly UnitName[];
  /** By package. */
  readonly packages: ReadonlyMap<string, readonly UnitName[]>;
}

/**
 * Who brings a unit: a declared file of it; else the package above it in its role that has its name, or the one nearest above;
 * else the machine itself. It is a guess, and only about what is not installed yet.
 */
function unitSources(before: readonly Declarations[], after: readonly Declarations[]): UnitSources {
  const filesOf = (roles: readonly Declarations[]) =>
    new Set(roles.flatMap((role) => role.resources.map(pathOf)).map(lastPart));
  // A unit that was proved without a declared file had one already.
  const [proved, all] = [filesOf(before), filesOf([...before, ...after])];
  const packages = new Map<string, UnitName[]>();
  const own = new Map<string, UnitName>();
  for (const role of [...before, ...after]) {
    const { resources } = role;
    const files = before.includes(role) ? proved : all;
    for (const [place, resource] of resources.entries()) {
      const unit = unitOf(resource);
      if (unit === undefined || fileNames(unit.name).some((file) => files.has(file))) continue;
      const above = resources.slice(0, place).filter(({ spec }) => provides(spec, "package"));
      const names = above.map(({ spec }) => field(spec, "name") ?? "");
      const stem = unit.name.replace(/(@.*)?\.[a-z]+$/, "");
      const bringer = unit.user === null ? (names.find((name) => name === stem) ?? names.at(-1)) : undefined;
      if (bringer === undefined) own.set(unitKey(unit), unit);
      else packages.set(bringer, [...(packages.get(bringer) ?? []), unit]);
    }
  }
  return { own: [...own.values()], packages };
}

/** `a@b.service` may be read from `a@.service`. */
function fileNames(unit: string): readonly string[] {
  return [unit, unit.replace(/@.+(?=\.[a-z]+$)/, "@")];
}

function unitOf({ spec }: Declared): UnitName | undefined {
  return resourceType(spec.type).unit?.(spec);
}

function pathOf({ spec }: Declared): string {
  return field(spec, "path") ?? "";
}

function nameOf({ spec }: Declared): string {
  return field(spec, "name") ?? "";
}

/** Of an account: they must be there before it. */
function groupsOf({ spec }: Declared): readonly string[] {
  return "groups" in spec && Array.isArray(spec.groups) ? (spec.groups as readonly string[]) : [];
}

/** A scalar of a record, whatever its type is. */
function field(record: object, key: string): string | undefined {
  const value = (record as Readonly<Record<string, unknown>>)[key];
  return value === undefined || typeof value === "object" ? undefined : String(value);
}

function isText(value: string | undefined): value is string {
  return value !== undefined;
}

/** Numbers need no account. */
function isName(account: string): boolean {
  return !/^\d+$/.test(account);
}

function lastPart(path: string): string {
  return path.slice(path.lastIndexOf("/") + 1);
}

function sorted(values: readonly string[]): string[] {
  return [...new Set(values)].sort();
}
