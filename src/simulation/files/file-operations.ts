import { directoryOf } from "../../kit/paths.ts";
import type { OperationFailure } from "../../model/node/node-facts.ts";
import { textContent } from "../../model/text-content.ts";
import type { MemoryNode, OperationOf, OperationResult } from "../memory-node.ts";
import type { FileEntry, ResolvedPath } from "./file-tree.ts";

type Owner = { readonly owner: string; readonly group: string };

/** Simulates an atomic file write, which never follows a link at the path. */
export function writeFile(node: MemoryNode, operation: OperationOf<"write-file">): OperationResult {
  const { path, content, mode, owner, group } = operation;
  materializeAssumedFile(node, path);
  const place = node.files.place(path);
  if (place.kind === "no-folder") return parentMissing(path);

  const existing = node.files.get(path);
  if (existing !== undefined && operation.onlyNew === true) return null;
  if (existing !== undefined && existing.type !== "file") return inTheWay(path, existing);

  const obstacle =
    directoryWriteFailure(node, place) ?? noRoom(node, content.size, path) ?? unknownOwner(node, operation);
  if (obstacle !== null) return obstacle;
  if (existing?.immutable === true) return immutable(path);

  if (node.freeBytes !== null) node.freeBytes += (existing?.content.size ?? 0) - content.size;
  node.files.put(place.path, {
    type: "file",
    content,
    mode,
    owner,
    group,
    immutable: false,
    readable: true,
    modifiedMs: node.nowMs,
  });
  return null;
}

export function makeDirectory(node: MemoryNode, operation: OperationOf<"make-directory">): OperationResult {
  const { path, mode, owner, group } = operation;
  const existing = node.files.get(path);
  if (existing?.type === "link") return inTheWay(path, existing);
  if (existing !== undefined && existing.type !== "directory") return noDirectory(path);

  const place = node.files.place(path);
  if (place.kind === "no-folder") return parentMissing(path);

  if (existing === undefined) {
    const obstacle = directoryWriteFailure(node, place);
    if (obstacle !== null) return obstacle;
    // As on a real node, the directory is private until its owner and mode are set.
    node.files.put(place.path, { type: "directory", mode: "0700", owner: "root", group: "root", immutable: false });
    putAssumedBelow(node, path);
  }
  return setOwnerAndMode(node, path, { mode, owner, group });
}

export function removeFile(node: MemoryNode, path: string): OperationResult {
  const entry = node.files.get(path);
  const place = node.files.place(path);
  if (entry === undefined || place.kind === "no-folder") return null;
  if (entry.type === "directory" || entry.type === "other") return inTheWay(path, entry);

  const obstacle = directoryWriteFailure(node, place);
  if (obstacle !== null) return obstacle;
  if (entry.immutable) return immutable(path);

  if (entry.type === "file" && node.freeBytes !== null) node.freeBytes += entry.content.size;
  node.files.remove(place.path);
  return null;
}

export function removeDirectory(node: MemoryNode, path: string): OperationResult {
  const entry = node.files.get(path);
  const place = node.files.place(path);
  if (entry === undefined || place.kind === "no-folder") return null;
  if (entry.type === "link") return inTheWay(path, entry);
  if (entry.type !== "directory") return noDirectory(path);

  const obstacle = directoryWriteFailure(node, place);
  if (obstacle !== null) return obstacle;
  if (entry.immutable) return immutable(path);
  if (!node.files.isEmpty(place.path)) return failed("not-removable", `${path} is not empty`);

  node.files.remove(place.path);
  return null;
}

/** Creates a directory and its ancestors on a simulated node, owned by root with mode 0755. */
export function putDirectories(node: MemoryNode, path: string): void {
  if (node.files.follow(path) !== undefined) return;
  putDirectories(node, directoryOf(path));
  put(node, path, { type: "directory", mode: "0755", owner: "root", group: "root", immutable: false });
  if (node.files.get(path) !== undefined) putAssumedBelow(node, path);
}

function putAssumedBelow(node: MemoryNode, path: string): void {
  for (const below of node.assumedDirectories.get(path) ?? []) putDirectories(node, below);
}

/** Creates a file and its ancestor directories on a simulated node directly, without an operation's checks. */
export function putFile(node: MemoryNode, path: string, text: string): void {
  putDirectories(node, directoryOf(path));
  const owned = { mode: "0644", owner: "root", group: "root", immutable: false, readable: true };
  put(node, path, { type: "file", content: textContent(text), ...owned, modifiedMs: node.nowMs });
}

export function putLink(node: MemoryNode, path: string, target: string): void {
  put(node, path, { type: "link", target, mode: "0777", owner: "root", group: "root", immutable: false });
}

function put(node: MemoryNode, path: string, entry: FileEntry): void {
  const place = node.files.place(path);
  if (place.kind === "place") node.files.put(place.path, entry);
}

function setOwnerAndMode(node: MemoryNode, path: string, change: Owner & { readonly mode: string }): OperationResult {
  const entry = node.files.get(path);
  const place = node.files.place(path);
  if (entry?.type === "link") return inTheWay(path, entry);
  if (entry === undefined || place.kind !== "place") return failed("write-failed", `${path} is not there`);

  const stranger = unknownOwner(node, change);
  if (stranger !== null) return stranger;
  if (entry.immutable) return immutable(path);
  if (isReadOnly(node, place.path)) return readOnly(path);

  node.files.put(place.path, { ...entry, ...change });
  return null;
}

/** Returns the failure if a directory is immutable or read-only, and otherwise null. */
function directoryWriteFailure(
  node: MemoryNode,
  { directory }: Extract<ResolvedPath, { kind: "place" }>,
): OperationResult {
  if (node.files.get(directory)?.immutable === true) return immutable(directory);
  return isReadOnly(node, directory) ? readOnly(directory) : null;
}

/** Returns a `disk-full` failure if the new file does not fit. The old file still takes space until the rename. */
function noRoom(node: MemoryNode, size: number, path: string): OperationResult {
  const full = node.freeBytes !== null && size > node.freeBytes;
  return full ? failed("disk-full", `the file system has no room for ${path}`) : null;
}

function inTheWay(path: string, entry: FileEntry): NonNullable<OperationResult> {
  if (entry.type === "link") return failed("link-in-the-way", `${path} is a link to ${entry.target}`);
  if (entry.type === "directory") return failed("directory-in-the-way", `${path} is a directory`);
  return failed("special-in-the-way", `${path} is neither a file nor a directory`);
}

function noDirectory(path: string): NonNullable<OperationResult> {
  return failed("special-in-the-way", `${path} is no directory`);
}

function parentMissing(path: string): NonNullable<OperationResult> {
  return failed("parent-missing", `${directoryOf(path)} does not exist or is not a directory; declare it above`);
}

function isReadOnly(node: MemoryNode, real: string): boolean {
  return [...node.readOnly].some(
    (directory) => real === directory || real.startsWith(directory === "/" ? "/" : `${directory}/`),
  );
}

function unknownOwner(node: MemoryNode, { owner, group }: Owner): OperationResult {
  const known = (names: { has(name: string): boolean }, name: string) =>
    names.has(name) || node.assumedOwners.has(name) || /^\d+$/.test(name);
  if (!known(node.users, owner)) return failed("no-such-owner", `no user ${owner}`);
  return known(node.groups, group) ? null : failed("no-such-owner", `no group ${group}`);
}

function failed(code: OperationFailure, detail: string): NonNullable<OperationResult> {
  return { code, detail };
}

function immutable(path: string): NonNullable<OperationResult> {
  return failed("immutable", `${path} is immutable`);
}

function readOnly(path: string): NonNullable<OperationResult> {
  return failed("read-only", `${path} is on a read-only file system`);
}

/** Turns an assumed file into a regular entry of the simulated file tree, before it is changed. */
export function materializeAssumedFile(node: MemoryNode, path: string): void {
  const entry = node.assumed.get(path);
  node.assumed.delete(path);
  if (entry === undefined || node.files.get(path) !== undefined) return;
  putDirectories(node, directoryOf(path));
  put(node, path, entry);
}
