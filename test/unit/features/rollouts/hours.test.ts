import { expect, it } from "vitest";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { EMPTY_OBSERVED_STATE } from "../../../../src/observed/observed-state.ts";
import { waveConcurrency } from "../../../../src/plan/waves/wave-concurrency.ts";
import { putFile } from "../../../../src/simulation/files/file-operations.ts";
import { unitsOf } from "../../../../src/units/index.ts";
import { textFiles } from "../../../support/desired/text-files.ts";
import { FleetDesk } from "../../../support/workspace/fleet-desk.ts";

const NODES = ["n1", "n2", "n3"];
const MORNING = Date.parse("2026-11-30T09:00:00Z");

/** Returns three nodes with a one-file role, and `rollout.hours` set to weekday office hours. */
function deskAt(nowMs: number, more: object = {}) {
  const desk = new FleetDesk(NODES, {
    "roster/fleet.yaml": `version: 3\ngeneration: 1\nrollout: { hours: "Mon-Fri 09:00-17:00 UTC" }\n`,
    ...Object.fromEntries(NODES.map((name) => [`roster/nodes/${name}.yaml`, nodeText(name)])),
    "host-roles/host.yaml": role("one", more),
  });
  desk.nowMs = nowMs;
  return desk;
}

const nodeText = (name: string) => `name: ${name}\nclass: web\naddress: ${name}.example.org\n`;
const role = (content: string, more: object = {}) =>
  JSON.stringify({
    role: "host",
    version: "1",
    description: "x",
    ...more,
    resources: [{ type: "file", path: "/etc/x", content }],
  });

it("a scheduled run waits for rollout.hours and reports when it continues, but a merge run does not wait", async () => {
  const desk = deskAt(MORNING - 1_800_000);
  for (const node of desk.nodes.values()) node.journal = [];
  const early = await desk.reconcile(true);
  expect(early).toMatchObject({ exit: 0, text: expect.stringContaining("Mon 09:00 UTC") });
  const board = await desk.board();
  expect(board).toMatchObject({
    exit: 1,
    text: expect.stringMatching(/outside its time window: goes on Mon 09:00 UTC/),
  });
  expect(board.next).toContain("rollcall reconcile");
  const done = () => [...desk.nodes.values()].flatMap(({ journal }) => journal ?? []).length;
  expect(done()).toBe(0);
  desk.nowMs = MORNING;
  expect(await desk.reconcile(true)).toMatchObject({ exit: 0, text: expect.stringContaining("3 of 3") });
  expect(done()).toBeGreaterThan(0);

  const merged = deskAt(MORNING - 1_800_000);
  expect((await merged.plan()).text).toContain("scheduled runs continue only Mon-Fri 09:00-17:00 UTC");
  expect(await merged.reconcile()).toMatchObject({ exit: 0, text: expect.stringContaining("3 of 3") });
});

it("a role with risk: safe or its own hours ignores the fleet's rollout.hours", async () => {
  const planned = async (more: object) => JSON.stringify((await deskAt(MORNING, more).plan()).document);
  expect(await planned({})).toContain("scheduled runs continue only Mon-Fri");
  expect(await planned({ risk: "safe" })).not.toContain("scheduled runs");
  for (const more of [{ risk: "safe" }, { rollout: { hours: "Sun-Sat 00:00-24:00 UTC" } }])
    expect(await deskAt(MORNING - 1_800_000, more).reconcile(true)).toMatchObject({
      exit: 0,
      text: expect.stringContaining("3 of 3"),
    });
});

it("a role with reboot: if-needed reboots only the nodes that require it", async () => {
  const desk = deskAt(MORNING, { reboot: "if-needed" });
  const n2 = desk.nodes.get("n2");
  if (n2 !== undefined) n2.rebootRequired = true;
  expect(await desk.reconcile()).toMatchObject({ exit: 0 });
  expect(bootsOf(desk)).toEqual([1, 2, 1]);
});

const bootsOf = ({ nodes }: FleetDesk) => [...nodes.values()].map(({ boots }) => boots);

it("reboot: if-needed skips a node that needed no change, and completes an interrupted run's reboot", async () => {
  const desk = deskAt(MORNING, { reboot: "if-needed" });
  expect((await desk.plan()).text).toContain("nodes reboot where their system asks for it after the change");
  for (const node of desk.nodes.values()) node.rebootRequired = true;
  const [n1] = desk.nodes.values();
  if (n1 === undefined) throw new Error("no node");
  putFile(n1, "/etc/x", "one");
  desk.faults = [{ node: "n2", fault: "link-lost", at: "end", orphan: "finishes" }];
  await desk.reconcile();
  expect(bootsOf(desk).slice(0, 2)).toEqual([1, 1]);
  desk.faults = [];
  await desk.reconcile();
  expect(bootsOf(desk)).toEqual([1, 2, 2]);
});

it("a role that may reboot changes at most a quarter of a node class at a time", () => {
  const names = Array.from({ length: 8 }, (_, index) => `n${index}`);
  const files = {
    "roster/fleet.yaml": "version: 3\ngeneration: 1\n",
    ...Object.fromEntries(names.map((name) => [`roster/nodes/${name}.yaml`, nodeText(name)])),
  };
  const mostOf = (more: object) => {
    const { state } = loadDesired(textFiles({ ...files, "host-roles/host.yaml": role("one", more) }));
    const [unit] = state === null ? [] : unitsOf(state, EMPTY_OBSERVED_STATE);
    return unit === undefined ? null : waveConcurrency([unit], 50, () => true).max("web");
  };
  expect([mostOf({}), mostOf({ reboot: "if-needed" })]).toEqual([Number.POSITIVE_INFINITY, 2]);
});
