import { expect, it } from "vitest";
import { FleetDesk, fleetFiles } from "../../../support/commands/rollout/fleet-desk.ts";

it("an unmerged apply advises the merge, and not the run that would undo it", async () => {
  const names = ["n1", "n2"];
  const desk = new FleetDesk(names, fleetFiles(names, 1, "broken\n"));
  await desk.reconcile();
  Object.assign(desk, { files: fleetFiles(names, 2, "hotfix\n"), isMerged: false });
  const { exit, text } = await desk.apply({ nodes: ["n1"], allowUnmerged: true, reason: "outage" });
  expect([exit, text.match(/next: .*/g)]).toEqual([0, [expect.stringContaining("merge this change")]]);
});

it.each([[["n1"]], [["n1", "n2"]]])(
  "a merged hotfix of %j is a release, which is rolled back on all nodes",
  async (tried) => {
    const names = ["n1", "n2"];
    const desk = new FleetDesk(names, fleetFiles(names, 1, "first\n"));
    await desk.reconcile();
    const hotfix = fleetFiles(names, 2, "hotfix\n");
    await desk.applyUnmerged(hotfix, tried);

    desk.merge(hotfix);
    desk.sent.length = 0;
    expect((await desk.reconcile()).exit).toBe(0);
    expect(desk.sent.filter(({ node }) => tried.includes(node))).toEqual([]);

    const { text } = await desk.rollBack("role:web");
    expect(text).toContain("2 of 2 nodes rolled back");
  },
);
