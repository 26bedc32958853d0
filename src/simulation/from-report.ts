import { directoryOf } from "../kit/paths.ts";
import { putDirectories } from "./files/file-operations.ts";
import type { FileEntry } from "./files/file-tree.ts";
import type { MemoryNode } from "./memory-node.ts";

/** The fields of a stored drift item, which are untrusted input. */
export type ReportedFields = Readonly<Record<string, unknown>>;

/**
 * Sets a simulated path to the state in a drift report. A file with unknown content gets the reported digest, so it
 * differs in the same way.
 */
export function replayPath(node: MemoryNode, { path }: ReportedFields, observed: ReportedFields | null): void {
  if (typeof path !== "string") return;
  if (observed !== null) putDirectories(node, directoryOf(path));
  const place = node.files.place(path);
  if (place.kind !== "place") return;
  if (observed === null) removeAll(node, place.path);
  else node.files.put(place.path, entryOf(observed, node.files.get(path), node.nowMs));
}

/** Sets a simulated service's program and version to those in a drift report. */
export function replayService(node: MemoryNode, declared: ReportedFields, observed: ReportedFields | null): void {
  const { program, profile } = asReportedFields(declared);
  const { differs, version } = asReportedFields(observed);
  if (typeof program === "string" && Array.isArray(differs) && differs.includes("program"))
    putFileWithUnknownContent(node, program);
  if (typeof version === "string") node.saying.set(`version:${profile}`, version);
}

/** Creates a simulated regular file with unknown content and an optional known digest. */
export function putFileWithUnknownContent(node: MemoryNode, path: string, sha256?: string): void {
  putDirectories(node, directoryOf(path));
  const place = node.files.place(path);
  if (place.kind === "place") node.files.put(place.path, entryOf({ sha256 }, undefined, node.nowMs));
}

function removeAll(node: MemoryNode, path: string): void {
  for (const [below] of node.files.subtree(path)) node.files.remove(below);
}

function entryOf(observed: Readonly<Record<string, unknown>>, before: FileEntry | undefined, nowMs: number): FileEntry {
  const text = (key: string, otherwise: string): string => {
    const value = observed[key];
    return typeof value === "string" ? value : otherwise;
  };

  const owned = {
    mode: text("mode", "0644"),
    owner: text("owner", "root"),
    group: text("group", "root"),
    immutable: false,
  };

  const type = text("type", "file");
  if (type === "directory") return { ...owned, type };
  if (type === "link") return { ...owned, type, target: text("target", "/nowhere") };
  if (type !== "file") return { ...owned, type: "other" };

  const kept = before?.type === "file" ? before.content : undefined;
  const sha256 = text("sha256", "");
  const same = kept !== undefined && kept.sha256 === sha256;
  const content = same ? kept : { sha256: sha256 || "0".repeat(64), size: kept?.size ?? 0, bytes: () => UNKNOWN };
  return { ...owned, type, content, readable: true, modifiedMs: nowMs };
}

/** The placeholder bytes for unknown file content, which match no declared text. */
const UNKNOWN = new Uint8Array([0]);

export function asReportedFields(record: unknown): Readonly<Record<string, unknown>> {
  return typeof record === "object" && record !== null ? (record as Readonly<Record<string, unknown>>) : {};
}

export function replayPackage(node: MemoryNode, declared: ReportedFields, observed: ReportedFields | null): void {
  const name = String(declared.name).split(":")[0];
  const offered = node.repository.filter((pkg) => pkg.name === name).at(-1);
  if (offered === undefined) return;

  const key = `${offered.name}:${offered.architecture}`;
  if (observed === null) {
    node.packages.delete(key);
    return;
  }

  const version = typeof observed.version === "string" ? observed.version : offered.version;
  const status = typeof observed.status === "string" ? observed.status : "installed";
  const want = observed.hold === true ? "hold" : "install";

  const { architecture, provides } = offered;
  node.packages.set(key, {
    name: offered.name,
    version,
    architecture,
    provides,
    package: offered,
    want,
    flag: "ok",
    status,
  });
}
