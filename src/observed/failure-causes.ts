import { parseJson } from "../kit/parse-json.ts";
import { stableJson } from "../kit/stable-json.ts";
import { causesSchema, type StoredCauses } from "../model/node/failure-cause.ts";
import type { RolloutEvent } from "../model/observed/rollout-event.ts";
import type { ObservedFiles, ObservedWrites } from "../ports/observed-store.ts";

export function causesPath(segment: string): string {
  return segment.replace(/\.jsonl$/, ".causes.json");
}

/** An unreadable file counts as empty, so that its failures are read like those of older versions. */
export function parseCauses(text: string | undefined): StoredCauses {
  return causesSchema.safeParse(parseJson(text)).data ?? {};
}

/** Returns the write that adds the causes among these events to a segment's file, if they have any. */
export function appendCauses(files: ObservedFiles, segment: string, events: readonly RolloutEvent[]): ObservedWrites {
  const failures = events.filter((event) => event.event === "node-failed").filter(({ cause }) => cause !== undefined);
  if (failures.length === 0) return new Map();

  const path = causesPath(segment);
  const added = Object.fromEntries(failures.map(({ seq, cause }) => [seq, cause]));
  return new Map([[path, `${stableJson({ ...parseCauses(files.read(path)), ...added })}\n`]]);
}

export function withStoredCause(event: RolloutEvent, causes: StoredCauses): RolloutEvent {
  const cause = causes[event.seq];
  return cause !== undefined && event.event === "node-failed" ? { ...event, cause } : event;
}

export function withoutCause(event: RolloutEvent): RolloutEvent {
  if (event.event !== "node-failed") return event;

  const { cause: _cause, ...logged } = event;
  return logged;
}
