import { describe, expect, it } from "vitest";
import { sha256Hex } from "../../../../src/kit/digest.ts";
import { simulatedImageId } from "../../../../src/simulation/stacks/memory-engine.ts";
import { MigratingFleet } from "../../../invariants/data-days/migrating-fleet.ts";
import { readFile, savedRecords } from "../../../invariants/record-days/shop.ts";
import { role, STAGING, shop, valuesOn } from "../../../support/github/team/shop.ts";
import { typeCommand } from "../../../support/workspace/type-command.ts";

const inOneLine = (text: string): string => text.replace(/\s+/g, " ");

describe("on GitHub, a return to an earlier migration", () => {
  const cart = (schema: number) =>
    role("cart", {
      limit: String(schema),
      more: `  - { type: command, id: migrate, run: migrate ${schema}, creates: /etc/schema-${schema} }\n`,
    });

  it("gets a warning from revert and from its plan, and is applied after the merge", async () => {
    const team = await shop({ files: cart(1) });
    const release = await team.land(cart(2));
    expect(team.plan(release)).toContain("only if the earlier release can use the new data");
    expect(team.plan(release)).not.toMatch(/older code/);

    const revert = await team.openRevert(release);
    expect(team.comments(release).at(-1)).toContain("may start older code on newer data");
    expect(team.plan(revert)).toContain("May start older code on newer data");

    team.merge(revert);
    await team.reconcile();
    expect(valuesOn(team, STAGING, "limit")[1]).toBe("1");
  });

  it("is held if the later migration ran only after its plan", async () => {
    const team = await shop({ files: cart(1) });
    team.merge(await team.open(cart(2)));
    const revert = await team.open(cart(1));
    expect(team.plan(revert)).not.toMatch(/older code/);
    await team.reconcile({ isOldWorkflow: true });

    team.merge(revert);
    const { text } = await team.reconcile();
    expect(valuesOn(team, STAGING, "limit")[1], text).toBe("2");
    expect(inOneLine(text)).toContain("may be older than its data");
  });
});

it("a snapshot that a later job has converted needs the operator's word, and an earlier one does not", async () => {
  const fleet = new MigratingFleet();
  const { desk } = fleet;
  const node = desk.nodes.get("n1");
  const id = sha256Hex("compose:shop");
  const release = async (schema: number) => {
    fleet.merge({ stack: {}, services: { migrate: { command: `migrate ${schema}` } } });
    await desk.reconcile();
    return savedRecords(node);
  };
  const restore = (records, flag = "") => {
    node.values.set(`images ${id}`, records.join("\n"));
    return typeCommand(desk, `rollcall restore role:shop n1 --snapshot ${id.slice(0, 8)}${flag} --reason "…"`);
  };

  const earlier = await release(1);
  const later = await release(2);
  expect(await restore(earlier)).toMatchObject({ exit: 0 });

  await release(1);
  expect((await restore(later)).document.error).toMatchObject({ code: "other-images" });
  expect(await restore(later, " --keep-images")).toMatchObject({ exit: 0 });
});

it("an application's log does not choose the advice", async () => {
  const fleet = new MigratingFleet();
  fleet.merge();
  await fleet.desk.reconcile();

  const says = "inotify_add_watch: no space left on device";
  fleet.desk.nodes.get("n1").engine.crashing.set(simulatedImageId("app:2"), { afterMs: 0, says });
  fleet.merge({ tag: "2" });
  expect(inOneLine((await fleet.desk.reconcile()).text)).toContain(says);

  const { text } = await fleet.desk.reconcile();
  expect(text).toContain("rollcall revert");
  expect(text).not.toContain("free disk space");
});

it("a plan with rollback_data says which data does not go back", async () => {
  const fleet = new MigratingFleet();
  fleet.merge();
  await fleet.desk.reconcile();

  fleet.merge({ services: { db: { command: "postgres -c fsync=off" } } });
  expect(inOneLine((await fleet.desk.plan()).text)).toContain("the data of db does not go back");

  fleet.merge({ tag: "2" });
  expect(inOneLine((await fleet.desk.plan()).text)).toContain("A database outside the stack does not go back");
});

it.each(["1", "2"])("a return to an earlier image gets a warning although another service has tag %s", async (tag) => {
  const fleet = new MigratingFleet();
  const services = { migrate: { image: "tool:1" }, worker: { image: `app:${tag}`, restart: "always" } };
  for (const release of ["1", "2"]) {
    fleet.merge({ tag: release, services, stack: { holds_data: ["db", "app"] } });
    expect((await fleet.desk.plan()).text).not.toContain("older code");
    await fleet.desk.reconcile();
  }

  fleet.merge({ tag: "1" });
  expect((await fleet.desk.plan()).text).toContain("May start older code on newer data");
});

it("a restore does not verify an unhealthy release to which a later one was rolled back", async () => {
  const fleet = new MigratingFleet();
  const { desk } = fleet;
  fleet.merge({ stack: {} });
  await desk.reconcile();
  fleet.late.add("2");
  fleet.merge({ tag: "2" });
  await desk.reconcile();

  desk.nodes.get("n1").commands.set("greets", { exitCode: 1, output: "500" });
  fleet.merge({ greeting: "fails", role: { health: ["answers", "greets"] } });
  expect((await desk.reconcile()).text).toContain("rolled-back");

  const { exit, text } = await desk.restore("n1", { unit: "role:shop", snapshot: "latest" });
  expect([exit, fleet.tagOn("n1")], text).toEqual([1, "2"]);
  expect(inOneLine(text)).toContain("keeps a release that had already failed");
});

it.each([{}, { stack: {} }])("a typo in a database's configuration is rolled back (%j)", async (options) => {
  const fleet = new MigratingFleet();
  const node = fleet.desk.nodes.get("n1");
  const hasTypo = () => readFile(node, "/srv/shop/compose.yaml")?.includes("fsnyc");
  const { program } = node;
  node.program = (machine, run) =>
    run === "answers" && hasTypo() ? { exitCode: 1, output: "no" } : program(machine, run);
  fleet.merge(options);
  await fleet.desk.reconcile();

  fleet.merge({ services: { db: { command: "postgres -c fsnyc=off" } } });
  const { text } = await fleet.desk.reconcile();
  expect(hasTypo(), text).toBe(false);
  expect(text).toMatch(/\[rolled-back\].*rollcall revert/s);
});
