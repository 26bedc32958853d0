import { describe, expect, it } from "vitest";
import { contentText } from "../../../../src/model/text-content.ts";
import { editableText, filesOf, newMachine } from "../../../invariants/record-days/shop.ts";
import { FleetDesk, fleetFiles } from "../../../support/workspace/fleet-desk.ts";

it("an unmerged apply advises the merge, and not the run that would undo it", async () => {
  const names = ["n1", "n2"];
  const desk = new FleetDesk(names, fleetFiles(names, 1, "broken\n"));
  await desk.reconcile();
  Object.assign(desk, { files: fleetFiles(names, 2, "hotfix\n"), isMerged: false });
  const { exit, text } = await desk.apply({ nodes: ["n1"], allowUnmerged: true, reason: "outage" });
  expect([exit, text.match(/next: .*/g)]).toEqual([0, [expect.stringContaining("merge this change")]]);
});

it.each([
  ["has uncommitted changes", { dirty: ["host-roles/web.yaml"] }, "dirty-tree"],
  ["has a commit of its own", { merged: false }, "unmerged"],
])("the override of a clone that %s also says that it is behind", async (_what, status, gate) => {
  const desk = new FleetDesk(["n1"], fleetFiles(["n1"], 1, "first\n"));
  await desk.reconcile();

  // Main is fetched under the lock, so only a later status knows of the missing commit.
  const behind = [null, "b".repeat(40)];
  desk.checkout = () => ({ ...status, behind: behind.length > 1 ? behind.shift() : behind[0] });
  const { text, document } = await desk.apply({ allowUnmerged: true, reason: "outage" });
  expect(document.escapes.map((override) => override.gate)).toEqual([gate, "behind-main"]);
  expect(text).toContain('OVERRIDE behind-main: "outage"');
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

it("a rollback names the node that keeps an unmerged change, and the command that removes it", async () => {
  const names = ["n1", "n2"];
  const desk = new FleetDesk(names, fleetFiles(names, 1, "first\n"));
  await desk.reconcile();
  desk.merge(fleetFiles(names, 2, "second\n"));
  await desk.reconcile();
  await desk.applyUnmerged(fleetFiles(names, 3, "hotfix\n"), ["n2"]);

  const { text } = await desk.rollBack("role:web", { to: "v1" });
  expect(text).toContain("stays: what was applied unmerged on n2,");
  expect(text).toContain("rollcall revert role:web (once merged, removes the unmerged change from n2)");

  desk.files = Object.fromEntries(
    Object.entries(desk.files).map(([path, own]) => [path, editableText(JSON.parse(own))]),
  );
  await desk.mergeRevert("role:web");
  expect(await desk.reconcile()).toMatchObject({ exit: 0 });
  expect(contentText(desk.nodes.get("n2").files.get("/etc/site").content)).toBe("first\n");
});

it("a rollback advises no removal of an unmerged change that has migrated data", async () => {
  const desk = new FleetDesk([], {});
  desk.secrets = { "env:KEY": "correct-horse" };
  for (const name of ["n1", "n2"]) desk.nodes.set(name, newMachine(name));
  const release = (version, code) =>
    filesOf({ code, setting: `good ${version}`, role: "shop", extras: 0 }, "image", "two nodes", version);
  for (const version of [1, 2]) {
    desk.merge(release(version, 1));
    await desk.reconcile();
  }
  await desk.applyUnmerged(release(3, 2), ["n2"]);

  const { text } = await desk.rollBack("role:shop", { to: "v1" });
  expect(text).toContain("merge a corrected release for n2, because app of an unmerged change");
  expect(text).not.toContain("removes the unmerged");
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
    const fleet = JSON.stringify({ version: "3", generation: String(version), stages });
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
