import { Cron } from "croner";
import { isTimeZone } from "./hours.ts";

/** When something recurs: at the times of a cron expression, or only on request. */
export interface Schedule {
  /** The schedule as written, with single spaces. */
  readonly text: string;
  /** The five cron fields, or null for `manual`. */
  readonly fields: string | null;
  readonly zone: string;
}

const FIELD_COUNT = 5;
const FORMAT = 'five cron fields and an optional time zone, such as "0 4 * * 2 Europe/Berlin", or `manual`';

/** Every expression that ever matches does so within a few years of any date. A fixed one keeps parsing pure. */
const SOME_DATE = new Date("2024-01-01T00:00:00Z");

/** Parses a schedule, or returns the end of a sentence that says what is wrong with it. */
export function parseSchedule(written: string): Schedule | { readonly problem: string } {
  const words = written.trim().split(/\s+/);
  const text = words.join(" ");
  if (text === "manual") return { text, fields: null, zone: "UTC" };

  const [zone = "UTC", ...rest] = words.slice(FIELD_COUNT);
  const fields = words.slice(0, FIELD_COUNT).join(" ");
  if (words.length < FIELD_COUNT || rest.length > 0 || !/^[A-Za-z]/.test(zone) || !/^[\w*/,# -]+$/.test(fields))
    return { problem: `must be ${FORMAT}` };
  if (!isTimeZone(zone)) return { problem: `has the unknown time zone ${zone}; use a name such as Europe/Berlin` };

  const schedule = { text, fields, zone };
  try {
    return nextTimes(schedule, SOME_DATE, 1).length === 0 ? { problem: "matches no date" } : schedule;
  } catch (error) {
    const reason = error instanceof Error ? error.message.replace(/^CronPattern: /, "") : String(error);
    return { problem: `is not a valid cron expression (${reason})` };
  }
}

/**
 * Returns the first `count` times of a schedule after a moment. A local time that daylight saving time repeats counts
 * once, and one that it skips counts at the end of the gap.
 */
export function nextTimes({ fields, zone }: Schedule, after: Date, count: number): readonly Date[] {
  return fields === null ? [] : new Cron(fields, { timezone: zone }).nextRuns(count, after);
}
