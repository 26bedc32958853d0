import { expect, it } from "vitest";
import { nextWindowOpening, parseHours } from "../../../src/kit/hours.ts";

const at = (text: string, moment: string) => {
  const hours = parseHours(text);
  return hours === undefined ? "unreadable" : nextWindowOpening(hours, new Date(moment));
};

it.each<readonly [string, string, string | null]>([
  // Berlin is at UTC+1 in winter and UTC+2 in summer. 7 December 2026 is a Monday.
  ["Mon-Fri 08:00-17:00 Europe/Berlin", "2026-12-07T07:00Z", null],
  ["Mon-Fri 08:00-17:00 Europe/Berlin", "2026-12-07T06:59Z", "Mon 08:00 Europe/Berlin"],
  ["Mon-Fri 08:00-17:00 Europe/Berlin", "2026-07-06T06:00Z", null],
  ["Mon-Fri 08:00-17:00 Europe/Berlin", "2026-12-07T16:00Z", "Tue 08:00 Europe/Berlin"],
  ["Mon-Fri 08:00-17:00 Europe/Berlin", "2026-12-11T16:00Z", "Mon 08:00 Europe/Berlin"],
  // These windows span midnight and the end of the week.
  ["Sun 22:00-04:00 UTC", "2026-12-07T03:59Z", null],
  ["Sun 22:00-04:00 UTC", "2026-12-07T04:00Z", "Sun 22:00 UTC"],
  ["Sun 22:00-04:00 UTC", "2026-12-06T21:59Z", "Sun 22:00 UTC"],
  ["Sat-Mon,Wed 00:00-24:00 UTC", "2026-12-07T23:59Z", null],
  ["Sat-Mon,Wed 00:00-24:00 UTC", "2026-12-08T00:00Z", "Wed 00:00 UTC"],
  ["Mon 09:00-10:00 UTC", "2026-12-07T10:00Z", "Mon 09:00 UTC"],
  ...[
    "Mon-Fri 8-17 UTC",
    "Mo 08:00-17:00 UTC",
    "Mon 08:00-17:00 Mars/Base",
    "Mon 08:60-17:00 UTC",
    "Mon 08:00-17:00",
  ].map((text) => [text, "2026-12-07T10:00Z", "unreadable"] as const),
])("the next opening of the time window %s, seen at %s, is %s (null if open)", (text, moment, opens) => {
  expect(at(text, moment)).toBe(opens);
});
