import { isWithin } from "../../../kit/paths.ts";
import { isSystemPath } from "../../../resources/compose/data/moved-data.ts";
import { asText, type ComposeMap, composeMap } from "../../../resources/compose/project/compose-value.ts";
import { mountsOf, type Project } from "../../../resources/compose/project/service-inputs.ts";
import { ancestorsOf } from "../proposed-role.ts";
import { findSecretInFile } from "../secret-in-file.ts";
import type { NodeFiles, ReadObstacle } from "./node-files.ts";

/** Why a mounted path stays the node's own. */
export type MountObstacle = ReadObstacle | "writable" | "private" | "secret" | "certificate";

export interface MountsRead {
  /** For each mount that can be copied, the content of its files by their paths. */
  readonly copied: ReadonlyMap<string, ReadonlyMap<string, string>>;
  readonly left: ReadonlyMap<string, MountObstacle>;
}

const MAX_DIRECTORY_BYTES = 1024 * 1024;

/**
 * Reads the settings that services mount. A directory is copied whole or not at all, because one file that cannot be
 * copied suggests that something else maintains it. `sources` are the files that are imported anyway.
 */
export function readMounts(
  project: Project,
  services: readonly ComposeMap[],
  sources: ReadonlySet<string>,
  node: NodeFiles,
): MountsRead {
  const { directory, value } = project;
  const mounts = services.flatMap((service) => mountsOf(service, project)).filter(({ kind }) => kind === "path");
  const written = mounts.flatMap(({ source, isWritable }) => (isWritable && isWithin(source, directory) ? source : []));
  const secrets = Object.values(composeMap(value.secrets)).map((secret) => asText(composeMap(secret).file));
  const read = (path: string): ReadonlyMap<string, string> | MountObstacle => {
    if (!isWithin(path, directory)) return "outside";
    const overlaps = (other: string): boolean => other !== "" && (isWithin(path, other) || isWithin(other, path));
    if (written.some(overlaps) || path === directory) return "writable";
    return secrets.some(overlaps) ? "secret" : readMount(path, directory, sources, node);
  };
  const [copied, left] = [new Map<string, ReadonlyMap<string, string>>(), new Map<string, MountObstacle>()];
  for (const path of new Set(mounts.map(({ source }) => source))) {
    if (sources.has(path) || (isSystemPath(path) && !isWithin(path, directory))) continue;
    const result = read(path);
    if (typeof result === "string") left.set(path, result);
    else copied.set(path, result);
  }
  return { copied, left };
}

function readMount(
  mount: string,
  directory: string,
  sources: ReadonlySet<string>,
  node: NodeFiles,
): ReadonlyMap<string, string> | MountObstacle {
  const top = node.stat(mount, directory);
  if (typeof top === "string") return top;
  const entries = top.type === "directory" ? node.list(mount) : [];
  if (typeof entries === "string") return entries;
  return readCopies([mount, ...entries], directory, sources, node);
}

/** Reads the files among some paths of a project, if all of them may be committed. */
export function readCopies(
  wanted: readonly string[],
  directory: string,
  sources: ReadonlySet<string>,
  node: NodeFiles,
): ReadonlyMap<string, string> | MountObstacle {
  const above = wanted.flatMap(ancestorsOf).filter((path) => isWithin(path, directory) && path !== directory);
  const stats = [...new Set([...above, ...wanted])].map((path) => [path, node.stat(path, directory)] as const);
  const paths: string[] = [];
  let size = 0;
  for (const [path, found] of stats) {
    if (typeof found === "string") return found;
    if (sources.has(path)) continue;
    const isDirectory = found.type === "directory";
    if ((Number.parseInt(found.mode, 8) & (isDirectory ? 1 : 4)) === 0) return "private";
    if (!isDirectory) paths.push(path);
    size += isDirectory ? 0 : found.size;
  }
  if (paths.length === 0) return "missing";
  return size > MAX_DIRECTORY_BYTES ? "too-large" : readTexts(paths, directory, node);
}

function readTexts(
  paths: readonly string[],
  directory: string,
  node: NodeFiles,
): ReadonlyMap<string, string> | MountObstacle {
  const texts = new Map<string, string>();
  for (const [path, read] of paths.map((one) => [one, node.read(one, directory)] as const)) {
    if (typeof read === "string") return read;
    if (findSecretInFile(path, read.text) !== null || /\.env(\.|$)/.test(path.slice(directory.length))) return "secret";
    if (read.text.includes("-----BEGIN CERTIFICATE-----")) return "certificate";
    texts.set(path, read.text);
  }
  return texts;
}
