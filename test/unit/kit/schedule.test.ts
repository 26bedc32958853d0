import * as fc from "fast-check";
import { expect, it } from "vitest";
import { nextTimes, parseSchedule } from "../../../src/kit/schedule.ts";

it.each([
  ["0 4 * * 2", "2026-12-01T04:00:00.000Z"],
  [" 0  4 * * TUE  Europe/Berlin ", "2026-12-01T03:00:00.000Z"],
  ["0 4 * * 2#2 America/New_York", "2026-12-08T09:00:00.000Z"],
  ["0 4 L * *", "2026-12-31T04:00:00.000Z"],
  ["0 4 15 * 3", "2026-12-02T04:00:00.000Z"],
  ["0 0 29 2 *", "2028-02-29T00:00:00.000Z"],
  ["manual", undefined],
])("the schedule %j is next due at %s", (text, next) => {
  expect(nextTimes(parseSchedule(text), new Date("2026-11-30T10:00:00Z"), 1)[0]?.toISOString()).toBe(next);
});

it.each([
  ["", "five cron fields"],
  ["weekly", "five cron fields"],
  ["@weekly", "five cron fields"],
  ["0 4 * *", "five cron fields"],
  ["0 0 4 * * 2", "five cron fields"],
  ["? 4 * * 2", "five cron fields"],
  ["0 4 * * 2 Europe/Berlin now", "five cron fields"],
  ["0 4 * * 2 Europe/Bonn", "unknown time zone Europe/Bonn"],
  ["61 4 * * 2", "minute: 61"],
  ["0 4 * * Tues", "not a valid cron expression"],
  ["0 0 31 2 *", "matches no date"],
])("the schedule %j is refused", (text, problem) => {
  expect(parseSchedule(text).problem).toContain(problem);
});

it("a daily schedule is due once on each local day around a change of daylight saving time, whenever runs happen", async () => {
  const changes = fc.constantFrom(
    ["Europe/Berlin", "2026-03-29"],
    ["Europe/Berlin", "2026-10-25"],
    ["America/New_York", "2026-03-08"],
    ["America/New_York", "2026-11-01"],
    ["Australia/Lord_Howe", "2026-04-05"],
    ["America/Santiago", "2026-09-06"],
  );
  await fc.assert(
    fc.property(
      changes,
      fc.nat(3),
      fc.constantFrom(0, 15, 30, 45),
      fc.integer({ min: 7, max: 90 }),
      ([zone, date], hour, minute, step) => {
        const schedule = parseSchedule(`${minute} ${hour} * * * ${zone}`);
        const localDay = new Intl.DateTimeFormat("en-CA", { timeZone: zone });
        const days = [];
        for (let now = Date.parse(date) - 2 * 86_400_000; days.length < 4;) {
          const [due] = nextTimes(schedule, new Date(now), 1);
          expect(due.getTime()).toBeGreaterThan(now);
          days.push(Date.parse(localDay.format(due)) / 86_400_000);
          now = due.getTime() + step * 60_000;
        }
        expect(days).toEqual(days.map((_, index) => days[0] + index));
      },
    ),
    { numRuns: 60 },
  );
});
