import { rolloutDirectory, segmentPath } from "../model/observed/observed-layout.ts";
import type { NewRolloutEvent, RolloutEvent } from "../model/observed/rollout-event.ts";
import type { ObservedFiles, ObservedWrites } from "../ports/observed-store.ts";
import { eventLines } from "./stored-files.ts";

/**
 * Returns the writes that append `events` to this run's segment of a rollout's log. Call it inside
 * `ObservedStore.record`, so that the events get new sequence numbers if the push loses a race.
 */
export function appendEvents(
  files: ObservedFiles,
  unit: string,
  digest: string,
  runId: string,
  events: readonly NewRolloutEvent[],
): ObservedWrites {
  if (events.length === 0) return new Map();
  const path = segmentPath(unit, digest, runId);
  const first = lastSequenceNumber(files, unit, digest) + 1;
  const placed = events.map((event, index): RolloutEvent => ({ ...event, seq: first + index }));
  const before = files.paths.includes(path) ? (files.read(path) ?? "") : "";
  const ended = before === "" || before.endsWith("\n") ? before : `${before}\n`;
  return new Map([[path, ended + eventLines(placed)]]);
}

/**
 * Returns the highest sequence number in use. It scans the raw text, so that lines that this build cannot parse still
 * reserve a number.
 */
function lastSequenceNumber(files: ObservedFiles, unit: string, digest: string): number {
  let highest = 0;
  let lines = 0;
  for (const path of segmentsOf(files, unit, digest)) {
    const text = files.read(path) ?? "";
    for (const [, place] of text.matchAll(SEQUENCE_NUMBER)) highest = Math.max(highest, Number(place));
    for (let at = text.indexOf("\n"); at !== -1; at = text.indexOf("\n", at + 1)) lines += 1;
  }
  return Math.max(highest, lines);
}

/**
 * Matches a sequence number. It cannot match inside a JSON string, where quotes are escaped. Twelve digits are enough
 * for any log.
 */
const SEQUENCE_NUMBER = /"seq":([0-9]{1,12})(?![0-9])/g;

function segmentsOf(files: ObservedFiles, unit: string, digest: string): readonly string[] {
  const directory = `${rolloutDirectory(unit, digest)}/`;
  return files.paths.filter((path) => path.startsWith(directory) && path.endsWith(".jsonl"));
}
