import { expect, it } from "vitest";
import { FleetDesk, fleetFiles } from "../../../../support/workspace/fleet-desk.ts";

const NAMES = ["n1"];
const FILE = { type: "file", path: "/etc/systemd/system/old.service" };
const UNIT = { type: "systemd_unit", name: "old.service" };
const OTHER = { type: "file", path: "/etc/other", content: "x" };
const RUNNING = [
  { ...FILE, content: "[Service]\nExecStart=/bin/old\n[Install]\nWantedBy=multi-user.target\n" },
  { ...UNIT, state: "started", enabled: true },
];
const GONE = [
  { ...UNIT, state: "stopped", enabled: false },
  { ...FILE, state: "absent" },
];

it.each([
  ["that the role declares", [RUNNING]],
  ["that the role has released", [RUNNING, []]],
  ["that rollcall never managed", [[]]],
])("a plan shows the stop of a unit %s, when its file is removed too", async (_title, history) => {
  const version = (number, resources) => fleetFiles(NAMES, number, "", { resources: [OTHER, ...resources] });
  const desk = new FleetDesk(NAMES, version(1, []));
  for (const [index, resources] of history.entries()) {
    desk.merge(version(index + 2, resources));
    expect(await desk.reconcile()).toMatchObject({ exit: 0 });
  }
  desk.merge(version(9, GONE));
  const { document, text } = await desk.plan();
  const items = document.units.flatMap(({ groups }) => groups.flatMap((group) => group.items));
  expect(
    items.map(({ type, verb }) => `${type} ${verb}`),
    text,
  ).toEqual(["systemd_unit stop", "file remove"]);
});

it("a plan shows the stop of the timer that an earlier self-check may have left", async () => {
  const desk = new FleetDesk(NAMES, fleetFiles(NAMES, 1, "", { resources: [{ type: "self_check", state: "absent" }] }));
  expect((await desk.plan()).text).toMatch(/stop +\S*self-check\S*timer/);
});
