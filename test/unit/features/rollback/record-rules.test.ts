import { describe, expect, it } from "vitest";
import { sha256Hex } from "../../../../src/kit/digest.ts";
import { dataFilePath } from "../../../../src/model/data/data-status.ts";
import { putFile } from "../../../../src/simulation/files/file-operations.ts";
import { MigratingFleet } from "../../../invariants/data-days/migrating-fleet.ts";
import { newMachine, readFile, savedRecords } from "../../../invariants/record-days/shop.ts";
import { forgetRecords, heal, Shop } from "./changing-shop.ts";

const UNIT = "role:shop";
const WARNING = "May start older code on newer data";
const JOIN = 'join {% for peer in nodes("role:backup") %}{{ peer.name }} {% endfor %}';

describe.each(["with records", "without records"])("a good change is applied %s", (state) => {
  const upgrade = ({ desk }: Shop) => state === "without records" && forgetRecords(desk);

  it.each([{ setting: "better" }, { code: 2 }])("after the history was squashed: %o", async (change) => {
    const shop = new Shop();
    await shop.ship();
    await shop.squash();
    await upgrade(shop);

    const { text } = await shop.ship(change);
    expect(shop.inspect(), text).toMatchObject(change);
  });

  it("after an unmerged release was merged", async () => {
    const shop = new Shop();
    await shop.ship();
    await shop.applyUnmerged({ code: 2 });
    await shop.ship({ code: 2 });
    await upgrade(shop);

    shop.merge({ code: 3 });
    expect((await shop.desk.plan()).text).not.toContain(WARNING);
    const { text } = await shop.desk.reconcile();
    expect(shop.inspect().code, text).toBe(3);
  });

  it("after a setting was tried unmerged, and the same was merged", async () => {
    const shop = new Shop();
    await shop.ship();
    await shop.applyUnmerged({ setting: "trial" });
    await shop.ship({ setting: "trial" });
    await upgrade(shop);

    const { text } = await shop.ship({ setting: "better" });
    expect(shop.inspect().setting, text).toBe("better");
  });
});

describe("a good change is applied", () => {
  it("without a warning if its node is renamed after a merged trial", async () => {
    const shop = new Shop();
    await shop.ship();
    await shop.applyUnmerged({ code: 2 });
    await shop.ship({ code: 2 });

    shop.merge({ code: 3, nodes: { n2: { aliases: ["n1"], address: "n1.test" } } });
    expect((await shop.desk.plan()).text).not.toContain(WARNING);
  });

  it("if six other commits follow it in a squashed history", async () => {
    const shop = new Shop();
    await shop.ship();
    await shop.squash();

    shop.merge({ code: 2 });
    for (let count = 0; count < 6; count++) shop.desk.merge({ "README.md": String(count) });
    const { text } = await shop.desk.reconcile();
    expect(shop.inspect().code, text).toBe(2);
  });

  it("if a new role was tried unmerged, and corrected before its merge", async () => {
    const shop = new Shop();
    await shop.ship({ nodes: { n1: { roles: ["backup"] } } });
    await shop.applyUnmerged({ nodes: { n1: {} } });
    expect(shop.inspect().code).toBe(1);

    shop.merge({ nodes: { n1: {} }, code: 2 });
    const { text } = await shop.desk.reconcile();
    expect(shop.inspect().code, text).toBe(2);
  });

  it("without a warning if a peer joins after a merged trial", async () => {
    const shop = new Shop();
    const commands = { join: JOIN };
    await shop.ship();
    await shop.applyUnmerged({ commands });
    await shop.ship({ commands });

    shop.merge({ nodes: { n1: {}, n2: {} } });
    expect((await shop.desk.plan()).text).not.toContain(WARNING);
  });

  it("if a peer joins after a new role was tried unmerged, and the same was merged", async () => {
    const shop = new Shop();
    await shop.ship({ nodes: { n1: { roles: ["backup"] } } });
    const added = { role: "store", nodes: { n1: {} }, commands: { join: JOIN } };
    await shop.applyUnmerged(added);
    await shop.ship(added);

    const { exit, text } = await shop.ship({ nodes: { n1: {}, n2: {} } });
    expect(exit, text).toBe(0);
  });

  it("if a peer joins after the history was squashed", async () => {
    const shop = new Shop();
    await shop.ship({ commands: { join: JOIN } });
    await shop.squash();

    const { exit, text } = await shop.ship({ nodes: { n1: {}, n2: {} } });
    expect(exit, text).toBe(0);
  });

  it("if a new role was tried unmerged in a fleet that never had it", async () => {
    const shop = new Shop();
    await shop.ship({ nodes: { n1: { roles: ["backup"] } } });
    const added = { role: "store", nodes: { n1: {} } };
    await shop.applyUnmerged(added);
    expect(shop.inspect().code).toBe(1);

    const { text } = await shop.ship({ ...added, code: 2 });
    expect(shop.inspect().code, text).toBe(2);
  });

  it("without a warning if a peer joins and leaves", async () => {
    const shop = new Shop();
    await shop.ship({ commands: { join: JOIN } });
    expect(await shop.ship({ nodes: { n1: {}, n2: {} } })).toMatchObject({ exit: 0 });

    shop.merge({ nodes: { n1: {} } });
    expect((await shop.desk.plan()).text).not.toContain(WARNING);
  });
});

describe("drift is repaired", () => {
  it.each(["job", "image", "command"] as const)("after an accepted rollback across a new %s", async (converter) => {
    const shop = new Shop(converter);
    await shop.ship();
    await shop.ship({ code: 2 });
    expect(await shop.desk.rollBack(UNIT, { allowsIrreversible: true })).toMatchObject({ exit: 0 });

    const node = shop.desk.nodes.get("n1");
    putFile(node, "/etc/motd", "edited");
    const { text } = await heal(shop.desk);
    expect(readFile(node, "/etc/motd"), text).toBe("welcome");
  });

  it.each([true, false])("after two releases went back with their data (first has a record: %s)", async (hasRecord) => {
    const fleet = new MigratingFleet();
    const { desk } = fleet;
    fleet.merge();
    await desk.reconcile();

    for (const tag of ["2", "3"]) {
      if (!hasRecord) await forgetRecords(desk);
      fleet.crashes(tag);
      fleet.merge({ tag });
      await desk.reconcile();
      expect(fleet.tagOn("n1")).toBe("1");
    }

    const { engine } = desk.nodes.get("n1");
    engine.containers = engine.containers.filter(({ service }) => service !== "app");
    const { text } = await heal(desk);
    expect(fleet.tagOn("n1"), text).toBe("1");
  });
});

it.each([true, false])("history knows what runs after two rollbacks (first has a record: %s)", async (hasRecord) => {
  const shop = new Shop("nothing");
  await shop.ship();
  const verified = shop.desk.commitBefore(0);
  await shop.ship({ setting: "sick" });
  if (!hasRecord) await forgetRecords(shop.desk);
  await shop.ship({ setting: "sick again" });
  expect(shop.inspect().setting).toBe("good");

  const { document, text } = await shop.desk.log(UNIT);
  expect(document.releases, text).toContainEqual(expect.objectContaining({ commit: verified, nodes: ["n1"] }));
});

describe("the plan warns of a return", () => {
  it("between two releases with the same generation, and not of the step forward", async () => {
    const shop = new Shop();
    await shop.ship();
    await shop.ship({ code: 2 });
    shop.generation--;
    shop.merge({ code: 3 });
    expect((await shop.desk.plan()).text).not.toContain(WARNING);
    await shop.desk.reconcile();

    shop.merge({ code: 2 });
    expect((await shop.desk.plan()).text).toContain(WARNING);
  });

  it("on a node that joined after the later release", async () => {
    const shop = new Shop();
    await shop.ship();
    await shop.ship({ code: 2 });
    await shop.ship({ nodes: { n2: {} } });
    expect(shop.inspect("n2").schema).toBe(2);

    shop.merge({ code: 1 });
    expect((await shop.desk.plan()).text).toContain(WARNING);
  });

  it.each(["staging", "production"])("if a node of staging gets the version of production in %s", async (env) => {
    const shop = new Shop();
    const production = { labels: { env: "production" }, vars: { schema: "2" } };
    const nodes = { n1: { vars: { schema: "2" } }, n2: production };
    await shop.ship({ hasStages: true, commands: { second: "migrate {{ schema }}" }, nodes });
    await shop.ship({ nodes: { ...nodes, n1: { vars: { schema: "3" } } } });
    expect(shop.inspect().schema).toBe(3);

    shop.merge({ nodes: { ...nodes, n1: { ...production, labels: { env } }, n3: nodes.n1 } });
    expect((await shop.desk.plan()).text).toContain(WARNING);
  });

  it.each([true, false])("in a role that is renamed with it (has a record: %s)", async (hasRecord) => {
    const shop = new Shop();
    await shop.ship();
    await shop.ship({ code: 2 });
    if (!hasRecord) await forgetRecords(shop.desk);

    shop.merge({ code: 1, role: "store" });
    expect((await shop.desk.plan()).text).toContain(WARNING);
  });

  it("on a renamed node", async () => {
    const shop = new Shop();
    await shop.ship();
    await shop.ship({ code: 2 });
    shop.desk.nodes.set("n2", shop.desk.nodes.get("n1"));
    await shop.ship({ nodes: { n2: { aliases: ["n1"], address: "n1.test" } } });

    shop.merge({ code: 1 });
    expect((await shop.desk.plan()).text).toContain(WARNING);
  });

  it("that drops an added migration", async () => {
    const shop = new Shop();
    await shop.ship({ commands: { cache: "warm 1" } });
    await shop.ship({ commands: { cache: "warm 1", second: "migrate 2" } });

    shop.merge({ commands: { cache: "warm 1" } });
    expect((await shop.desk.plan()).text).toContain(WARNING);
  });
});

describe("old code does not start", () => {
  it.each(["command", "job"] as const)("after an unmerged trial of a %s that main has reverted", async (converter) => {
    const shop = new Shop(converter);
    await shop.ship();
    shop.merge({ code: 2 });
    await shop.ship({ code: 1 });
    await shop.applyUnmerged({ code: 2 });

    const { text } = await shop.ship({ setting: "better" });
    expect(shop.inspect().code, text).toBe(2);
  });

  it("after an unmerged release, if main's code was merged before it and many commits follow", async () => {
    const shop = new Shop();
    await shop.ship();
    shop.merge({ code: 2 });
    await shop.applyUnmerged({ code: 3 });
    for (let count = 0; count < 7; count++) shop.merge({ setting: `good ${count}` });

    const { text } = await shop.desk.reconcile();
    expect(shop.inspect().code, text).toBe(3);
  });

  it("after an unmerged migration, if a merge only adds another command", async () => {
    const shop = new Shop();
    await shop.ship();
    await shop.applyUnmerged({ code: 2 });

    const { text } = await shop.ship({ commands: { cache: "warm" } });
    expect(shop.inspect(), text).toMatchObject({ code: 2, schema: 2 });
  });

  it("after an unmerged release that passed a waiting merge, without a new generation", async () => {
    const shop = new Shop();
    await shop.ship();
    shop.merge({ code: 2 });
    await shop.applyUnmerged({ code: 3 }, shop.generation);

    const { text } = await shop.desk.reconcile();
    expect(shop.inspect(), text).toMatchObject({ code: 3, schema: 3 });
    expect(text).toContain("--allow-irreversible");
  });

  it("after an unmerged image of a job, if a merge only changes that job's settings", async () => {
    const fleet = new MigratingFleet();
    const { desk } = fleet;
    const app = { image: "web:1" };
    fleet.merge({ services: { app } });
    await desk.reconcile();

    const { files } = desk;
    const path = "host-roles/shop/files/shop/compose.yaml";
    await desk.applyUnmerged({ ...files, [path]: files[path].replace("app:1", "app:2") });

    fleet.merge({ services: { app, migrate: { environment: ["LOG=1"] } } });
    expect((await desk.reconcile()).text).toContain("nothing was changed, because this release may be older");
  });

  it("after an unmerged release, if a merge only changes another image", async () => {
    const fleet = new MigratingFleet();
    const { desk } = fleet;
    fleet.merge({ stack: {} });
    await desk.reconcile();

    const { files } = desk;
    fleet.merge({ tag: "2" });
    desk.isMerged = false;
    await desk.apply({ allowUnmerged: true, reason: "a hotfix" });
    Object.assign(desk, { isMerged: true, files });
    expect(fleet.tagOn("n1")).toBe("2");

    fleet.merge({ tag: "1", databaseTag: "17.1" });
    const { text } = await desk.reconcile();
    expect(fleet.tagOn("n1"), text).toBe("2");
  });

  it.each([1, 0])("on a rebuilt node, if the failed release incremented the generation by %i", async (step) => {
    const shop = new Shop();
    await shop.ship();
    await shop.ship({ extras: 1 });
    shop.generation += step - 1;
    await shop.ship({ code: 2, setting: "sick" });
    expect(shop.inspect().schema).toBe(2);

    shop.desk.nodes.set("n1", newMachine("rebuilt"));
    const { text } = await heal(shop.desk);
    expect(shop.inspect().code, text).not.toBe(1);
  });
});

describe("a restore", () => {
  const takeSnapshot = ({ desk }: Shop, data: string): string => {
    const id = sha256Hex(data);
    desk.nodes.get("n1").values.set(`images ${id}`, savedRecords(desk.nodes.get("n1")).join("\n"));
    return id.slice(0, 8);
  };

  it.each(["merged", "unmerged"])("brings back a directory and its release after a failed %s one", async (kind) => {
    const shop = new Shop("command and directory");
    await shop.ship();
    const snapshot = takeSnapshot(shop, "directory:/var/lib/shop");
    const failing = { code: 2, setting: "sick" };
    await (kind === "merged" ? shop.ship(failing) : shop.applyUnmerged(failing));

    expect((await shop.desk.restore("n1", { unit: UNIT, snapshot })).text).toContain("--keep-images");
    expect(shop.inspect().code).toBe(2);

    const { exit, text } = await shop.desk.restore("n1", { unit: UNIT, snapshot, keepsImages: true });
    expect({ exit, code: shop.inspect().code }, text).toEqual({ exit: 0, code: 1 });
  });

  it("leaves no request on the node if it is refused", async () => {
    const shop = new Shop("command and directory");
    await shop.ship();
    const snapshot = takeSnapshot(shop, "directory:/var/lib/shop");
    await shop.applyUnmerged({ code: 2, setting: "sick" });

    const { exit, text } = await shop.desk.restore("n1", { unit: UNIT, snapshot });
    expect(exit).not.toBe(0);
    expect(
      readFile(shop.desk.nodes.get("n1"), dataFilePath("directory:/var/lib/shop", "request")),
      text,
    ).toBeUndefined();
  });

  it("takes yesterday's snapshot after a one-off command was removed", async () => {
    const shop = new Shop("image");
    await shop.ship();
    await shop.ship({ commands: { cleanup: "remove old logs" } });
    const snapshot = takeSnapshot(shop, "compose:shop");
    await shop.ship({ commands: {} });

    const { exit, text } = await shop.desk.restore("n1", { unit: UNIT, snapshot });
    expect(exit, text).toBe(0);
  });

  it("takes a snapshot from before an upgrade and a squashed history", async () => {
    const shop = new Shop("command and directory");
    await shop.ship();
    const snapshot = takeSnapshot(shop, "directory:/var/lib/shop");
    await shop.squash();
    await shop.ship({ code: 2 });

    const { exit, text } = await shop.desk.restore("n1", { unit: UNIT, snapshot });
    expect(exit, text).toBe(0);
  });
});

it("records and causes are stored but not printed, and contain no secrets", async () => {
  const fleet = new MigratingFleet();
  const { desk } = fleet;
  fleet.merge({ services: { migrate: { environment: ["TOKEN"] } } });
  await desk.reconcile();
  fleet.late.add("2");
  fleet.merge({ tag: "2" });

  const answers = [await desk.reconcile(), await desk.node("n1"), await desk.log("n1")];
  for (const command of ["log", "events", "status", "get", "rolloutNodes"]) answers.push(await desk[command](UNIT));
  for (const command of ["board", "plan", "list", "nodeList", "audit", "apply"]) answers.push(await desk[command]());

  const files = [...desk.refs.observed.files];
  expect(files.join()).toMatch(/"writers".*"cause":\{/s);
  for (const text of [JSON.stringify(desk.told), ...answers.map(({ document }) => JSON.stringify(document))])
    expect(text).not.toMatch(/"(writers|hasOpened)"|"cause": ?\{/);
  expect([...files, ...savedRecords(desk.nodes.get("n1"))].join()).not.toMatch(/first-token|correct-horse/);
});
