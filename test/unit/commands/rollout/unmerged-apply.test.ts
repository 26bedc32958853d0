import { describe, expect, it } from "vitest";
import { contentText } from "../../../../src/model/text-content.ts";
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

it("a rollback names the node that keeps an unmerged change", async () => {
  const names = ["n1", "n2"];
  const desk = new FleetDesk(names, fleetFiles(names, 1, "first\n"));
  await desk.reconcile();
  desk.merge(fleetFiles(names, 2, "second\n"));
  await desk.reconcile();
  await desk.applyUnmerged(fleetFiles(names, 3, "hotfix\n"), ["n2"]);

  expect((await desk.rollBack("role:web", { to: "v1" })).text).toContain("stays: what was applied unmerged on n2,");
});

describe("a merged hotfix whose rollout has not ended", () => {
  const names = ["n1", "n2", "n3"];
  const sites = (desk: FleetDesk) =>
    names.map((name) => contentText(desk.nodes.get(name).files.get("/etc/site").content));

  /** n1 is staging, and the others need an approval. */
  function release(version: number) {
    const stages = [
      { name: "staging", match: ["label:env=staging"] },
      { name: "production", approval: "manual" },
    ];
    const fleet = JSON.stringify({ version: "2", generation: String(version), stages });
    const files = fleetFiles(names, version, `v${version}`);
    const n1 = JSON.stringify({ ...JSON.parse(files["roster/nodes/n1.yaml"]), labels: { env: "staging" } });
    return { ...files, "roster/fleet.yaml": fleet, "roster/nodes/n1.yaml": n1 };
  }

  async function promote(desk: FleetDesk): Promise<void> {
    await desk.reconcile();
    await desk.signal("promote" as never, "role:web");
    await desk.reconcile();
  }

  async function mergeTrialOn(node: string): Promise<FleetDesk> {
    const desk = new FleetDesk(names, release(1));
    await promote(desk);
    await desk.applyUnmerged(release(2), [node]);
    desk.merge(release(2));
    await desk.reconcile();
    return desk;
  }

  it("is rolled back in staging while production waits", async () => {
    const desk = await mergeTrialOn("n1");

    const { text } = await desk.rollBack("role:web", { stage: "staging" });
    expect(sites(desk), text).toEqual(["v1", "v1", "v1"]);
  });

  it("is rolled back in production although a node has missed it", async () => {
    const desk = await mergeTrialOn("n2");
    desk.faults = [{ node: "n3", fault: "unreachable" }];
    await promote(desk);
    desk.faults = [];

    const { text } = await desk.rollBack("role:web", { stage: "production" });
    expect(sites(desk), text).toEqual(["v2", "v1", "v1"]);
  });

  it("is no release to return to in a stage that never approved it", async () => {
    const desk = await mergeTrialOn("n2");
    desk.merge(release(3));
    await promote(desk);

    const { text } = await desk.rollBack("role:web", { stage: "production" });
    expect(sites(desk), text).toEqual(["v3", "v1", "v1"]);
  });
});
