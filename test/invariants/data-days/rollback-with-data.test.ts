import { expect, it } from "vitest";
import { sha256Hex } from "../../../src/kit/digest.ts";
import { advisedCommands, typeCommand } from "../../support/workspace/type-command.ts";
import { MigratingFleet, type MigratingOptions } from "./migrating-fleet.ts";

const UNIT = "role:shop";
const STACK = {
  type: "compose",
  name: "shop",
  source: "shop",
  jobs: ["migrate"],
  rollback_data: "true",
  env: { TOKEN: "none" },
};

async function afterReleases(releases: readonly Partial<MigratingOptions>[], stages?: Record<string, string>) {
  const fleet = new MigratingFleet(stages);
  for (const release of releases) {
    fleet.merge(release);
    const { exit, text } = await fleet.desk.reconcile();
    expect(exit, text).toBe(0);
  }
  return fleet;
}

function restoredStacks({ desk }: MigratingFleet, node: string): readonly string[] {
  const operations = desk.nodes.get(node).journal.map(({ operation }) => operation);
  return operations.filter(({ name }) => name === "restore-stack-data").map(({ input }) => input.stack.name);
}

async function interrupt({ desk }: MigratingFleet, command: () => Promise<unknown>): Promise<void> {
  desk.faults = [
    { node: "n1", on: { kind: "change" }, fault: "link-lost", at: { step: 1, operation: 0 }, orphan: "dies" },
  ];
  await command();
  desk.faults = [];
}

const rollBack = ({ desk }: MigratingFleet, more: object = {}) => desk.rollBack(UNIT, { withData: true, ...more });
const keepData = ({ desk }: MigratingFleet) => desk.restore("n1", { unit: UNIT, isEmpty: true });

it("a rollback of one stage leaves the data of another that has returned without it", async () => {
  const fleet = await afterReleases([{}, { tag: "2" }], { n1: "staging", n2: "production" });
  await fleet.desk.rollBack(UNIT, { stage: "production", allowsIrreversible: true });

  const { exit, text } = await rollBack(fleet, { stage: "staging" });
  expect([exit, restoredStacks(fleet, "n1"), restoredStacks(fleet, "n2")], text).toEqual([0, ["shop"], []]);
});

const withTags = (shop: string, wiki: string) => ({
  services: { app: { ports: [], image: "app:$TAG" }, migrate: { image: "app:$TAG" } },
  role: {
    resources: Object.entries({ shop, wiki }).map(([name, TAG]) => ({ ...STACK, name, env: { ...STACK.env, TAG } })),
  },
});

it("the advice after an interrupted rollback of two stacks restores each once", async () => {
  const fleet = await afterReleases([withTags("1", "1"), withTags("2", "1"), withTags("2", "2")]);
  let text = "";
  await interrupt(fleet, async () => ({ text } = await rollBack(fleet, { to: "v1" })));

  const restores = advisedCommands(text).filter((command) => command.startsWith("rollcall restore"));
  expect(restores, text).toHaveLength(1);
  for (const command of restores) expect(await typeCommand(fleet.desk, command), command).toMatchObject({ exit: 0 });
  expect(restoredStacks(fleet, "n1"), text).toEqual(["shop", "wiki"]);
});

it.each([
  ["that release", [], "1"],
  ["the next release", ["3"], "2"],
])("after a hotfix from a long branch was merged, a rollback of %s goes back by one", async (_name, later, tag) => {
  const fleet = await afterReleases([{}]);
  const { desk } = fleet;
  const path = "host-roles/shop/files/shop/compose.yaml";
  await desk.applyUnmerged({
    ...desk.files,
    [path]: desk.files[path].replaceAll("app:1", "app:2"),
    "roster/fleet.yaml": desk.files["roster/fleet.yaml"].replace(/(?<=generation\W+)\d+/, "9"),
  });
  for (const next of ["2", ...later]) {
    fleet.merge({ tag: next });
    await desk.reconcile();
  }

  const { exit, text } = await rollBack(fleet);
  expect([exit, fleet.tagOn("n1")], text).toEqual([0, tag]);
});

it("a rollback restores each of two stacks once", async () => {
  const fleet = await afterReleases([withTags("1", "1"), withTags("2", "1"), withTags("2", "2")]);

  const { exit, text, document } = await rollBack(fleet, { to: "v1" });
  expect([exit, restoredStacks(fleet, "n1")], text).toEqual([0, ["shop", "wiki"]]);
  expect(document).toMatchObject({ data: [{ done: true }, { done: true }] });
});

it("a rollback is refused if one node lacks the snapshot from before a job without a new image", async () => {
  const releases = [{}, { services: { migrate: { command: ["second"] } } }];
  const fleet = await afterReleases(releases, { n1: "production", n2: "production" });
  await fleet.desk.restore("n2", { unit: UNIT, snapshot: sha256Hex("compose:shop") });

  expect((await rollBack(fleet)).document).toMatchObject({ error: { code: "unknown-snapshot" } });
  expect(restoredStacks(fleet, "n1")).toEqual([]);
});

it("a rollback whose snapshot may be the damaged one changes nothing, and one whose snapshot is readable goes on", async () => {
  const fleet = await afterReleases([{}, { tag: "2" }]);
  const { values } = fleet.desk.nodes.get("n1");
  values.set("unreadable-snapshots", "all");
  const refused = await rollBack(fleet);
  expect(refused.document).toMatchObject({ error: { code: "unreadable-snapshot" } });
  expect([refused.exit, fleet.tagOn("n1"), fleet.hasRequest("n1")]).toEqual([2, "2", false]);
  expect([(await fleet.desk.reconcile()).exit, fleet.tagOn("n1")]).toEqual([0, "2"]);

  values.set("unreadable-snapshots", "some");
  const { exit, text } = await rollBack(fleet);
  expect([exit, fleet.tagOn("n1"), restoredStacks(fleet, "n1")], text).toEqual([0, "1", ["shop"]]);
});

it("the advised rollback across a command without undo is accepted", async () => {
  const withCommand = (tag: string) => ({
    tag,
    role: { resources: [STACK, { type: "command", id: "index", run: `index ${tag}`, run_on: ["compose:shop"] }] },
  });
  const fleet = await afterReleases([withCommand("1"), withCommand("2")]);

  const [advised] = advisedCommands((await rollBack(fleet)).text);
  const { exit, text } = await typeCommand(fleet.desk, advised);
  expect([exit, fleet.tagOn("n1"), restoredStacks(fleet, "n1")], text).toEqual([0, "1", ["shop"]]);
});

it("--as-is does not start the earlier release on the data of one that has stayed closed", async () => {
  const fleet = await afterReleases([{ role: { rollout: { on_failure: "print" } } }]);
  fleet.crashes("2");
  fleet.merge({ tag: "2" });
  await fleet.desk.reconcile();
  await interrupt(fleet, () => rollBack(fleet));

  expect((await keepData(fleet)).document).toMatchObject({ error: { code: "other-images" } });
  expect(fleet.tagOn("n1")).toBeUndefined();
});

it("--as-is does not start the earlier release after another restore has replaced the rollback's request", async () => {
  const fleet = await afterReleases([{}, { tag: "2" }]);
  await interrupt(fleet, () => rollBack(fleet));
  await interrupt(fleet, () => fleet.desk.restore("n1", { keepsImages: true }));

  const { text } = await keepData(fleet);
  expect(fleet.tagOn("n1"), text).toBe("2");
});

it("--as-is does not offer to give up a rollback whose revert is merged", async () => {
  const fleet = await afterReleases([{}, { tag: "2" }]);
  await interrupt(fleet, () => rollBack(fleet));
  fleet.merge({ tag: "1" });
  await fleet.desk.reconcile();

  expect(advisedCommands((await keepData(fleet)).text)).toEqual(['rollcall restore role:shop n1 --reason "…"']);
});

it("an interrupted rollback can be given up for a merged correction, which keeps the data", async () => {
  const fleet = await afterReleases([{}, { tag: "2" }]);
  await interrupt(fleet, () => rollBack(fleet));
  fleet.merge({ tag: "3" });
  await fleet.desk.reconcile();

  expect((await keepData(fleet)).text).toContain("rollcall rollout start role:shop");
  expect((await fleet.desk.signal("start", UNIT)).exit).toBe(0);
  await keepData(fleet);
  expect(fleet.tagOn("n1")).toBe("2");

  const { exit, text } = await fleet.desk.reconcile();
  expect([exit, fleet.tagOn("n1"), restoredStacks(fleet, "n1")], text).toEqual([0, "3", []]);
});
