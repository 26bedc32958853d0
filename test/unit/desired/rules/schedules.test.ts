import { expect, it } from "vitest";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { refuseNewWarnings } from "../../../../src/desired/refuse-new-warnings.ts";
import { FLEET, textFiles } from "../../../support/desired/text-files.ts";

type Files = Readonly<Record<string, string>>;

const parcel = (repeat: string): Files => ({
  "parcels/weekly/parcel.yaml": `id: weekly\nkind: patch\ntargets: [all]\nrepeat: "${repeat}"\n`,
});
const role = (keys: string): Files => ({
  "host-roles/jobs.yaml": `role: jobs\nversion: 1\ndescription: Test.\n${keys}\n`,
});
const cron = (schedule: string): Files =>
  role(`resources: [{ type: cron, name: a, schedule: "${schedule}", run: date }]`);

function findings(files: Files, merged: Files): readonly string[] {
  const inFleet = (more: Files): ReturnType<typeof textFiles> => textFiles({ "roster/fleet.yaml": FLEET, ...more });
  const { diagnostics } = loadDesired(inFleet(files));
  return refuseNewWarnings(inFleet(merged), diagnostics)
    .filter(({ code }) => code === "misleading-schedule")
    .map(({ severity, message, hint }) => `${severity}: ${message} ${hint}`);
}

it.each([
  [parcel("0 4 * * 2 BST"), "is read as Asia/Dhaka"],
  [parcel("0 4 * * 2 ist"), "is ambiguous"],
  [parcel("0 4 * * 2 EST"), "is ambiguous"],
  [parcel("* 4 * * 2"), '"0 4 * * 2"'],
  [parcel("*/1 * * * *"), "every minute"],
  [{ "roster/fleet.yaml": `${FLEET}\nrollout: { hours: "Mon 08:00-17:00 CST" }\n` }, "is ambiguous"],
  [role('rollout: { hours: "Mon 08:00-17:00 PST" }\nresources: []'), "is ambiguous"],
])("%j is refused if it is new, and gets a warning if it is merged", (files, text) => {
  expect(findings(files, {})).toEqual([expect.stringMatching(/^error/)]);
  expect(findings(files, files)).toEqual([expect.stringMatching(/^warning/)]);
  expect(findings(files, files)[0]).toContain(text);
});

it.each([
  [parcel("0 4 8-14 * Tue"), '"0 4 * * Tue#2"'],
  [parcel("0 4 */2 * 2"), "both day fields"],
  [parcel("0 4 * * 2 Etc/GMT+2"), "2 hours behind UTC"],
  [cron("0 4 1-7 * mon"), "both day fields"],
])("%j gets a warning", (files, text) => {
  expect(findings(files, {})).toEqual([expect.stringMatching(/^warning/)]);
  expect(findings(files, {})[0]).toContain(text);
});

it.each([
  parcel("0 4 * * 2#2 Europe/London"),
  parcel("*/15 * * * * UTC"),
  parcel("0 4 1 * * CET"),
  parcel("manual"),
  cron("* * * * *"),
  cron("0 4 */2 * 2"),
])("%j is accepted", (files) => {
  expect(findings(files, {})).toEqual([]);
});
