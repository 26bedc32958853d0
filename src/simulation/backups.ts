// The simulations of `shell/backup/`. A simulated node has no repository: its backups succeed, and list one snapshot, besides those of releases.
// Before a first start, it knows of no backup unless its value `backed-up` has the answer.

import { sha256Hex } from "../kit/digest.ts";
import { isWithin } from "../kit/paths.ts";
import {
  BACKUP_DIRECTORY,
  DATA_DIRECTORY,
  type DataFile,
  dataFilePath,
  IS_CLOSED,
  IS_ROLLBACK,
  SKIPS_JOBS,
} from "../model/data/data-status.ts";
import { stackRecordPath } from "../model/node/stack-facts.ts";
import { contentText } from "../model/text-content.ts";
import { putFile, removeFile } from "./files/file-operations.ts";
import type { MemoryNode, OperationResult } from "./memory-node.ts";

export interface BackupActivation {
  /** The declared file with the repository and its secrets. */
  readonly file: string;
  readonly settings: string;
  /** The node's name, and then its aliases. */
  readonly names: readonly string[];
  /** Set if no repository may be created. */
  readonly mustExist?: boolean;
}

export interface BackupCommand {
  readonly command: "save" | "drill" | "accept" | "hand-over";
  readonly names: readonly string[];
  /** The writers that run again after data is handed over. */
  readonly units?: readonly string[];
}

export interface RestoreRequest {
  readonly name: string;
  /** The name of the node in the repository's address. */
  readonly repository: string;
  readonly snapshot: string;
  /** The values of `--snapshot` and `--from`, by which a repeated command is recognized. */
  readonly asked?: string | null;
  readonly from?: string | null;
  /** Whether the node has data that the operator has agreed to replace. */
  readonly overwrites: boolean;
  readonly spared: SparedPaths;
  /** The users and groups that roles declare. Their restored files follow the name, not the number. */
  readonly accounts?: readonly string[];
  /** Set if the role returns to an earlier release, which must not start without the data. */
  readonly isRollback?: boolean;
  /** Set if the data is from before a release, so that the stack's jobs have already run on it. */
  readonly skipsJobs?: boolean;
}

/** What the node's roles declare in the storage. The content of the `directories` is data. */
export interface SparedPaths {
  readonly whole: readonly string[];
  readonly directories: readonly string[];
}

export function requestText({
  repository,
  snapshot,
  asked,
  from,
  overwrites,
  spared,
  accounts = [],
  isRollback,
  skipsJobs,
}: RestoreRequest): string {
  const lines = [
    `snapshot ${snapshot}`,
    `repository ${repository}`,
    `overwrites ${overwrites ? "yes" : "no"}`,
    ...(asked ? [`asked ${asked}`] : []),
    ...(from ? [`from ${from}`] : []),
    ...(isRollback ? [IS_ROLLBACK] : []),
    ...(skipsJobs ? [SKIPS_JOBS] : []),
  ];

  const kept = [
    ...spared.whole.map((path) => `keep ${path}`),
    ...spared.directories.map((path) => `directory ${path}`),
    ...accounts.map((name) => `account ${name}`),
  ];
  return `${[...lines, ...kept].join("\n")}\n`;
}

const ENV = `${BACKUP_DIRECTORY}/env`;
const SETTINGS = `${BACKUP_DIRECTORY}/settings`;

function textOf(node: MemoryNode, path: string): string | undefined {
  const entry = node.files.get(path);
  return entry?.type === "file" ? contentText(entry.content) : undefined;
}

/** Returns the name of the node's repository, if it has a backup. */
export function repositoryOf(node: MemoryNode): string | undefined {
  return /^name (.*)/m.exec(textOf(node, SETTINGS) ?? "")?.[1];
}

function secondsOf(node: MemoryNode): number {
  return Math.floor(node.nowMs / 1000);
}

function forget(node: MemoryNode, name: string, ...files: readonly DataFile[]): void {
  for (const file of files) removeFile(node, dataFilePath(name, file));
}

export function simulateActivation(node: MemoryNode, { file, settings, names }: BackupActivation): OperationResult {
  putFile(node, ENV, textOf(node, file) ?? "");
  putFile(node, SETTINGS, `${settings}\nname ${names[0]}\nsince ${secondsOf(node)}\n`);
  return null;
}

export function simulateRemoval(node: MemoryNode): OperationResult {
  return removeFile(node, ENV) ?? removeFile(node, SETTINGS);
}

export function simulateCommand(node: MemoryNode, { command, names }: BackupCommand): OperationResult {
  for (const name of names) {
    const line = `${secondsOf(node)} ${sha256Hex(name)}`;
    if (command === "save") putFile(node, dataFilePath(name, "saved"), `${line}\n`);
    if (command === "save") forget(node, name, "failure", "accepted");
    if (command === "drill") putFile(node, dataFilePath(name, "drilled"), `${line} drilled\n`);
    if (command === "drill") forget(node, name, "damaged", "drill-failure");
    if (command === "hand-over") putFile(node, dataFilePath(name, "handed-over"), `${sha256Hex(name)}\n`);
    if (command === "hand-over") forget(node, name, "finished");
    if (command === "hand-over")
      node.engine.containers = node.engine.containers.filter(({ stack }) => `compose:${stack}` !== name);
    if (command !== "accept") continue;
    forget(node, name, "request", "finished", "saved", "handed-over");
    const hasStarted = name.startsWith("directory:") && textOf(node, dataFilePath(name, "declared")) !== undefined;
    if (!hasStarted) putFile(node, dataFilePath(name, "accepted"), `${line}\n`);
  }
  return null;
}

export function simulateRequest(node: MemoryNode, request: RestoreRequest): OperationResult {
  forget(node, request.name, "replaced", "finished");
  putFile(node, dataFilePath(request.name, "request"), requestText(request));
  return null;
}

function requestOf(node: MemoryNode, name: string): string | undefined {
  return /^snapshot (.*)/.exec(textOf(node, dataFilePath(name, "request")) ?? "")?.[1];
}

function releasesOf(node: MemoryNode, name: string): readonly string[] {
  return textOf(node, dataFilePath(name, "releases"))?.split("\n").filter(Boolean) ?? [];
}

export function nextSnapshot({ starts }: MemoryNode, name: string): string {
  return sha256Hex(`${name} ${starts}`);
}

/** Notes the images of a stack's record as those that wrote its next snapshot. */
export function noteImages(node: MemoryNode, stack: string): void {
  const services = textOf(node, stackRecordPath(stack))?.matchAll(/^service (\S+) \S+ \S+ (\S+)/gm) ?? [];
  const lines = [...services].map(([, service, image]) => `image ${service} ${image}`);
  // The later lines are those of the release that is about to start.
  const records = Array.from(node.releases, ([role, [first]]) => `release ${role} ${JSON.stringify(first)}`);
  node.values.set(`images ${nextSnapshot(node, `compose:${stack}`)}`, [...lines, ...records].join("\n"));
}

export function noteRelease(node: MemoryNode, name: string, generation: number): void {
  const lines = [`${requestOf(node, name)} ${generation}`, ...releasesOf(node, name)];
  putFile(node, dataFilePath(name, "releases"), lines.join("\n"));
}

export function simulateRestore(node: MemoryNode, name: string): OperationResult {
  const releases = releasesOf(node, name);
  if (releases.length > 0 && !textOf(node, dataFilePath(name, "request"))?.includes(IS_CLOSED)) {
    const restored = releases.findIndex((line) => line.startsWith(`${requestOf(node, name)} `));
    putFile(node, dataFilePath(name, "releases"), restored < 0 ? "" : releases.slice(restored + 1).join("\n"));
  }

  const request = textOf(node, dataFilePath(name, "request")) ?? "";
  const replaced = request.includes("overwrites yes") ? sha256Hex(`replaced ${name}`) : "";
  if (replaced !== "") putFile(node, dataFilePath(name, "replaced"), `${replaced}\n`);
  putFile(node, dataFilePath(name, "finished"), `run ${node.fence?.runId}\nreplaced ${replaced}\n${request}`);
  forget(node, name, "request", "begun", "saved", "drilled", "handed-over");
  return null;
}

export function readDataFiles(node: MemoryNode): readonly string[] {
  if (node.files.get(DATA_DIRECTORY) === undefined) return [];
  return node.files.entries().flatMap(([path, entry]) => {
    if (entry.type !== "file" || !isWithin(path, DATA_DIRECTORY)) return [];
    const lines = path.endsWith("/declared")
      ? [entry.content.sha256]
      : contentText(entry.content).trimEnd().split("\n");
    return lines.map((line) => `${path.slice(DATA_DIRECTORY.length + 1).replace("/", " ")} ${line}`);
  });
}

export function readSettings(node: MemoryNode, file: string): readonly string[] {
  const lines = textOf(node, SETTINGS)?.trimEnd().split("\n") ?? [];
  return lines.length > 0 && textOf(node, file) === textOf(node, ENV) ? [...lines, "current"] : lines;
}

export function readFilling(node: MemoryNode, directory: string): readonly string[] {
  if (node.files.get(directory) === undefined) return ["missing"];
  const files = node.files.entries().filter(([path, { type }]) => type !== "directory" && isWithin(path, directory));
  if (files.length === 0) return ["empty"];
  const hasData = files.some(
    ([path, entry]) => entry.type === "file" && !node.written.get(path)?.includes(entry.content.sha256),
  );
  return [hasData ? "filled" : "declared"];
}

export function readMountFilling(node: MemoryNode, key: string): readonly string[] {
  const [stack = ""] = key.split(" ");
  return node.files.get(stackRecordPath(stack)) === undefined ? readFilling(node, key.slice(stack.length + 1)) : [];
}

/** A simulated snapshot has all storage that the data has ever had. */
function listStorage({ engine }: MemoryNode, name: string): readonly string[] {
  if (name.startsWith("directory:")) return [name.replace("directory:", "")];
  return [...engine.configurations.values()].flatMap(({ mounts }) => mounts.map(({ source }) => source));
}

export function readRepository(node: MemoryNode, key: string): readonly string[] {
  const [command, name = "", repository, snapshot] = key.split(" ");
  if (command === "backed-up") return (node.values.get(command) ?? "done").split("\n");

  const images = node.values.get(`images ${snapshot}`)?.split("\n") ?? [];
  if (command === "contents") return [...images, ...listStorage(node, name).map((storage) => `has ${storage}`), "done"];
  const ids = [sha256Hex(name), ...releasesOf(node, name).map((line) => line.slice(0, 64))];
  const closed = textOf(node, dataFilePath(name, "request"))?.includes(IS_CLOSED) ? [requestOf(node, name)] : [];
  const restored = /^snapshot (.*)/m.exec(textOf(node, dataFilePath(name, "finished")) ?? "")?.slice(1) ?? [];
  const timeAndSize = node.values.get("snapshot-time-and-size") ?? "0 0";
  const snapshots = [...new Set([...ids, ...closed, ...restored])].map(
    (id) => `snapshot ${id} 1-00000000 1 complete ${timeAndSize}`,
  );
  const replaced = textOf(node, dataFilePath(name, "replaced"))?.trim();
  if (replaced !== undefined) snapshots.push(`snapshot ${replaced} 1-00000000 1 replaced 0 0`);

  const unreadable = node.values.get("unreadable-snapshots");
  const listed = unreadable === undefined ? snapshots : ["unreadable", ...(unreadable === "all" ? [] : snapshots)];
  return [`repository ${repository ?? repositoryOf(node)}`, ...listed, "done"];
}
