import { expect, it } from "vitest";
import {
  chooseSnapshot,
  dayResembling,
  isFutureTime,
  parseSnapshotChoice,
} from "../../../../../src/features/backups/snapshots/choose-snapshot.ts";
import { parseSnapshotList } from "../../../../../src/model/data/snapshot.ts";

const line = (digit: string, place: number, state: string, day: number): string =>
  `snapshot ${digit.repeat(64)} ${place}-00000000 1 ${state} ${Date.UTC(2026, 11, day, 2, 30) / 1000} 1`;

const { snapshots } = parseSnapshotList([
  "repository n1",
  line("a", 2, "unfinished", 12),
  line("b", 2, "emptied", 11),
  line("c", 2, "complete", 10),
  // The old machine came back, and went on with its backups.
  line("d", 1, "complete", 14),
  line("e", 1, "replaced", 9),
  line("f", 1, "complete", 8),
]);

it.each([
  [null, "c"],
  ["latest", "c"],
  ["2026-12-20", "c"],
  ["2026-12-10", "c"],
  ["2026-12-10 02:30 UTC", "c"],
  ["2026-12-10T02:29Z", "f"],
  ["2026-12-10T03:00+01:00", "f"],
  ["2026-12-10T02:30:00.000Z", "c"],
  ["2026-12-10T02:29:59.999999999Z", "f"],
  ["2026-12-10 02:30:00 +0000", "c"],
  ["2026-12-10T07:59:00+0530", "f"],
  ["2026-12-09 21:30:00,5-05", "c"],
  ["2026-12-07", undefined],
  ["aaaaaaaa", undefined],
  ["bbbbbbbb", "b"],
  ["eeeeeeee", "e"],
])("--snapshot %s selects %s", (text, digit) => {
  expect(chooseSnapshot(snapshots, text && parseSnapshotChoice(text))?.id[0]).toBe(digit);
});

it.each(["", "newest", "abc", "2026-02-30", "2026-12-10T25:00", "12/10/2026"])("%j names no snapshot", (text) => {
  expect(parseSnapshotChoice(text)).toBeNull();
});

it.each([
  ["2027-12-30", true],
  ["2027-01-01 13:00", true],
  ["2027-01-01 13:00+01:00", false],
  ["2027-01-01T12:02Z", false],
  ["2027-01-01", false],
  ["latest", false],
])("at noon on 2027-01-01, %s is in the future: %s", (text, expected) => {
  expect(isFutureTime(text, new Date("2027-01-01T12:00Z"))).toBe(expected);
});

it("only an id that reads as a date resembles a day", () => {
  expect(["20270101", "20271301", "2027010a", "2027-01-01"].map(dayResembling)).toEqual([
    "2027-01-01",
    null,
    null,
    null,
  ]);
});

it("an answer without its first line is no empty repository", () => {
  expect(parseSnapshotList([line("c", 2, "complete", 10)])).toBeNull();
});
