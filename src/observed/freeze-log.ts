import { parseJson } from "../kit/parse-json.ts";
import { stableJson } from "../kit/stable-json.ts";
import { type FreezeEvent, freezeEventSchema } from "../model/observed/freeze-event.ts";
import { FREEZES_FILE } from "../model/observed/observed-layout.ts";
import { newerFormatReason, STORED_FORMAT } from "../model/observed/stored-format.ts";
import type { ObservedFiles, ObservedWrites } from "../ports/observed-store.ts";
import type { ObservedState } from "./observed-state.ts";
import { describeSchemaError } from "./schema-fault.ts";

type Damage = ObservedState["damaged"][number];

export interface FreezeLog {
  /** The readable events, oldest first. */
  readonly freezes: readonly FreezeEvent[];
  /** The fault of the last line, if it has one. An earlier line has been superseded, so its fault does not matter. */
  readonly damaged: readonly Damage[];
  /** How many of the events the webhook has received. */
  readonly notified: number;
}

export function readFreezeLog(files: ObservedFiles): FreezeLog {
  if (!files.paths.includes(FREEZES_FILE)) return { freezes: [], damaged: [], notified: 0 };
  const text = files.read(FREEZES_FILE);
  if (text === undefined)
    return { freezes: [], damaged: [{ path: FREEZES_FILE, message: "it cannot be read" }], notified: 0 };

  const lines = text.split("\n").flatMap((line, index) => (line.trim() === "" ? [] : readLine(line, index + 1)));
  const events = lines.filter((line) => "event" in line);
  const last = lines.at(-1);
  return {
    // A delivery changes nothing about a freeze, so it must not outdate a plan.
    freezes: events.map(({ notified: _notified, ...event }) => event),
    damaged: last === undefined || "event" in last ? [] : [last],
    notified: events.findLastIndex((event) => event.notified === true) + 1,
  };
}

function readLine(line: string, number: number): FreezeEvent | Damage {
  const damage = (message: string): Damage => ({ path: FREEZES_FILE, message: `line ${number}: ${message}` });
  const written = parseJson(line);
  if (written === undefined) return damage("it is not JSON");
  const newer = newerFormatReason(written);
  if (newer !== null) return { ...damage(newer), newer: true };
  const parsed = freezeEventSchema.safeParse(written);
  if (!parsed.success) return damage(describeSchemaError(parsed.error));
  const { v: _format, ...event } = parsed.data;
  return event;
}

/** Returns the write that appends an event. Call it inside `ObservedStore.record`, so that no other event is lost. */
export function appendFreezeEvent(files: ObservedFiles, event: FreezeEvent): ObservedWrites {
  const before = files.paths.includes(FREEZES_FILE) ? (files.read(FREEZES_FILE) ?? "") : "";
  const separator = before === "" || before.endsWith("\n") ? "" : "\n";
  return new Map([[FREEZES_FILE, `${before}${separator}${stableJson({ ...event, v: STORED_FORMAT })}\n`]]);
}

/** Returns the write that notes that the webhook has received the first `count` events. Unreadable lines stay as they are. */
export function markFreezesNotified(files: ObservedFiles, count: number): ObservedWrites {
  const lines = (files.read(FREEZES_FILE) ?? "").split("\n");
  const events = lines.flatMap((line, index) => {
    const event = readLine(line, index + 1);
    return "event" in event ? { event, index } : [];
  });

  const last = events.slice(0, count).at(-1);
  if (last === undefined) return new Map();

  const marked = stableJson({ ...last.event, notified: true, v: STORED_FORMAT });
  return new Map([[FREEZES_FILE, lines.with(last.index, marked).join("\n")]]);
}
