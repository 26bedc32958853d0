import { expect, it } from "vitest";
import { contentText } from "../../../../src/model/text-content.ts";
import { FleetDesk, fleetFiles } from "../../../support/commands/rollout/fleet-desk.ts";
import { Team } from "../../../support/github/team/team.ts";

const NAMES = ["n1", "n2"];

/** n1 is staging, and n2 is production. */
function release(version: number) {
  const stages = [{ name: "staging", match: ["label:env=staging"] }, { name: "production" }];
  const fleet = JSON.stringify({ version: "2", generation: String(version), stages });
  const files = fleetFiles(NAMES, version, `v${version}`);
  const n1 = JSON.stringify({ ...JSON.parse(files["roster/nodes/n1.yaml"]), labels: { env: "staging" } });
  return { ...files, "roster/fleet.yaml": fleet, "roster/nodes/n1.yaml": n1 };
}

function readSites(desk: FleetDesk): readonly string[] {
  return NAMES.map((name) => contentText(desk.nodes.get(name).files.get("/etc/site").content));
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
