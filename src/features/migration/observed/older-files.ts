import {
  DATA_LEDGER_FILE,
  FLEET_STATE_FILE,
  FREEZES_FILE,
  HEARTBEATS_FILE,
  nodeOfFile,
  PROXIES_FILE,
  RENDERED_ROLES_FILE,
  STACKS_FILE,
  UPDATES_FILE,
} from "../../../model/observed/observed-layout.ts";
import type { ObservedFiles } from "../../../ports/observed-store.ts";

/** A level that rose when 0.3.0 (1) or 0.7.0 (2) reconciled a new generation. */
export const REPAIRS_FILE = "repairs-allowed";
/** The last commit that 0.3.0 or earlier may have reconciled, in a fleet with `drain` or `max_unavailable`. */
export const DRAIN_BASELINE_FILE = "drain-baseline";
/** The last generation that 0.3.0 or earlier may have reconciled, in a fleet with upgrades. */
export const UPGRADE_BASELINE_FILE = "upgrade-baseline";
/** The commits of runs other than `reconcile`, by run id. */
export const RUN_COMMITS_FILE = "run-commits.json";
/** The number of events in the freeze log that the webhook has received. */
export const FREEZES_NOTIFIED_FILE = "freezes-notified";

/** Returns the path of the file with the causes of a log segment's failures, by sequence number. */
export function causesPath(segment: string): string {
  return segment.replace(/\.jsonl$/, ".causes.json");
}

/** Returns the path of the file with the records of a node's roles, by marker. */
export function releasesPath(state: string): string {
  return state.replace(/state\.json$/, "releases.json");
}

const SIDE_FILES = [REPAIRS_FILE, DRAIN_BASELINE_FILE, UPGRADE_BASELINE_FILE, RUN_COMMITS_FILE, FREEZES_NOTIFIED_FILE];
const SIDE_FILE_PATH = /^(nodes\/.*\/releases|rollouts\/.*\.causes)\.json$/;

/** Returns whether format 8 has no such file, because its facts are fields of other files. */
export function isSideFile(path: string): boolean {
  return SIDE_FILES.includes(path) || SIDE_FILE_PATH.test(path);
}

export function isLog(path: string): boolean {
  return path === FREEZES_FILE || (path.startsWith("rollouts/") && path.endsWith(".jsonl"));
}

/** These had no version before format 8. */
export const NODE_TABLES = [UPDATES_FILE, PROXIES_FILE, STACKS_FILE];

const VERSIONED_FILES = [FLEET_STATE_FILE, HEARTBEATS_FILE, DATA_LEDGER_FILE];
const ANY_VERSION = /"v": ?\d/;
const OLDER_VERSION = /"v": ?[1-7]\b/;

/**
 * Returns whether a file may be of format 1 to 7, without parsing it. Each file is asked, and not only `fleet.json`,
 * because a damaged one may have been restored from the history of a converted branch.
 */
export function isOlderFile(files: ObservedFiles, path: string): boolean {
  const text = (): string => files.read(path) ?? "";
  if (isSideFile(path)) return true;
  if (NODE_TABLES.includes(path) || path === RENDERED_ROLES_FILE) return !ANY_VERSION.test(text());
  if (isLog(path)) return text().split("\n").some(isOlderLine);

  const isVersioned = VERSIONED_FILES.includes(path) || nodeOfFile(path) !== undefined;
  return isVersioned && OLDER_VERSION.test(text());
}

/** Format 1 wrote no version into an event. */
function isOlderLine(line: string): boolean {
  return line !== "" && (OLDER_VERSION.test(line) || !ANY_VERSION.test(line));
}
