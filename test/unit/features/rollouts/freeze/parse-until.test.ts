import { expect, it } from "vitest";
import { parseUntil } from "../../../../../src/features/rollouts/freeze/parse-until.ts";

const NOW = new Date("2026-12-24T12:00:00Z");

it.each([
  ["2h", "2026-12-24T14:00:00.000Z"],
  ["1h30m", "2026-12-24T13:30:00.000Z"],
  ["3d", "2026-12-27T12:00:00.000Z"],
  ["2w", "2027-01-07T12:00:00.000Z"],
  ["2026-12-24", "2026-12-25T00:00:00.000Z"],
  ["2027-01-04T08:00:00Z", "2027-01-04T08:00:00.000Z"],
  ["2027-01-04t08:00:30.5z", "2027-01-04T08:00:30.000Z"],
  ["2027-01-04 08:00 UTC", "2027-01-04T08:00:00.000Z"],
  ["2027-01-04 8:00 +01", "2027-01-04T07:00:00.000Z"],
  ["2027-01-04T08:00+05:30", "2027-01-04T02:30:00.000Z"],
  ["2027-01-04T20:00-0800", "2027-01-05T04:00:00.000Z"],
])("--until %s ends at %s", (text, end) => {
  expect(parseUntil(text, NOW)).toEqual(new Date(end));
});

it.each([
  ["", "is not a time"],
  ["monday", "is not a time"],
  ["2", "is not a time"],
  ["-2h", "is not a time"],
  ["01/04/2027", "is not a time"],
  ["2027-02-30", "does not exist"],
  ["2027-13-01", "does not exist"],
  ["2027-01-04T25:00Z", "does not exist"],
  ["2027-01-04T08:00", "has no time zone"],
  ["2027-01-04 08:00 CST", "ambiguous"],
  ["2027-01-04 08:00 pm", "ambiguous"],
  ["2027-01-04T08:00+25:00", "ambiguous"],
  ["0s", "is not in the future: it is now 2026-12-24 12:00 UTC"],
  ["2026-12-23", "is not in the future"],
  ["2026-12-24T12:30+01:00", "is not in the future"],
  ["99999999999999999999d", "too far ahead"],
])("--until %j is refused: %s", (text, problem) => {
  expect(parseUntil(text, NOW)).toMatchObject({ code: "until-invalid", message: expect.stringContaining(problem) });
});
