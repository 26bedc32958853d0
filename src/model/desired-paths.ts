import { cached } from "../kit/cached.ts";
import { isWithin } from "../kit/paths.ts";
import { MAX_YAML_SIZE } from "../kit/yaml-text.ts";
import type { FileContent } from "./file-content.ts";
import { readYaml } from "./yaml/read-yaml.ts";
import type { YamlValue } from "./yaml/values.ts";

// Desired state is the three directories of a fleet, and the tracked files that its roles reference. A referenced file has
// a repository path, from the repository's root, and a listed path below `host-roles/ROLE/files/`.

/** The directories of a fleet repository in which any change must increment the generation. */
export const DESIRED_DIRECTORIES = ["roster", "host-roles", "parcels"] as const;

/** `path` is relative to the fleet. */
export function isInDesiredDirectory(path: string): boolean {
  return DESIRED_DIRECTORIES.some((directory) => isWithin(path, directory));
}

/** Returns whether a path of the repository is below `host-roles/<role>/files/`. */
export function isShippedByRole(path: string): boolean {
  return /^host-roles\/[^/]+\/files\//.test(path);
}

/** Only the files that roles ship have a mode. `real` is the real path of a desired-state file. */
export function keepsExecutableBit(real: string): boolean {
  return isShippedByRole(real) || !isInDesiredDirectory(real);
}

export function isRoleManifest(path: string): boolean {
  return /^host-roles\/[^/]+\.yaml$/.test(path);
}

/** An entry of a role whose `source` starts with a slash. */
export interface SourceReference {
  readonly manifest: string;
  /** The entry's position in `resources`. */
  readonly index: number;
  /** The repository path of `source`, which is empty for the root. */
  readonly source: string;
  /** The repository paths of the files and directories that it takes. */
  readonly shipped: readonly string[];
  /** The listed path of `source`. */
  readonly listed: string;
}

/** Removes the leading `./` and the final slash that a shell's completion writes. */
export function trimPath(written: string): string {
  return written.replace(/^\.\/|(?<=[^/])\/$/g, "");
}

export function isRepositorySource(source: unknown): source is `/${string}` {
  return typeof source === "string" && source.startsWith("/");
}

/**
 * Returns where a source is listed within its role's files. An entry with a name, such as a stack, is listed under it,
 * where a copy would be, so moving it changes no listed file.
 * Any other source keeps its leading slash, and so cannot collide with a real file.
 */
export function listedSourceOf(entry: { readonly name?: unknown }, source: string): string {
  return entry.name !== undefined && isRepositorySource(source) ? String(entry.name) : source;
}

/** Returns whether a listed path is one that only a reference can fill. */
export function needsReference(listed: string): boolean {
  return /^host-roles\/[^/]+\/files\/\//.test(listed);
}

/** Most manifests have no reference, and need not be parsed. The loader refuses one that this pattern does not find. */
const POSSIBLE_REFERENCE = /source["']?\s*:\s*(["']?\/|[&*|>#])/;

/** A relative path without `.`, `..`, patterns or Jinja. */
const LITERAL_PATH = /^(?!(?:.*\/)?\.{0,2}(?:\/|$))[^\\*?{\p{Cc}]+$/u;

const referenceCache = new WeakMap<FileContent, Map<string, readonly SourceReference[]>>();

/** Reads the references of a manifest. It renders and validates nothing, because the counters ask about every commit. */
export function readReferences(manifest: string, content: FileContent | undefined): readonly SourceReference[] {
  if (content === undefined || content.size > MAX_YAML_SIZE) return [];

  const known = cached(referenceCache, content, () => new Map<string, readonly SourceReference[]>());
  return cached(known, manifest, () => {
    if (!POSSIBLE_REFERENCE.test(new TextDecoder().decode(content.bytes()))) return [];

    const resources = readYaml(manifest, content).source?.value.resources;
    if (!Array.isArray(resources)) return [];
    return resources.map((entry, index) => parseReference(manifest, index, entry)).filter((found) => found !== null);
  });
}

/** Reads the references of all manifests among the paths. */
export function readAllReferences(
  paths: Iterable<string>,
  read: (path: string) => FileContent | undefined,
): readonly SourceReference[] {
  return [...paths].filter(isRoleManifest).flatMap((manifest) => readReferences(manifest, read(manifest)));
}

function parseReference(manifest: string, index: number, value: YamlValue): SourceReference | null {
  const entry: Readonly<Record<string, unknown>> = Object(value);
  const { name, ship } = entry;
  if (!isRepositorySource(entry.source)) return null;
  if (name !== undefined && !LITERAL_PATH.test(String(name))) return null;
  if (ship !== undefined && !(Array.isArray(ship) && ship.every((path) => typeof path === "string"))) return null;

  const source = trimPath(entry.source).slice(1);
  const shipped =
    ship === undefined ? [source] : ship.map(trimPath).map((path) => (source === "" ? path : `${source}/${path}`));
  if (!shipped.every((path) => LITERAL_PATH.test(path))) return null;

  const listed = `${manifest.replace(/\.yaml$/, "")}/files/${listedSourceOf(entry, `/${source}`)}`;
  return { manifest, index, source, shipped, listed };
}

/** Returns the sorted repository paths that the references add to desired state. */
export function referencedPaths(references: readonly SourceReference[]): readonly string[] {
  return [...new Set(references.flatMap(({ shipped }) => shipped))].sort();
}

/** Returns the listed paths of a file of the repository. It has one for each role or stack that references it. */
export function listedPathsOf(references: readonly SourceReference[], path: string): readonly string[] {
  const paths = references
    .filter(({ shipped }) => shipped.some((root) => isWithin(path, root)))
    .map(({ source, listed }) => (source === "" ? `${listed}/${path}` : listed + path.slice(source.length)));
  return [...new Set(paths)];
}

/** Returns the repository path from which a reference would fill a listed path. */
export function repositoryPathOf(references: readonly SourceReference[], path: string): string | undefined {
  for (const { source, shipped, listed } of references) {
    if (!isWithin(path, listed)) continue;

    const found = (source + path.slice(listed.length)).replace(/^\//, "");
    if (shipped.some((root) => isWithin(found, root))) return found;
  }
  return undefined;
}

/** Returns the repository paths whose files are listed at or below a path. */
export function referencedPathsBelow(references: readonly SourceReference[], path: string): readonly string[] {
  const directory = path.replace(/\/$/, "");
  const whole = referencedPaths(references.filter(({ listed }) => isWithin(listed, directory)));
  const part = repositoryPathOf(references, directory);
  return part === undefined ? whole : [...whole, part];
}

/**
 * Returns the directory that forbids a reference to a repository path. Nodes must not get the fleet's own files, and
 * `keep` must not write a node's text into a workflow. `prefix` is the fleet's directory.
 */
export function findReservedDirectory(path: string, prefix: string): string | undefined {
  const reserved = [...DESIRED_DIRECTORIES.map((directory) => prefix + directory), ".git", ".github"];
  return reserved.find((directory) => isWithin(path, directory) || isWithin(directory, path));
}

/** Returns whether a file is only there to keep its directory in git, and need not be shipped. */
export function keepsEmptyDirectory(path: string): boolean {
  return /(^|\/)\.(gitkeep|keep|gitignore)$/.test(path);
}
