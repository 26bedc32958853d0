import { directoryOf } from "../../kit/paths.ts";
import type { PackageFact } from "../../model/node/node-facts.ts";
import { putDirectories } from "../files/file-operations.ts";
import type { InstalledPackage, MemoryNode, OperationOf, OperationResult } from "../memory-node.ts";
import { enableUnit, reloadDaemon, startUnit, stopUnit } from "../units/unit-operations.ts";
import type { RepositoryPackage } from "./package-repository.ts";

/**
 * Returns a package's instances of all architectures, as the real query does, or its providers if dpkg does not know
 * the name.
 */
export function packageFact(node: MemoryNode, name: string): PackageFact {
  const plain = packageNameWithoutArchitecture(name);
  const known = [...node.packages.values()].filter((pkg) => pkg.name === plain);
  const instances = known.map(({ architecture, want, flag, status, version }) => ({
    architecture,
    native: architecture === "all" || architecture === node.architecture,
    want,
    flag,
    status,
    version,
  }));
  return { instances, providedBy: known.length > 0 ? [] : providersOf(node, plain) };
}

export function installPackage(node: MemoryNode, operation: OperationOf<"install-package">): OperationResult {
  const { name, version } = operation;
  if (!node.has.has("dpkg")) return { code: "package-failed", detail: "there is no dpkg" };

  const present = installedAs(node, name).find(isInstalled);
  if (present !== undefined && (version === null || present.version === version)) return null;
  if (node.dpkgLocked) return BUSY;
  if (present?.want === "hold") return held(name);

  const wanted = candidate(node, name, version);
  if (wanted === undefined) return unknown(name, version);
  if (wanted.name !== packageNameWithoutArchitecture(name) && providersOf(node, name).includes(wanted.name))
    return configurePending(node);

  const victim = [...node.packages.values()].find((pkg) => isInstalled(pkg) && wanted.conflicts.includes(pkg.name));
  if (victim !== undefined) return wouldRemove(`installing ${name} would remove: ${victim.name}`);
  return unpackWithDependencies(node, wanted, new Set()) ?? configurePending(node);
}

/** Simulates a package transaction. Failed changes are retried, because another change may have made them possible. */
export function changePackages(node: MemoryNode, operation: OperationOf<"change-packages">): OperationResult {
  const results = operation.changes.map((change) =>
    change.do === "install-package" ? installPackage(node, change) : removePackage(node, change.name),
  );
  const changes = operation.changes.filter((_change, index) => results[index] !== null);
  return changes.length === results.length ? (results[0] ?? null) : changePackages(node, { ...operation, changes });
}

export function removePackage(node: MemoryNode, name: string): OperationResult {
  const present = installedAs(node, name).filter((pkg) => pkg.status !== "config-files");
  if (present.length === 0) return null;
  if (present.some((pkg) => pkg.want === "hold")) return held(name);
  const needer = [...node.packages.values()].find((pkg) => isInstalled(pkg) && needs(pkg, present));
  if (needer !== undefined) return wouldRemove(`removing ${name} would also change: ${needer.name}`);
  if (node.dpkgLocked) return BUSY;
  for (const pkg of present) remove(node, pkg);
  return null;
}

/**
 * Unpacks and configures one package over any earlier version. It is also used to preinstall packages on new simulated
 * nodes.
 */
export function unpackSimulatedPackage(node: MemoryNode, wanted: RepositoryPackage): OperationResult {
  const key = `${wanted.name}:${wanted.architecture}`;
  const before = node.packages.get(key);
  for (const file of wanted.files) {
    putDirectories(node, directoryOf(file.path));
    const place = node.files.place(file.path);
    if (place.kind !== "place" || (file.conffile && isEdited(node, file.path, before))) continue;

    const { content, mode } = file;
    node.files.put(place.path, {
      type: "file",
      content,
      mode,
      owner: "root",
      group: "root",
      immutable: false,
      readable: true,
      modifiedMs: 0,
    });
  }

  const { name, version, architecture, provides } = wanted;
  const want = before?.want === "hold" ? "hold" : "install";
  node.packages.set(key, {
    name,
    version,
    architecture,
    provides,
    package: wanted,
    want,
    flag: "ok",
    status: "unpacked",
  });
  return configure(node, key, wanted);
}

function unpackWithDependencies(node: MemoryNode, wanted: RepositoryPackage, under: Set<string>): OperationResult {
  under.add(wanted.name);
  for (const name of wanted.depends) {
    const there = installedAs(node, name).some(isInstalled) || providersOf(node, name).length > 0;
    if (there || under.has(name)) continue;
    const needed = candidate(node, name, null);
    if (needed === undefined) {
      return { code: "package-failed", detail: `${wanted.name} depends on ${name}, but it is not installable` };
    }
    const result = unpackWithDependencies(node, needed, under);
    if (result !== null) return result;
  }
  return unpackSimulatedPackage(node, wanted);
}

/** Configures half-installed packages, as every apt run does, and fails if one of them fails. */
function configurePending(node: MemoryNode): OperationResult {
  for (const [key, pkg] of node.packages) {
    if (isInstalled(pkg) || pkg.status === "config-files") continue;
    const result = configure(node, key, pkg.package);
    if (result !== null) return result;
  }
  return null;
}

function configure(node: MemoryNode, key: string, wanted: RepositoryPackage): OperationResult {
  const pkg = node.packages.get(key);
  if (pkg === undefined) return null;
  if (wanted.broken) {
    node.packages.set(key, { ...pkg, status: "half-configured" });
    return { code: "package-failed", detail: `installed ${wanted.name} package post-installation script failed` };
  }

  for (const group of wanted.groups) node.groups.add(group);
  for (const user of wanted.users) node.users.set(user, `/home/${user}`);
  node.packages.set(key, { ...pkg, status: "installed" });

  if (wanted.files.some(({ path }) => path.includes("/systemd/system/"))) reloadDaemon(node, null);
  for (const unit of wanted.starts) {
    enableUnit(node, { name: unit, user: null });
    startUnit(node, { name: unit, user: null });
  }
  return null;
}

/** Removes a package but keeps its conffiles, in which case dpkg still lists it as `config-files`. */
function remove(node: MemoryNode, pkg: InstalledPackage): void {
  for (const unit of pkg.package.starts) stopUnit(node, { name: unit, user: null });
  for (const file of pkg.package.files) {
    const place = node.files.place(file.path);
    if (!file.conffile && place.kind === "place") node.files.remove(place.path);
  }
  const key = `${pkg.name}:${pkg.architecture}`;
  if (!pkg.package.files.some((file) => file.conffile)) node.packages.delete(key);
  else node.packages.set(key, { ...pkg, want: "deinstall", flag: "ok", status: "config-files" });
}

function needs(pkg: InstalledPackage, going: readonly InstalledPackage[]): boolean {
  return going.some((other) => other.name !== pkg.name && pkg.package.depends.includes(other.name));
}

/** Returns whether a conffile was edited locally. Deleting an installed conffile counts as an edit. */
function isEdited(node: MemoryNode, path: string, before: InstalledPackage | undefined): boolean {
  const entry = node.files.get(path);
  const shipped = before?.package.files.find((file) => file.path === path);
  if (entry === undefined) return shipped?.conffile === true && before?.status !== "config-files";
  return entry?.type === "file" && entry.content.sha256 !== shipped?.content.sha256;
}

/** Returns the package to install: the requested or newest version, or the only provider of a virtual package. */
function candidate(node: MemoryNode, name: string, version: string | null): RepositoryPackage | undefined {
  const [own = "", architecture] = name.split(":");
  const fits = (pkg: RepositoryPackage) => architectures(node, architecture).includes(pkg.architecture);
  const named = node.repository.filter((pkg) => pkg.name === own && fits(pkg));
  if (named.length > 0) return named.filter((pkg) => version === null || pkg.version === version).at(-1);
  const providers = node.repository.filter((pkg) => pkg.provides.includes(own) && fits(pkg));
  const repositoryPackage = providers.at(-1);
  return version === null && providers.every((other) => other.name === repositoryPackage?.name)
    ? repositoryPackage
    : undefined;
}

/**
 * Returns the installed packages that match a name. As in apt, a name without an architecture means the native
 * architecture.
 */
function installedAs(node: MemoryNode, name: string): InstalledPackage[] {
  const [plain, architecture] = name.split(":");
  const among = architectures(node, architecture);
  return [...node.packages.values()].filter((pkg) => pkg.name === plain && among.includes(pkg.architecture));
}

function architectures(node: MemoryNode, named: string | undefined): readonly string[] {
  return named === undefined ? ["all", node.architecture] : [named];
}

function isInstalled(pkg: InstalledPackage): boolean {
  return pkg.status === "installed" || pkg.status.startsWith("triggers-");
}

function providersOf(node: MemoryNode, name: string): string[] {
  const providers = [...node.packages.values()].filter((pkg) => isInstalled(pkg) && pkg.provides.includes(name));
  return [...new Set(providers.map((pkg) => pkg.name))].sort();
}

export function packageNameWithoutArchitecture(name: string): string {
  return name.split(":")[0] ?? name;
}

const BUSY: OperationResult = { code: "dpkg-busy", detail: "another process holds the dpkg lock" };

function held(name: string): OperationResult {
  return { code: "package-held", detail: `${name} is on hold; rollcall keeps the hold` };
}

function wouldRemove(detail: string): OperationResult {
  return { code: "would-remove-others", detail };
}

function unknown(name: string, version: string | null): OperationResult {
  const advice = "declare a version that is offered, with hold: true if upgrades must not replace it";
  const what = version === null ? name : `${name} in version ${version}; ${advice}`;
  return { code: "package-unknown", detail: `no source of the node offers ${what}` };
}
