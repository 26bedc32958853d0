import { NO_HEALTH_DATA } from "../../model/node/node-facts.ts";
import { unitKey } from "../../model/node/node-query.ts";
import { STATE_DIRECTORY } from "../../model/node/state-directory.ts";
import { HEALTH_UNCONFIRMED_FILE, type ServiceWatchSettings } from "../../model/upgrade-operation.ts";
import { putFile, removeFile } from "../files/file-operations.ts";
import type { FileEntry } from "../files/file-tree.ts";
import type { MemoryNode, OperationOf, OperationResult } from "../memory-node.ts";
import { advanceTime } from "../passing-time.ts";
import { reloadDaemon, startUnit, stopUnit } from "../units/unit-operations.ts";

export function keepBackup(node: MemoryNode, { backup, paths, profile }: OperationOf<"keep-backup">): OperationResult {
  if (node.touched.has(backup)) return null;
  const key = `version:${profile}`;
  const files = new Map(paths.map((path) => [path, node.files.get(path)]));
  node.backups.set(backup, { files, said: [key, node.saying.get(key)] });
  const sums = [...files].map(([path, entry]) => [path, entry?.type === "file" ? entry.content.sha256 : "absent"]);
  putFile(node, `${STATE_DIRECTORY}/upgrade-backup/${backup}/manifest.json`, JSON.stringify(Object.fromEntries(sums)));
  return null;
}

export function fetchProgram(node: MemoryNode, { path, artifacts }: OperationOf<"fetch-program">): OperationResult {
  if (node.fetchesNothing !== null) return { code: "no-downloader", detail: "it has neither curl nor wget" };
  const own = artifacts.find(({ architecture }) => architecture === "any" || architecture === node.architecture);
  if (own === undefined)
    return { code: "wrong-program", detail: `the upgrade has no program for ${node.architecture}` };
  const content = { sha256: own.sha256, size: 0, bytes: () => new Uint8Array() };
  node.staged.set(path, staged(node, path, content, "0755"));
  return null;
}

export function stageFile(node: MemoryNode, { path, content }: OperationOf<"stage-file">): OperationResult {
  node.staged.set(path, staged(node, path, content, "0644"));
  return null;
}

export function stageBackup(
  node: MemoryNode,
  { backup, paths, unedited = [], overwritesEdits }: OperationOf<"stage-backup">,
): OperationResult {
  const kept = node.backups.get(backup);
  if (kept === undefined) return { code: "backup-missing", detail: `there is no backup ${backup}` };

  const sumOf = (entry: FileEntry | undefined): string | null => (entry?.type === "file" ? entry.content.sha256 : null);
  const edited = unedited.filter(
    ({ path, installed }) =>
      ![null, ...installed.map(({ sha256 }) => sha256), sumOf(kept.files.get(path))].includes(
        sumOf(node.files.get(path)),
      ),
  );
  if (edited.length > 0 && !overwritesEdits)
    return { code: "edited-since", detail: `changed after the upgrade: ${edited.map(({ path }) => path).join(" ")}` };

  for (const path of paths) node.staged.set(path, kept.files.get(path) ?? null);
  return null;
}

export function placeStaged(node: MemoryNode, { paths }: OperationOf<"place-staged">): OperationResult {
  for (const path of paths) {
    const entry = node.staged.get(path);
    const place = node.files.place(path);
    if (entry === undefined || place.kind !== "place") continue;
    if (entry === null) node.files.remove(place.path);
    else node.files.put(place.path, entry);
    node.staged.delete(path);
  }
  return null;
}

export function dropStaged(node: MemoryNode, { paths }: OperationOf<"drop-staged">): OperationResult {
  for (const path of paths) node.staged.delete(path);
  return null;
}

export function stopService(node: MemoryNode, { unit, backup }: OperationOf<"stop-service">): OperationResult {
  node.touched.add(backup);
  putFile(node, healthPendingFlagPath(backup), "");
  return stopUnit(node, unit);
}

const HEALTHY: ReadonlySet<string> = new Set(["ok", "degraded", "synced", "syncing"]);

/** Simulates the health wait of an upgrade, throughout which the service must keep running. */
export function watchService(node: MemoryNode, operation: OperationOf<"watch-service">): OperationResult {
  const { unit, backup, waitMs, restarts } = operation;
  advanceTime(node, waitMs);
  const running = node.runtime.get(unitKey(unit));
  if (running?.activeState !== "active" || running.restarts >= restarts)
    return { code: "unhealthy", detail: `${unit.name}: it ended; its log ends with: ${running?.crash?.says ?? ""}` };
  return simulateHealthChecks(node, backup, operation, unit.name);
}

/** Simulates the version and health checks of a service that has survived the health wait. */
export function simulateHealthChecks(
  node: MemoryNode,
  backup: string,
  operation: ServiceWatchSettings,
  name: string,
): OperationResult {
  const { check, version } = operation;
  const reportedVersion = version ?? node.backups.get(backup.replace(/back$/, "forward"))?.said[1];
  if (reportedVersion === undefined) node.saying.delete(check);
  else node.saying.set(check, reportedVersion);

  const words = [operation.application, operation.sync].map((line) => node.commands.get(line ?? "")?.output ?? "ok");
  if (words.some((word) => word === "critical" || word === "stalled"))
    return { code: "unhealthy", detail: `${name}: ${words.join(", ")}` };
  if (words.some((word) => !HEALTHY.has(word))) return { code: NO_HEALTH_DATA, detail: "a health check says nothing" };

  removeFile(node, healthPendingFlagPath(backup));
  return null;
}

export function undoStart(node: MemoryNode, { unit, backup }: OperationOf<"undo-start">): OperationResult {
  return node.touched.has(backup) ? stopUnit(node, unit) : null;
}

export function undoFiles(node: MemoryNode, { backup, paths }: OperationOf<"undo-files">): OperationResult {
  if (!node.touched.has(backup)) return null;
  return stageBackup(node, { do: "stage-backup", backup, paths }) ?? placeStaged(node, { do: "place-staged", paths });
}

export function undoStop(node: MemoryNode, { unit, backup, waitMs }: OperationOf<"undo-stop">): OperationResult {
  if (!node.touched.has(backup)) return null;

  restoreCheckOutput(node, backup);
  const result = reloadDaemon(node, null) ?? startUnit(node, unit);
  if (result !== null) return result;

  advanceTime(node, waitMs);
  if (node.runtime.get(unitKey(unit))?.activeState !== "active")
    return { code: "unhealthy", detail: `${unit.name}: the version before does not last either` };

  node.touched.delete(backup);
  removeFile(node, healthPendingFlagPath(backup));
  return null;
}

export function restoreCheckOutput(node: MemoryNode, backup: string): void {
  const [key = "", words] = node.backups.get(backup)?.said ?? [];
  if (words === undefined) node.saying.delete(key);
  else node.saying.set(key, words);
}

export function healthPendingFlagPath(backup: string): string {
  return `${STATE_DIRECTORY}/upgrade-backup/${backup}/${HEALTH_UNCONFIRMED_FILE}`;
}

/** Returns the entry for a staged file, with the mode and owner of the file that it replaces. */
function staged(
  node: MemoryNode,
  path: string,
  content: Extract<FileEntry, { type: "file" }>["content"],
  mode: string,
): FileEntry {
  const old = node.files.get(path);
  const owned = old?.type === "file" ? old : { mode, owner: "root", group: "root", immutable: false, readable: true };
  return { ...owned, type: "file", content, modifiedMs: node.nowMs };
}
