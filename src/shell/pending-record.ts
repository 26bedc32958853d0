import { parseJson } from "../kit/parse-json.ts";
import type { PendingRecord } from "../model/node/node-facts.ts";
import { type UnitName, unitKey } from "../model/node/node-query.ts";

/**
 * A pending restart or reload is stored as one line of ASCII JSON, in one file per unit under `$rc_state/pending`.
 * Removing the file clears it.
 */

/** The most pending records that are read from a node, far more than any real node has. */
const PENDING_LIMIT = 10_000;

/**
 * Returns the path of a unit's pending record, relative to `$rc_state`. The `+` separator occurs in neither account nor
 * unit names.
 */
export function pendingFile(unit: UnitName): string {
  return `pending/${unit.user ?? ""}+${unit.name}`;
}

export function formatPendingRestart(unit: UnitName, record: PendingRecord): string {
  const json = JSON.stringify({ unit: unit.name, user: unit.user, how: record.how, because: record.because });
  return json.replace(/[\u007f-\uffff]/g, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`);
}

/** Parses a node's pending restarts and reloads, keyed by `unitKey`. Malformed lines are ignored. */
export function parsePending(lines: readonly string[]): ReadonlyMap<string, PendingRecord> {
  const records = new Map<string, PendingRecord>();
  for (const line of lines.slice(0, PENDING_LIMIT)) {
    const value = parseJson(line);
    if (typeof value !== "object" || value === null) continue;
    const { unit, user, how, because } = value as Record<string, unknown>;
    if (typeof unit !== "string" || (user !== null && typeof user !== "string")) continue;
    if (how !== "restart" && how !== "reload") continue;
    if (!Array.isArray(because) || !because.every((id) => typeof id === "string")) continue;
    records.set(unitKey({ name: unit, user }), { how, because });
  }
  return records;
}

/** A `swap` asks for nothing. An interrupted restore may have left one, which it deletes when it is finished. */
const KNOWN_ACTIONS: readonly string[] = ["restart", "reload", "swap"];

/** Describes a pending action with a field or a kind that this build does not know, and would overwrite. */
export function describeNewerPendingEntry(lines: readonly string[]): string | undefined {
  const isNewer = lines.slice(0, PENDING_LIMIT).some((line) => {
    const {
      unit,
      user: _user,
      because: _because,
      how,
      ...unknown
    } = Object(parseJson(line)) as Record<string, unknown>;
    if (typeof unit !== "string" || typeof how !== "string") return false;
    return Object.keys(unknown).length > 0 || !KNOWN_ACTIONS.includes(how);
  });
  return isNewer ? "pending: this rollcall does not know one of the pending actions" : undefined;
}
