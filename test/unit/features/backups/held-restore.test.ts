import { expect, it } from "vitest";
import { MigratingFleet } from "../../../invariants/data-days/migrating-fleet.ts";
import { ShopFleet } from "../../../invariants/data-days/shop-fleet.ts";

const HELD = { exit: 2, document: { error: { code: "restore-held" } } };

async function started(stages = ["production"]): Promise<ShopFleet> {
  const fleet = new ShopFleet();
  for (const [index, stage] of stages.entries()) fleet.add(`n${index + 1}`, true, stage);
  fleet.merge();
  expect(await fleet.desk.reconcile()).toMatchObject({ exit: 0 });
  for (const node of fleet.nodes) {
    fleet.setOrders(node, `orders of ${node.name}`);
    fleet.save(node);
  }
  return fleet;
}

async function mergeInFreeze(fleet: ShopFleet, except: string[] = []): Promise<void> {
  expect(await fleet.desk.freeze("an incident", { except })).toMatchObject({ exit: 0 });
  fleet.merge();
  await fleet.desk.reconcile(true);
  fleet.desk.sent.length = 0;
}

it("a stage that waits for a node without its data advises that node's restore", async () => {
  const fleet = await started(["staging", "production"]);
  for (const node of fleet.nodes) node.hasRole = false;
  fleet.add("n3", true);
  fleet.add("n4", true, "staging");
  fleet.merge();
  await fleet.desk.reconcile();
  const move = "rollcall restore role:shop n3 --from n2";
  const { text, next } = await fleet.type(move);
  expect(text).toContain("n4 (data missing)");
  expect(await fleet.type(next[0])).toMatchObject({ exit: 0 });
  await fleet.desk.reconcile();
  expect(await fleet.type(move)).toMatchObject({ exit: 0 });
});

it("a freeze refuses an empty start in a move, and no later run starts it empty", async () => {
  const fleet = await started();
  const target = fleet.add("n2", true);
  fleet.nodes[0].hasRole = false;
  await mergeInFreeze(fleet);
  const start = "rollcall restore role:shop n2 --empty";
  expect(await fleet.type(start)).toMatchObject(HELD);
  await fleet.desk.unfreeze();
  await fleet.desk.reconcile(true);
  expect(fleet.serves(target)).toBe(false);
  expect(await fleet.type(start)).toMatchObject({ exit: 0 });
});

it("a freeze refuses the restore of a renamed role before any change, and names the exception", async () => {
  const fleet = await started();
  const { desk, nodes } = fleet;
  fleet.rebuild(nodes[0]);
  fleet.role = "store";
  await mergeInFreeze(fleet);
  expect(await desk.restore("n1", { dryRun: true })).toMatchObject(HELD);
  expect(await desk.restore("n1")).toMatchObject({ ...HELD, text: expect.stringContaining("--except role:store") });
  expect(desk.sent).toEqual([]);
  await desk.freeze("an incident", { except: ["role:store"] });
  expect([(await desk.restore("n1")).exit, fleet.orders(nodes[0])]).toEqual([0, "orders of n1"]);
});

it("a move is refused if only the role with the backup is held", async () => {
  const fleet = await started();
  fleet.nodes[0].hasRole = false;
  fleet.add("n2", true);
  await mergeInFreeze(fleet, ["role:shop"]);
  const answer = await fleet.type("rollcall restore role:shop n2 --from n1");
  expect(answer).toMatchObject({ ...HELD, text: expect.stringContaining("--except role:shop role:backup") });
});

it("a freeze also holds a move that would install the stage's earlier release", async () => {
  const fleet = await started(["production", "production"]);
  fleet.nodes[0].hasRole = false;
  fleet.add("n3", true);
  fleet.release = 2;
  await mergeInFreeze(fleet, ["role:backup"]);
  const answer = await fleet.type("rollcall restore role:shop n3 --from n1");
  expect(answer).toMatchObject({ ...HELD, text: expect.stringContaining("frozen") });
  expect(fleet.desk.sent).toEqual([]);
});

it("a new role that is held does not keep a lost server from the role that it has run", async () => {
  const fleet = await started(["production", "production"]);
  const { desk, nodes } = fleet;
  const mergeWikiOn = (name: string): void => {
    fleet.merge();
    const path = `roster/nodes/${name}.yaml`;
    const resources = [{ type: "directory", path: "/var/lib/wiki", data: { written_by: [] } }];
    desk.files = {
      ...desk.files,
      "host-roles/wiki.yaml": JSON.stringify({ role: "wiki", version: "1", description: "A role.", resources }),
      [path]: desk.files[path].replace('"shop"', '"shop","wiki"'),
    };
  };
  mergeWikiOn("n2");
  await desk.reconcile();
  await desk.freeze("an incident");
  mergeWikiOn("n1");
  fleet.rebuild(nodes[0]);
  const answer = await desk.restore("n1");
  expect(answer).toMatchObject(HELD);
  expect([(await fleet.type(answer.next[0])).exit, fleet.orders(nodes[0])]).toEqual([0, "orders of n1"]);
});

it("a lost server whose last release was never merged gets main's", async () => {
  const fleet = await started();
  const { desk, nodes } = fleet;
  const { files } = desk;
  const hotfix = files["host-roles/shop.yaml"].replace("release 1", "hotfix");
  Object.assign(desk, { files: { ...files, "host-roles/shop.yaml": hotfix }, isMerged: false });
  expect(await desk.apply({ allowUnmerged: true, reason: "an outage" })).toMatchObject({ exit: 0 });
  Object.assign(desk, { files, isMerged: true });
  fleet.rebuild(nodes[0]);
  const { exit, text } = await desk.restore("n1");
  expect([exit, fleet.releaseOn(nodes[0]), fleet.orders(nodes[0])], text).toEqual([0, "release 1", "orders of n1"]);
});

it("a restore that ends before its role's visit says why", async () => {
  const { desk } = await started();
  desk.isInterrupted = true;
  const answer = await desk.restore("n1", { unit: "role:shop", snapshot: "latest" });
  expect(answer).toMatchObject({ exit: 1, text: expect.stringContaining("ended early: interrupted") });
});

it.each([
  ["1", { exit: 0 }, "1"],
  ["2", { document: { error: { code: "other-images" } } }, undefined],
])("a move compares data of release %s with the stage's release that it installs", async (tag, answer, running) => {
  const fleet = new MigratingFleet({ n1: "production", n2: "production", n3: "production" });
  const { desk } = fleet;
  const mergeWithout = (name: string): void => {
    fleet.merge();
    const path = `roster/nodes/${name}.yaml`;
    desk.files = { ...desk.files, [path]: desk.files[path].replace(',"shop"', "") };
  };
  mergeWithout("n3");
  await desk.reconcile();
  fleet.options.tag = "2";
  mergeWithout("n3");
  if (tag === "2") await desk.apply({ nodes: ["n1"] });
  mergeWithout("n1");
  expect(await desk.restore("n3", { unit: "role:shop", from: "n1" })).toMatchObject(answer);
  expect(fleet.tagOn("n3")).toBe(running);
});

it("a restore does not replace a running hotfix with main's release after a second hotfix has failed", async () => {
  const fleet = await started();
  const { desk, nodes } = fleet;
  const { files } = desk;
  desk.nodes.get("n1").program = (_node, run) =>
    run === "answers" && fleet.releaseOn(nodes[0]) === "broken" ? { exitCode: 1, output: "500" } : undefined;
  for (const release of ["hotfix", "broken"]) {
    const role = { ...JSON.parse(files["host-roles/shop.yaml"].replace("release 1", release)), health: ["answers"] };
    Object.assign(desk, { files: { ...files, "host-roles/shop.yaml": JSON.stringify(role) }, isMerged: false });
    await desk.apply({ allowUnmerged: true, reason: "an outage" });
  }
  Object.assign(desk, { files, isMerged: true });
  const answer = await desk.restore("n1", { unit: "role:shop", snapshot: "latest" });
  expect(answer).toMatchObject({ ...HELD, text: expect.stringContaining("n1 runs an unmerged release") });
  expect(fleet.releaseOn(nodes[0])).toBe("hotfix");
});
