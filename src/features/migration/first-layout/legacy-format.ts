import { parseJson } from "../../../kit/parse-json.ts";
import { HEARTBEATS_FILE } from "../../../model/observed/observed-layout.ts";
import type { ObservedFiles } from "../../../ports/observed-store.ts";

/** The file on the observed branch that marks a migrated fleet and lists the commits of the old refs. */
export const MIGRATION_RECORD = "migration.json";

export function isStatePath(path: string): boolean {
  return path.startsWith("nodes/") && path.endsWith("/state.json");
}

export function isReportPath(path: string): boolean {
  return path.startsWith("reports/") || (path.startsWith("nodes/") && path.endsWith("/report.json"));
}

/**
 * Returns true if the first release wrote these files. It also used version 1, so they are recognised by their fields.
 * Only one state and one report are sampled, because this runs on every read.
 */
export function isLegacyState(files: ObservedFiles): boolean {
  const { paths } = files;
  if (paths.includes(MIGRATION_RECORD)) return false;

  const has = (path: string | undefined, key: string): boolean =>
    files.read(path ?? "")?.includes(`"${key}":`) === true;
  const report = Object(parseJson(files.read(paths.find(isReportPath) ?? ""))) as Record<string, unknown>;
  return (
    has(paths.find(isStatePath), "verify_exit") ||
    has(HEARTBEATS_FILE, "drift_seen") ||
    (report.v === 1 && "digests" in report && !("against" in report || "address" in report)) ||
    paths.some((path) => path.startsWith("rollouts/") && has(path, "second_look"))
  );
}

export const BACKUP_PREFIX = "refs/rollcall/before-migration";
