import { ERROR_IF_NEW } from "../../kit/diagnostic.ts";
import { describeBothDays } from "../../kit/schedule-slips.ts";
import type { ResourceProblem } from "../contract.ts";

const KEYWORD = /^@(reboot|yearly|annually|monthly|weekly|daily|midnight|hourly)$/;

interface Field {
  readonly least: number;
  readonly max: number;
  readonly names?: readonly string[];
}

const FIELDS: readonly Field[] = [
  { least: 0, max: 59 },
  { least: 0, max: 23 },
  { least: 1, max: 31 },
  { least: 1, max: 12, names: "jan feb mar apr may jun jul aug sep oct nov dec".split(" ") },
  { least: 0, max: 7, names: "sun mon tue wed thu fri sat".split(" ") },
];

/** Validates a cron schedule. cron itself would ignore a file with a bad schedule and only log the error. */
export function isCronSchedule(schedule: string): boolean {
  const parts = schedule.toLowerCase().split(/ +/);
  if (parts.length !== FIELDS.length) return KEYWORD.test(schedule);
  return FIELDS.every((field, index) => parts[index]?.split(",").every((range) => isRange(range, field)));
}

/** Warns about valid schedules that rarely mean what they seem to. */
export function scheduleWarnings(schedule: string): readonly ResourceProblem[] {
  const [minute, hour = "*", day = "*", , weekday = "*"] = schedule.split(/ +/);
  const problem = { code: "misleading-schedule", key: "schedule" };
  if (minute === "*" && /^(\d+|\*\/\d+)$/.test(hour)) {
    const message = "the job runs in every minute of those hours";
    return [{ ...problem, ...ERROR_IF_NEW, message, hint: "name the minute, or write 0-59 if that is intended" }];
  }
  // cron requires both fields to match only if one of them starts with a star.
  if (day.startsWith("*") || weekday.startsWith("*")) return [];
  const hint = "put * in the weekday field, and test `date +%u` in the command";
  return [{ ...problem, severity: "warning", message: describeBothDays(day, weekday), hint }];
}

function isRange(range: string, { least, max, names = [] }: Field): boolean {
  if (/^\*(\/[1-9]\d*)?$/.test(range)) return true;
  const [, first = "", last = first] = /^(\w+)(?:-(\w+)(?:\/[1-9]\d*)?)?$/.exec(range) ?? [];
  const numberOf = (word: string): number => (/^\d+$/.test(word) ? Number(word) : names.indexOf(word) + least);
  return least <= numberOf(first) && numberOf(first) <= numberOf(last) && numberOf(last) <= max;
}
