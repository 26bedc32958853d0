import { formatTimestamp } from "../../../kit/format-timestamp.ts";
import { type Snapshot, shortSnapshotId } from "../../../model/data/snapshot.ts";

/** What `--snapshot` names: the start of an id, or the newest backup that is not later than a time. */
export type SnapshotChoice = { readonly id: string } | { readonly time: number };

/** Names the newest backup, which for a move is the last one that the other node takes. */
export const LATEST = "latest";

/** Precedes the repetition of a command that a damaged snapshot has stopped. */
export const REPAIR_SNAPSHOT = "find its file with restic check, replace that with a good copy, then ";

const TIME = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d)(?::(\d\d)(?:[.,]\d+)?)? ?(?:Z|UTC|([+-]\d\d)(?::?(\d\d))?)?)?$/;

/** The clock from which a time was copied may be a little ahead. */
const CLOCK_TOLERANCE_MS = 5 * 60_000;

/** A day or a minute means its end. */
export function parseSnapshotChoice(text: string): SnapshotChoice | null {
  if (text === LATEST) return { time: Number.POSITIVE_INFINITY };
  if (/^[0-9a-f]{8,64}$/.test(text)) return { id: text };

  const period = parsePeriod(text);
  return period && { time: period.last };
}

/** A time with a wrong year or zone would select the newest backup, which may have the very damage that is to be undone. */
export function isFutureTime(text: string, now: Date): boolean {
  const period = parsePeriod(text);
  return period !== null && period.first > now.getTime() + CLOCK_TOLERANCE_MS;
}

/** Returns the day that an id such as 20270101 may have meant, or null. */
export function dayResembling(id: string): string | null {
  const day = `${id.slice(0, 4)}-${id.slice(4, 6)}-${id.slice(6)}`;
  return parsePeriod(day) === null ? null : day;
}

/** Returns the first and the last second that a text covers. A time without a zone is in UTC, as rollcall prints it. */
function parsePeriod(text: string): { readonly first: number; readonly last: number } | null {
  const [, day, minute, second, zoneHours = "+00", zoneMinutes = "00"] = TIME.exec(text) ?? [];
  // `Date` turns February 30 into a day of March.
  const isRealDay = day !== undefined && new Date(`${day}T00:00Z`).toJSON()?.startsWith(day);
  if (!isRealDay) return null;

  const zone = `${zoneHours}:${zoneMinutes}`;
  const first = Date.parse(`${day}T${minute ?? "00:00"}:${second ?? "00"}${zone}`);
  const last = Date.parse(`${day}T${minute ?? "23:59"}:${second ?? "59"}${zone}`);
  return Number.isNaN(last) ? null : { first, last };
}

/**
 * Returns the backups that count, the newest first. Those under an earlier ID that are younger than the first of a later one
 * come from a machine that had been replaced.
 */
export function countingBackups(snapshots: readonly Snapshot[]): readonly Snapshot[] {
  const counting: Snapshot[] = [];
  for (const snapshot of snapshots.filter(({ state }) => state === "complete")) {
    const later = counting.at(-1);
    if (later === undefined || later.dataId === snapshot.dataId || snapshot.at <= later.at) counting.push(snapshot);
  }
  return counting;
}

/** Without a choice, it is the newest backup. A snapshot that was taken while something wrote is never returned. */
export function chooseSnapshot(snapshots: readonly Snapshot[], choice: SnapshotChoice | null): Snapshot | undefined {
  if (choice !== null && "id" in choice)
    return snapshots.find(({ id, state }) => id.startsWith(choice.id) && state !== "unfinished");
  return countingBackups(snapshots).find(({ at }) => choice === null || Date.parse(at) <= choice.time);
}

export function describeSnapshot({ id, at }: Snapshot): string {
  return `snapshot ${shortSnapshotId(id)} of ${formatTimestamp(at)}`;
}

/** Returns the services that had another image, as `SERVICE OLD → NEW`. One that only one side has does not count. */
export function describeOtherImages(
  then: ReadonlyMap<string, string>,
  now: ReadonlyMap<string, string>,
): readonly string[] {
  return [...then]
    .filter(([service, image]) => now.has(service) && now.get(service) !== image)
    .map(([service, image]) => `${service} ${image} → ${now.get(service)}`);
}
