import { expect, it } from "vitest";
import { parseSnapshotList } from "../../../../src/model/data/snapshot.ts";
import { chooseSnapshot, parseSnapshotChoice } from "../../../../src/plan/data/choose-snapshot.ts";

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

it("an answer without its first line is no empty repository", () => {
  expect(parseSnapshotList([line("c", 2, "complete", 10)])).toBeNull();
});
