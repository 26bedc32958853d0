import { baseName, directoryOf } from "../../kit/paths.ts";
import { type UnitName, unitKey } from "../../model/node/node-query.ts";
import { quadletAt } from "../../model/node/quadlet.ts";
import { contentText } from "../../model/text-content.ts";
import { type FileEntry, linkTarget } from "../files/file-tree.ts";
import type { LoadedUnit, MemoryNode } from "../memory-node.ts";
import { parseUnitFile, type UnitDefinition } from "./unit-file.ts";

/** The directories in which Debian's systemd looks for system units, highest precedence first. */
const SYSTEM_DIRECTORIES = [
  "/run/systemd/transient",
  "/etc/systemd/system",
  "/run/systemd/system",
  "/run/systemd/generator",
  "/usr/local/lib/systemd/system",
  "/lib/systemd/system",
  "/usr/lib/systemd/system",
];
const USER_DIRECTORIES = [
  "/etc/systemd/user",
  "/run/systemd/user",
  "/usr/local/lib/systemd/user",
  "/usr/lib/systemd/user",
];

/** The directory in which `systemctl enable --runtime` creates its links. */
export const RUNTIME_ROOT = "/run/systemd/system";

type File = Extract<FileEntry, { readonly type: "file" }>;

export type FoundUnit =
  | { readonly kind: "not-found"; readonly id: string }
  | { readonly kind: "masked"; readonly id: string; readonly fragmentPath: string }
  /** `id` is the unit's real name, even if it was looked up by an alias. */
  | { readonly kind: "found"; readonly id: string; readonly unit: LoadedUnit };

/** Looks up a unit in the files on disk, ignoring what is loaded. Returns undefined if its manager is unreachable. */
export function findUnit(node: MemoryNode, name: UnitName): FoundUnit | undefined {
  const directories = unitDirectories(node, name.user);
  if (directories === undefined) return undefined;
  const found = find(node, directories, name.name, false);
  return found.kind === "not-found" && name.user === null ? (findQuadlet(node, name.name) ?? found) : found;
}

/** Simulates Podman's generator for the quadlets of the system's manager. */
function findQuadlet(node: MemoryNode, id: string): FoundUnit | undefined {
  const place = node.files.place("/etc/containers/systemd/x");
  if (place.kind === "no-folder") return undefined;
  const paths = node.files.list(place.directory).map((name) => `${place.directory}/${name}`);
  const sourcePath = paths.find((path) => quadletAt(path)?.service === id);
  const file = sourcePath === undefined ? undefined : node.files.follow(sourcePath);
  if (sourcePath === undefined || file?.type !== "file") return undefined;
  const unit = loadedUnit(id, `/run/systemd/generator/${id}`, [file], []);
  const definition = { ...unit.definition, type: "notify", execStart: ["/usr/bin/podman"], incomplete: false };
  return { kind: "found", id, unit: { ...unit, sourcePath, definition } };
}

/** Returns the unit directories of the system's or a user's manager, or undefined if that manager is unreachable. */
export function unitDirectories(node: MemoryNode, user: string | null): readonly string[] | undefined {
  if (!node.has.has("systemd")) return undefined;
  if (user === null) return SYSTEM_DIRECTORIES;
  const home = node.users.get(user);
  return home !== undefined && node.lingering.has(user)
    ? [`${home}/.config/systemd/user`, ...USER_DIRECTORIES]
    : undefined;
}

/** Returns the directory in which `systemctl enable` creates links for the system or for a user. */
export function linkRoot(node: MemoryNode, user: string | null): string {
  return user === null ? "/etc/systemd/system" : `${node.users.get(user) ?? ""}/.config/systemd/user`;
}

/** Returns what `systemctl is-enabled` would print, or an empty string if there is no unit file. */
export function unitFileState(node: MemoryNode, name: UnitName, found: FoundUnit): string {
  if (found.kind === "not-found") return "";
  if (found.kind === "masked") return found.fragmentPath.startsWith("/run/") ? "masked-runtime" : "masked";
  const { fragmentPath, definition } = found.unit;
  if (fragmentPath.startsWith("/run/systemd/transient/")) return "transient";
  if (fragmentPath.startsWith("/run/systemd/generator/")) return "generated";
  return stateByLinks(node, name.user, found.id, definition);
}

function stateByLinks(node: MemoryNode, user: string | null, id: string, definition: UnitDefinition): string {
  if (linksTo(node, linkRoot(node, user), id).length > 0) return "enabled";
  if (user === null && linksTo(node, RUNTIME_ROOT, id).length > 0) return "enabled-runtime";
  if (node.files.get(`${linkRoot(node, user)}/${id}`)?.type === "link") return "linked";
  if (definition.linkDirectories.length + definition.aliases.length > 0) return "disabled";
  return definition.also.length > 0 ? "indirect" : "static";
}

/** Returns the paths of the links that enabling a unit creates. */
export function enablingLinks(root: string, id: string, definition: UnitDefinition): string[] {
  return [
    ...definition.linkDirectories.map((directory) => `${root}/${directory}/${id}`),
    ...definition.aliases.map((alias) => `${root}/${alias}`),
  ];
}

/**
 * Returns the existing links that enable a unit, regardless of its current [Install] section. Disabling removes them
 * all.
 */
export function linksTo(node: MemoryNode, root: string, id: string): string[] {
  return [...node.files.links()].filter((path) => {
    if (!path.startsWith(`${root}/`)) return false;
    if (isDependencyLink(path, id)) return true;
    const entry = node.files.get(path);
    const alias = directoryOf(path) === root && baseName(path) !== id;
    return alias && entry?.type === "link" && baseName(entry.target) === id;
  });
}

/** Returns whether a target wants or requires the unit. Otherwise systemd unloads it as soon as it is inactive. */
export function isReferenced(node: MemoryNode, { name, user }: UnitName): boolean {
  const roots = user === null ? [linkRoot(node, user), RUNTIME_ROOT] : [linkRoot(node, user)];
  return roots.some((root) => linksTo(node, root, name).some((path) => isDependencyLink(path, name)));
}

/** Returns the names of the units that targets want, which systemd keeps loaded even when they are inactive. */
export function wantedUnits(node: MemoryNode, user: string | null): string[] {
  const roots = user === null ? [linkRoot(node, user), RUNTIME_ROOT] : [linkRoot(node, user)];
  const links = [...node.files.links()].filter((path) => roots.some((root) => path.startsWith(`${root}/`)));
  return links.filter((path) => isDependencyLink(path, baseName(path))).map(baseName);
}

/** Returns whether a path has the form `….wants/NAME` or `….requires/NAME`. */
function isDependencyLink(path: string, id: string): boolean {
  return path.endsWith(`.wants/${id}`) || path.endsWith(`.requires/${id}`);
}

/** Returns whether a loaded unit's files have changed on disk since it was loaded. */
export function needsReload(node: MemoryNode, name: UnitName, found = findUnit(node, name)): boolean {
  const loaded = node.runtime.get(unitKey(name))?.loaded;
  // If the unit had no files when it was last loaded, systemd picks up new files without a reload.
  if (loaded === undefined || loaded.digest === NO_UNIT_FILES) return false;
  return loaded.digest !== (found?.kind === "found" ? found.unit.digest : NO_UNIT_FILES);
}

/** The digest of a unit whose files are gone or masked. */
export const NO_UNIT_FILES = "";

function find(node: MemoryNode, directories: readonly string[], name: string, viaAlias: boolean): FoundUnit {
  const path = fragment(node, directories, name);
  const entry = path === undefined ? undefined : node.files.get(path);
  if (path === undefined || entry === undefined) return { kind: "not-found", id: name };

  const target = entry.type === "link" ? linkTarget(path, entry.target) : path;
  const own = baseName(target);
  const fileName = baseName(path);
  const isAlias = own !== fileName && directories.some((directory) => target === `${directory}/${own}`);
  if (isAlias && !viaAlias) return find(node, directories, own, true);

  const file = node.files.follow(path);
  const isMask = target === "/dev/null" || (file?.type === "file" && file.content.size === 0);
  if (isMask) return { kind: "masked", id: name, fragmentPath: path };
  if (file?.type !== "file") return { kind: "not-found", id: name };
  return { kind: "found", id: name, unit: load(node, directories, name, path, file) };
}

/** Returns the path of a unit's file: its own file in any directory, or else its template's. */
function fragment(node: MemoryNode, directories: readonly string[], name: string): string | undefined {
  for (const fileName of candidates(name)) {
    const directory = directories.find((candidate) => node.files.get(`${candidate}/${fileName}`) !== undefined);
    if (directory !== undefined) return `${directory}/${fileName}`;
  }
  return undefined;
}

/** Returns the file names that can define a unit: its own name, then its template's. */
function candidates(name: string): string[] {
  const instance = /^([^@]+@)[^@]+(\.[a-z]+)$/.exec(name);
  return instance === null ? [name] : [name, `${instance[1]}${instance[2]}`];
}

function load(node: MemoryNode, directories: readonly string[], name: string, path: string, main: File): LoadedUnit {
  if (!node.files.hasDropIns) return loadedUnit(name, path, [main], []);

  const more = dropIns(node, directories, name).flatMap((dropIn) => {
    const file = node.files.follow(dropIn);
    return file?.type === "file" ? [{ dropIn, file }] : [];
  });
  const files = [main, ...more.map(({ file }) => file)];

  return loadedUnit(
    name,
    path,
    files,
    more.map(({ dropIn }) => dropIn),
  );
}

function dropIns(node: MemoryNode, directories: readonly string[], name: string): string[] {
  return candidates(name).flatMap((fileName) =>
    directories.flatMap((directory) => {
      const place = node.files.place(`${directory}/${fileName}.d/x`);
      if (place.kind === "no-folder") return [];
      const names = node.files.list(place.directory).filter((file) => file.endsWith(".conf"));
      return names.map((file) => `${place.directory}/${file}`);
    }),
  );
}

/** Caches parsed units, because thousands of simulated nodes share a few of them. */
const loadedUnits = new Map<string, LoadedUnit>();

function loadedUnit(
  name: string,
  fragmentPath: string,
  files: readonly File[],
  dropIns: readonly string[],
): LoadedUnit {
  // Like systemd, this includes the modification time, so rewriting identical content also needs a reload.
  const digest = files.map(({ content, modifiedMs }) => `${content.sha256}@${modifiedMs}`).join("+");
  const key = `${name} ${fragmentPath} ${digest} ${dropIns.join(" ")}`;
  const known = loadedUnits.get(key);
  if (known !== undefined) return known;
  const definition = parseUnitFile(name, files.map(({ content }) => contentText(content)).join("\n"));
  const unit = { fragmentPath, digest, definition, dropIns };
  loadedUnits.set(key, unit);
  return unit;
}
