import { addToGroup } from "../../../kit/add-to-group.ts";
import { baseName, directoryOf } from "../../../kit/paths.ts";
import { type UnitName, unitKey } from "../../../model/node/node-query.ts";
import type { SimulatedPackage, SimulatedPrerequisites } from "../../../model/node/simulated-machine.ts";
import type { DeclaredResource } from "../../../resources/contract.ts";
import { declaredService } from "../../../resources/declared-services.ts";
import { providedName, resourceProvides, resourceType } from "../../../resources/index.ts";
import { namedAccounts } from "../../../resources/named-accounts.ts";
import { asPackage } from "../../../resources/package/package-spec.ts";
import { declaredPath } from "../../../resources/paths/declared-path.ts";
import { directoriesAbove } from "../../../resources/paths/unsafe-path.ts";
import { asSystemdUnit } from "../../../resources/systemd-unit/unit-spec.ts";
import { asUser } from "../../../resources/user/user-spec.ts";
import { putDirectories } from "../../../simulation/files/file-operations.ts";
import type { MemoryNode } from "../../../simulation/memory-node.ts";

/** The part of a role that declares resources. */
interface Declarations {
  readonly resources: readonly DeclaredResource[];
}

/**
 * Computes what a simulated machine needs so that the `before` roles can be applied to it and the `after` roles
 * compared with it. See {@link SimulatedPrerequisites}.
 */
export function simulatedPrerequisites(
  { name, machineId }: Pick<SimulatedPrerequisites, "name" | "machineId">,
  before: readonly Declarations[],
  after: readonly Declarations[],
): SimulatedPrerequisites {
  const known = before.flatMap((role) => role.resources);
  const wanted = after.flatMap((role) => role.resources);
  const all = [...known, ...wanted];

  const managed = new Set(known.flatMap(assetsOf));
  /** The resources that are now declared absent and were not declared before. */
  const leaving = wanted.filter(
    (resource) => isToGo(resource) && !assetsOf(resource).some((asset) => managed.has(asset)),
  );
  const units = unitSources(before, after);

  /** The accounts and groups that the roles create, which must not exist in advance. */
  const made = new Set(
    all
      .filter(
        (resource) =>
          (resourceProvides(resource.spec, "account") || resourceProvides(resource.spec, "group")) && !isToGo(resource),
      )
      .map(nameOf),
  );

  const mentioned = all.map(({ spec }) => namedAccounts(spec));
  const named = mentioned.map(({ owner, user }) => owner ?? user).filter(isText);
  const going = leaving.filter(({ spec }) => resourceProvides(spec, "account")).map(nameOf);
  const accounts = [...named, ...going].filter((account) => !made.has(account));
  const supplementary = all.flatMap(({ spec }) => asUser(spec)?.groups ?? []);
  const groups = [...mentioned.map(({ group }) => group).filter(isText), ...supplementary];

  const presupposed = all.flatMap(({ spec }) => resourceType(spec.type).parcel?.presupposes?.(spec) ?? []);
  const services = presupposed.flatMap((need) => need.units);
  return {
    name,
    machineId,
    packages: packagesOf(all, leaving, units.packages),
    directories: directoriesOf(known, wanted, leaving),
    files: [
      ...leaving.filter(({ spec }) => resourceProvides(spec, "file")).map(pathOf),
      ...presupposed.flatMap((need) => need.files),
    ],
    units: [...units.own, ...services],
    running: [...leaving.flatMap((resource) => unitOf(resource) ?? []), ...services],
    users: sorted(accounts.filter(isName)),
    managers: sorted(all.flatMap((resource) => unitOf(resource)?.user ?? [])),
    groups: sorted([...groups.filter((group) => !made.has(group)), ...accounts].filter(isName)),
  };
}

/** Lets each resource type seed the simulated node with what it assumes to exist and what it will remove. */
export function seedSimulation(
  node: MemoryNode,
  before: readonly Declarations[],
  after: readonly Declarations[],
): void {
  const known = before.flatMap((role) => role.resources);
  const managed = new Set(known.flatMap(assetsOf));
  const wanted = after.flatMap((role) => role.resources);
  for (const resource of [...known, ...wanted]) {
    const isLeaving = isToGo(resource) && !assetsOf(resource).some((asset) => managed.has(asset));
    resourceType(resource.spec.type).simulation?.seed?.(node, resource.spec, isLeaving);
  }

  // Files that a role ships itself must not be assumed to exist already.
  for (const resource of wanted)
    if (resourceProvides(resource.spec, "file") && resource.content !== null) node.assumed.delete(pathOf(resource));

  const creator = wanted.findIndex(
    ({ spec }) => resourceType(spec.type).sideEffects?.mayCreateAnything || resourceProvides(spec, "account"),
  );
  for (const { owner, group } of known.map(({ spec }) => namedAccounts(spec)))
    for (const name of [owner, group].filter(isText)) node.assumedOwners.add(name);
  assumeCreatedDirectories(node, [...known, ...wanted]);
  assumeParents(node, known, known);
  if (creator !== -1) assumeParents(node, wanted.slice(creator + 1), wanted);
}

function createdPaths(resources: readonly DeclaredResource[]): readonly string[] {
  return resources.flatMap(assetsOf).flatMap((asset) => /^created:(.*)/s.exec(asset)?.[1] ?? []);
}

function directoryPaths(resources: readonly DeclaredResource[]): readonly string[] {
  return resources.filter(({ spec }) => resourceProvides(spec, "directory")).map(pathOf);
}

/**
 * Assumes that the `creates` path of a command is a directory if another resource treats it as one. Otherwise it is a
 * file.
 */
function assumeCreatedDirectories(node: MemoryNode, resources: readonly DeclaredResource[]): void {
  const created = createdPaths(resources);
  if (created.length === 0) return;
  const paths = [...created, ...resources.flatMap((resource) => declaredPath(resource) ?? [])];
  const directories = new Set([...directoryPaths(resources), ...paths.flatMap(directoriesAbove)]);
  for (const path of created) if (directories.has(path)) node.assumedDirectories.set(path, []);
}

/**
 * Assumes that missing parents inside a declared directory exist, since an archive, package or command may create them.
 */
function assumeParents(
  node: MemoryNode,
  resources: readonly DeclaredResource[],
  among: readonly DeclaredResource[],
): void {
  for (const { nearest, parent } of undeclaredDirectories(resources, among)) {
    if (node.files.get(nearest) === undefined) addToGroup(node.assumedDirectories, nearest, parent);
    else putDirectories(node, parent);
  }
}

/** Returns whether a path lies in an undeclared directory that is itself inside a declared one. */
export function hasUndeclaredDirectories(resources: readonly DeclaredResource[]): boolean {
  return undeclaredDirectories(resources, resources).length > 0;
}

function undeclaredDirectories(
  resources: readonly DeclaredResource[],
  among: readonly DeclaredResource[],
): readonly { readonly nearest: string; readonly parent: string }[] {
  const declared = new Set([...directoryPaths(among), ...createdPaths(among)]);
  const paths = resources.filter((resource) => !isToGo(resource)).flatMap((resource) => declaredPath(resource) ?? []);
  return paths.flatMap((path) => {
    const nearest = directoriesAbove(path).findLast((above) => declared.has(above));
    const parent = directoryOf(path);
    return nearest === undefined || nearest === parent ? [] : { nearest, parent };
  });
}

function assetsOf({ spec }: DeclaredResource): readonly string[] {
  return resourceType(spec.type).assets(spec);
}

function isToGo({ spec }: DeclaredResource): boolean {
  const state = resourceType(spec.type).state?.(spec);
  return state === "absent" || state === "stopped" || asSystemdUnit(spec)?.enabled === false;
}

function packagesOf(
  all: readonly DeclaredResource[],
  leaving: readonly DeclaredResource[],
  units: ReadonlyMap<string, readonly UnitName[]>,
): SimulatedPackage[] {
  const packages = all.flatMap(({ spec }) => asPackage(spec) ?? []);
  const gone = new Set(leaving.map(({ spec }) => providedName(spec, "package")));
  return sorted(packages.map(({ name }) => name)).map((name) => {
    const versions = packages.filter((spec) => spec.name === name).map(({ version }) => version);
    return {
      name,
      versions: sorted(versions.filter((version) => version !== "present")),
      units: units.get(name) ?? [],
      installed: gone.has(name),
    };
  });
}

/**
 * Returns the directories that exist from the start: undeclared parents of declared paths, and directories that are to
 * be removed. Parents of applied resources exist even if only the new version declares them.
 */
function directoriesOf(
  known: readonly DeclaredResource[],
  wanted: readonly DeclaredResource[],
  leaving: readonly DeclaredResource[],
): string[] {
  const proved = known.filter((resource) => !isToGo(resource));
  const removed = leaving.filter(({ spec }) => resourceProvides(spec, "directory")).map(pathOf);
  return sorted([...undeclaredParents(proved, known), ...undeclaredParents(wanted, [...known, ...wanted]), ...removed]);
}

function undeclaredParents(
  resources: readonly DeclaredResource[],
  among: readonly DeclaredResource[],
): readonly string[] {
  const declared = new Set([...directoryPaths(among), ...createdPaths(among)]);
  const paths = resources.flatMap((resource) =>
    [declaredPath(resource) ?? undefined, asSystemdUnit(resource.spec)?.unit_file].filter(isText),
  );
  const parents = paths.map(directoryOf).filter((directory) => !declared.has(directory));
  // A directory inside a declared directory cannot exist before that one is created.
  return parents.filter((directory) => !directoriesAbove(directory).some((above) => declared.has(above)));
}

interface UnitSources {
  readonly own: readonly UnitName[];
  /** The systemd units that each package is assumed to install. */
  readonly packages: ReadonlyMap<string, readonly UnitName[]>;
}

/**
 * Guesses where each systemd unit without a declared file comes from: an earlier package of the role with the same
 * name, else the nearest earlier package, else the machine itself. This matters only for what is not installed yet.
 */
function unitSources(before: readonly Declarations[], after: readonly Declarations[]): UnitSources {
  const filesOf = (roles: readonly Declarations[]) =>
    new Set(roles.flatMap((role) => role.resources.map(pathOf)).map(baseName));
  // A unit that was applied without a declared unit file must have had one already.
  const proved = filesOf(before);
  const all = filesOf([...before, ...after]);
  const packages = new Map<string, UnitName[]>();

  const own = new Map<string, UnitName>();
  for (const role of [...before, ...after]) {
    const { resources } = role;
    const files = before.includes(role) ? proved : all;
    for (const [place, resource] of resources.entries()) {
      const unit = unitOf(resource);
      if (unit === undefined || fileNames(unit.name).some((file) => files.has(file))) continue;
      const names = resources.slice(0, place).flatMap(({ spec }) => providedName(spec, "package") ?? []);
      const stem = unit.name.replace(/(@.*)?\.[a-z]+$/, "");
      const bringer = unit.user === null ? (names.find((name) => name === stem) ?? names.at(-1)) : undefined;
      if (bringer === undefined) own.set(unitKey(unit), unit);
      else packages.set(bringer, [...(packages.get(bringer) ?? []), unit]);
    }
  }
  return { own: [...own.values()], packages };
}

/** Returns the possible file names of a systemd unit, since `a@b.service` may come from the template `a@.service`. */
function fileNames(unit: string): readonly string[] {
  return [unit, unit.replace(/@.+(?=\.[a-z]+$)/, "@")];
}

function unitOf({ spec }: DeclaredResource): UnitName | undefined {
  const service = declaredService(spec);
  return service?.unit && service.name;
}

function pathOf(resource: DeclaredResource): string {
  return declaredPath(resource) ?? "";
}

function nameOf({ spec }: DeclaredResource): string {
  return resourceType(spec.type).provides?.name(spec) ?? "";
}

function isText(value: string | undefined): value is string {
  return value !== undefined;
}

/** Returns false for a numeric id, which needs no account. */
function isName(account: string): boolean {
  return !/^\d+$/.test(account);
}

function sorted(values: readonly string[]): string[] {
  return [...new Set(values)].sort();
}
