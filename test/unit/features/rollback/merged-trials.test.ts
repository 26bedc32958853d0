import { expect, it } from "vitest";
import { contentText } from "../../../../src/model/text-content.ts";
import { Team } from "../../../support/github/team/team.ts";
import { FleetDesk, fleetFiles } from "../../../support/workspace/fleet-desk.ts";

const NAMES = ["n1", "n2"];
const DISK_FULL = { code: "write-failed", detail: "No space left on device", done: false } as const;

/** n1 is staging, and n2 is production. */
function release(version: number) {
  const stages = [{ name: "staging", match: ["label:env=staging"] }, { name: "production" }];
  const fleet = JSON.stringify({ version: "3", generation: String(version), stages });
  const files = fleetFiles(NAMES, version, `v${version}`);
  const n1 = JSON.stringify({ ...JSON.parse(files["roster/nodes/n1.yaml"]), labels: { env: "staging" } });
  return { ...files, "roster/fleet.yaml": fleet, "roster/nodes/n1.yaml": n1 };
}

function readSites(desk: FleetDesk): readonly string[] {
  return [...desk.nodes.values()].map((node) => contentText(node.files.get("/etc/site").content));
}

it("a node that missed the trial, and got it after the merge, returns to that release", async () => {
  const desk = new FleetDesk(NAMES, release(1));
  await desk.reconcile();
  desk.faults = [{ node: "n2", fault: "unreachable" }];
  await desk.applyUnmerged(release(2));
  desk.faults = [];
  for (const version of [2, 3]) {
    desk.merge(release(version));
    await desk.reconcile();
  }

  const { text } = await desk.rollBack("role:web");
  expect(readSites(desk), text).toEqual(["v2", "v2"]);
});

it("the log names the pull request of a change that all nodes had tried", async () => {
  const team = new Team(release(1));
  await team.reconcile();
  const number = await team.open(release(2));
  const laptop = Object.assign(new FleetDesk([], release(1)), { refs: team.record, nodes: team.nodes });
  laptop.nowMs = team.world.now;
  // The team's first run has used the id that the laptop's first command gets.
  await laptop.board();
  await laptop.applyUnmerged(release(2));

  team.merge(number);
  await team.reconcile();
  expect((await laptop.log("role:web")).text).toContain(`#${number}`);
});

async function runSecondRelease(): Promise<FleetDesk> {
  const desk = new FleetDesk(NAMES, fleetFiles(NAMES, 1, "v1"));
  await desk.reconcile();
  desk.merge(fleetFiles(NAMES, 2, "v2"));
  await desk.reconcile();
  return desk;
}

/** In a fleet without stages that runs v2, n1 has tried v3, which is now merged. */
async function mergeTrial(): Promise<FleetDesk> {
  const desk = await runSecondRelease();
  await desk.applyUnmerged(fleetFiles(NAMES, 3, "v3"), ["n1"]);
  desk.merge(fleetFiles(NAMES, 3, "v3"));
  return desk;
}

it("a rollback does not undo the release before a merged trial that is not recorded yet", async () => {
  const desk = await mergeTrial();

  const { document, text } = await desk.rollBack("role:web");
  expect(readSites(desk), text).toEqual(["v3", "v2"]);
  expect(document.error.code).toBe("ambiguous-rollback");
  expect(text).not.toContain("--to v1");

  await desk.reconcile();
  await desk.rollBack("role:web");
  expect(readSites(desk)).toEqual(["v2", "v2"]);
});

it("a rollback does not undo the release before a merged trial that has failed on a node", async () => {
  const names = ["n1", "n2", "n3"];
  const desk = new FleetDesk(names, fleetFiles(names, 1, "v1"));
  await desk.reconcile();
  desk.merge(fleetFiles(names, 2, "v2"));
  await desk.reconcile();

  desk.faults = [{ node: "n3", fault: "effect-fails", step: 0, operation: 0, ...DISK_FULL }];
  await desk.applyUnmerged(fleetFiles(names, 3, "v3"));
  desk.faults = [];
  desk.merge(fleetFiles(names, 3, "v3"));
  await desk.reconcile();

  const { document, text } = await desk.rollBack("role:web");
  expect(readSites(desk), text).toEqual(["v3", "v3", "v2"]);
  expect(document.error.code).toBe("ambiguous-rollback");

  await desk.signal("retry", "role:web");
  await desk.reconcile();
  await desk.rollBack("role:web");
  expect(readSites(desk)).toEqual(["v2", "v2", "v2"]);
});

it("a merged trial leaves the other nodes waiting in a freeze, and is no release to return to once canceled", async () => {
  const desk = await mergeTrial();
  await desk.freeze("holidays");
  await desk.reconcile();
  await desk.reconcile();
  expect(readSites(desk)).toEqual(["v3", "v2"]);
  expect.soft((await desk.list()).text).toContain("1/2 applied");

  expect((await desk.signal("cancel", "role:web", { reason: "wrong" })).exit).toBe(0);
  await desk.unfreeze();
  desk.merge(fleetFiles(NAMES, 4, "v4"));
  // A cancel holds the role's later releases too.
  await desk.signal("start", "role:web");
  await desk.reconcile();
  expect(readSites(desk)).toEqual(["v4", "v4"]);

  const { text } = await desk.rollBack("role:web");
  expect(readSites(desk), text).toEqual(["v2", "v2"]);
});

it("a rollback does not undo the release before a trial that a second merge has followed", async () => {
  const desk = await mergeTrial();
  desk.merge(fleetFiles(NAMES, 4, "v4"));

  const { exit, text } = await desk.rollBack("role:web");
  expect([exit, ...readSites(desk)], text).toEqual([2, "v3", "v2"]);
});

it("a trial that is canceled before the first run of its merge is no release to return to", async () => {
  const desk = await mergeTrial();
  expect((await desk.signal("cancel", "role:web", { reason: "wrong" })).exit).toBe(0);
  await desk.reconcile();
  desk.merge(fleetFiles(NAMES, 4, "v4"));
  await desk.signal("start", "role:web");
  await desk.reconcile();
  expect(readSites(desk)).toEqual(["v4", "v4"]);

  const { text } = await desk.rollBack("role:web");
  expect(readSites(desk), text).toEqual(["v2", "v2"]);
});

it.each([
  ["all nodes", NAMES, "nothing-to-roll-back"],
  ["one node", ["n1"], "ambiguous-rollback"],
])("a rollback names a trial on %s, and the command that undoes it", async (_, nodes, code) => {
  const desk = await runSecondRelease();
  await desk.applyUnmerged(fleetFiles(NAMES, 3, "v3"), nodes);

  const { error } = (await desk.rollBack("role:web")).document;
  expect(error).toMatchObject({ code, message: expect.stringContaining("applied unmerged on n1") });
  expect(error.hint).toContain("rollcall reconcile");
  expect(error.hint.includes("--to")).toBe(nodes.length < NAMES.length);

  await desk.reconcile();
  expect(readSites(desk)).toEqual(["v2", "v2"]);
});

it("a rollback after a failed release names the node that has an unmerged fix", async () => {
  const desk = await runSecondRelease();
  desk.merge(fleetFiles(NAMES, 3, "v3"));
  desk.faults = [{ node: "n1", fault: "effect-fails", step: 0, operation: 0, ...DISK_FULL }];
  await desk.reconcile();
  desk.faults = [];
  await desk.applyUnmerged(fleetFiles(NAMES, 4, "v4"), ["n1"]);

  expect((await desk.rollBack("role:web")).document.error.message).toMatch(/failed, .* applied unmerged on n1/);
  expect(readSites(desk)).toEqual(["v4", "v2"]);
});

it("a rollback to the release before a trial advises the run that returns to it", async () => {
  const desk = await runSecondRelease();
  await desk.applyUnmerged(fleetFiles(NAMES, 3, "v3"));

  const { error } = (await desk.rollBack("role:web", { to: "v2" })).document;
  expect(error.message).toContain("applied unmerged on n1, n2");
  expect(error.hint).toContain("rollcall reconcile");
});
