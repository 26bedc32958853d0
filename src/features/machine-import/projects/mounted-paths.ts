import { isWithin } from "../../../kit/paths.ts";
import { HOST_PATH } from "../../../model/data/unasked-storage.ts";
import { isSystemPath } from "../../../resources/compose/data/moved-data.ts";
import { asText, type ComposeMap, composeMap } from "../../../resources/compose/project/compose-value.ts";
import { mountsOf, type Project } from "../../../resources/compose/project/service-inputs.ts";
import type { Mount } from "../../../resources/compose/project/stack-model.ts";
import { ancestorsOf } from "../machine/proposed-role.ts";
import { findSecretInFile } from "../secrets/secret-in-file.ts";
import type { NodeFiles, ReadObstacle } from "./node-files.ts";

/** Why a mounted path stays the node's own. */
export type MountObstacle = ReadObstacle | "writable" | "outside-data" | "private" | "secret" | "certificate";

/** What keeps a mount or a build context from being copied. */
export interface Uncopied {
  readonly reason: MountObstacle;
  /** The path that is the cause, and the place in it if that is known. */
  readonly path: string;
  readonly place?: string;
}

/** The content of files by their paths. */
export type Copies = ReadonlyMap<string, string>;

export interface MountsRead {
  /** The mounted paths within the project. */
  readonly own: readonly string[];
  readonly copied: ReadonlyMap<string, Copies>;
  readonly left: ReadonlyMap<string, Uncopied>;
  /** The project's mounts that a backup has only on request, each with some of its files. */
  readonly unsaved: ReadonlyMap<string, readonly string[]>;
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

  const isData = (path: string): boolean =>
    !HOST_PATH.test(path) && mounts.some((mount) => mount.source === path && mount.isWritable && !isRuntime(mount));

  const secrets = Object.values(composeMap(value.secrets)).map((secret) => asText(composeMap(secret).file));
  const read = (path: string): Copies | Uncopied => {
    // This shows whether `~` in such a name has meant another home, which no container's hash does.
    const isMissingSecret = secrets.includes(path) && node.stat(path, "/root") === "missing";
    if (isMissingSecret && !isWithin(path, directory)) return { reason: "missing", path };
    if (!isWithin(path, directory)) return { reason: isData(path) ? "outside-data" : "outside", path };
    const overlaps = (other: string): boolean => other !== "" && (isWithin(path, other) || isWithin(other, path));
    if (written.some(overlaps) || path === directory) return { reason: "writable", path };
    return secrets.some(overlaps) ? { reason: "secret", path } : readMount(path, directory, sources, node);
  };

  const copied = new Map<string, Copies>();
  const left = new Map<string, Uncopied>();
  for (const path of new Set(mounts.map(({ source }) => source))) {
    if (sources.has(path) || path === "/" || (isSystemPath(path) && !isWithin(path, directory))) continue;
    const result = read(path);
    if ("reason" in result) left.set(path, result);
    else copied.set(path, result);
  }

  // The project's own directory also has the role's files, which are no reason to include it.
  const sample = (path: string): readonly string[] => (path === directory ? [] : node.sampleFiles(path, directory));
  const unsaved = listUnsaved(mounts, directory).filter((path) => !sources.has(path));
  const own = mounts.map(({ source }) => source).filter((source) => isWithin(source, directory));
  return { own, copied, left, unsaved: new Map(unsaved.map((path) => [path, sample(path)])) };
}

function isRuntime({ target }: Mount): boolean {
  return isWithin(target, "/run") || isWithin(target, "/var/run");
}

/** A mount without a target is the directory behind a volume. */
function listUnsaved(mounts: readonly Mount[], directory: string): readonly string[] {
  const own = mounts.filter(({ source }) => isWithin(source, directory) && !isSystemPath(source));
  const holdsSockets = (mount: Mount): boolean =>
    mount.isWritable && isRuntime(mount) && !isWithin(mount.target, "/run/secrets");
  const saved = own.filter((mount) => mount.isWritable && !isRuntime(mount));

  return own
    .filter((mount) => (mount.target !== "" || mount.isObjectFile) && !holdsSockets(mount))
    .map(({ source }) => source)
    .filter((path) => !saved.some(({ source }) => isWithin(path, source)));
}

function readMount(mount: string, directory: string, sources: ReadonlySet<string>, node: NodeFiles): Copies | Uncopied {
  const top = node.stat(mount, directory);
  if (typeof top === "string") return { reason: top, path: mount };
  const entries = top.type === "directory" ? node.list(mount) : [];
  if (typeof entries === "string") return { reason: entries, path: mount };
  const setting = [mount, ...entries].find((path) => path.endsWith("/.gitignore"));
  if (setting !== undefined) return { reason: "odd-name", path: setting };
  return readCopies(mount, [mount, ...entries], directory, sources, node);
}

/** Reads the files among some paths of a project, if all of them may be committed. `top` is their mount or context. */
export function readCopies(
  top: string,
  wanted: readonly string[],
  directory: string,
  sources: ReadonlySet<string>,
  node: NodeFiles,
): Copies | Uncopied {
  const above = wanted.flatMap(ancestorsOf).filter((path) => isWithin(path, directory) && path !== directory);
  const stats = [...new Set([...above, ...wanted])].map((path) => [path, node.stat(path, directory)] as const);
  const paths: string[] = [];

  let size = 0;
  for (const [path, found] of stats) {
    if (typeof found === "string") return { reason: found, path };
    if (sources.has(path)) continue;
    const isDirectory = found.type === "directory";
    if ((Number.parseInt(found.mode, 8) & (isDirectory ? 1 : 4)) === 0) return { reason: "private", path };
    if (!isDirectory) paths.push(path);
    size += isDirectory ? 0 : found.size;
  }

  if (paths.length === 0) return { reason: "missing", path: top };
  return size > MAX_DIRECTORY_BYTES ? { reason: "too-large", path: top } : readTexts(paths, directory, node);
}

function readTexts(paths: readonly string[], directory: string, node: NodeFiles): Copies | Uncopied {
  const texts = new Map<string, string>();
  for (const [path, read] of paths.map((path) => [path, node.read(path, directory)] as const)) {
    if (typeof read === "string") return { reason: read, path };
    const place = /\.env(\.|$)/.test(path.slice(directory.length)) ? "by its name" : findSecretInFile(path, read.text);
    if (place !== null) return { reason: "secret", path, place };
    if (read.text.includes("-----BEGIN CERTIFICATE-----")) return { reason: "certificate", path };
    texts.set(path, read.text);
  }
  return texts;
}

/** Returns the first file that repeats one of a project's secrets. */
export function findKnownSecret(copies: Copies, secrets: readonly string[]): Uncopied | null {
  const [path] = [...copies].find(([, text]) => secrets.some((value) => text.includes(value))) ?? [];
  return path === undefined ? null : { reason: "secret", path, place: "it repeats an encrypted value" };
}
