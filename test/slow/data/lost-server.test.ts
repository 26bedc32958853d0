// Backs up a busy shop with five real stores, loses its server, and brings it back.
import { afterAll, beforeAll, expect, it } from "vitest";
import type { FleetNode } from "../../fleet/fleet-node.ts";
import { isDeep } from "../../tiers.ts";
import { sh } from "../compose/support/docker-node.ts";
import { DataFleet, PASSWORD, shopRole, shopStack } from "./support/data-fleet.ts";

const STACK = "host-roles/shop/files/shop/compose.yaml";

let data: DataFleet;
let node: FleetNode;
/** The orders that were acknowledged before the last backup began. */
let saved: readonly number[];

beforeAll(async () => {
  data = await DataFleet.start("data-lost-server", 1);
  [node] = data.nodes;
  data.commit({ "host-roles/shop.yaml": shopRole(), [STACK]: shopStack() }, { n1: ["backup", "shop"] });
  await data.run(0, "reconcile");
  for (let count = 0; count < 5; count++) await data.writer.order(node.address);
});
afterAll(() => data?.stop());

it("backs up and drills the shop while it takes orders, and none fails", async () => {
  expect(await data.run(0, "board")).toContain("compose:shop on n1 is not backed up");
  saved = [...data.writer.acknowledged];
  expect(await data.writer.during([node.address], () => data.night(node))).toBe("success");
  expect([...data.writer.failed]).toEqual([]);
  expect(data.writer.acknowledged.length).toBeGreaterThan(saved.length);
  await data.run(0, "audit");
  expect(await data.run(0, "board")).toMatch(/compose:shop on n1 was backed up .*, and drilled/);
});

it("starts nothing on a new machine, whose nights remove no snapshot", async () => {
  const snapshots = await data.snapshotFiles("n1");
  await data.rebuild(node);
  expect(await data.run(0, "plan")).toMatch(/Data missing:? compose:shop of role shop on n1/);
  expect(await data.run(1, "reconcile")).toContain("waits for the data of compose:shop");
  expect(await data.run(1, "apply", "n1")).toContain("rollcall restore n1");
  expect(await data.run(1, "audit")).toContain("rollcall restore n1");
  for (let night = 0; night < 3; night++) await data.night(node);
  expect(await sh(node, "docker ps -aq; docker volume ls -q")).toBe("");
  expect(await data.snapshotFiles("n1")).toEqual(snapshots);
});

it("brings the shop back with one command, during a freeze, in the release that it last ran", async () => {
  await data.run(0, "freeze", "--reason", "the server is lost");
  data.commit({ [STACK]: shopStack("2") });
  expect(await data.run(0, "restore", "n1", "--reason", "the server was lost")).toContain(
    "compose:shop: restored from",
  );
  await data.writer.expectOrders(node.address, saved);
  expect(await sh(node, "curl -s 127.0.0.1/cgi-bin/index.cgi")).toBe("version=1");
  expect(await data.run(0, "history")).toContain("restore n1 requested: the server was lost");
  await data.run(0, "unfreeze");
});

if (isDeep)
  it("returns to a snapshot that other images wrote, and the printed command undoes that", async () => {
    const [, snapshot] = /(\w{8}) [^a-z]+ UTC \S+ MB newest/.exec(await data.run(0, "backup", "role:shop", "--list"));
    await data.run(0, "reconcile");
    await data.writer.order(node.address);
    const later = data.writer.acknowledged.at(-1);
    expect(await data.run(2, "restore", "role:shop", "n1", "--reason", "r")).toContain("must be named");
    const readings = await data.run(2, "restore", "role:shop", "n1", "--snapshot", snapshot, "--reason", "r");
    expect(readings).toContain("--keep-images");
    const result = await data.runPrinted(0, readings, /--to/);
    expect(await data.writer.expectOrders(node.address, saved)).not.toContain(later);
    await data.run(1, "reconcile");
    expect(await sh(node, "curl -s 127.0.0.1/cgi-bin/index.cgi")).toBe("version=1");
    await data.runPrinted(0, await data.runPrinted(2, result, /--snapshot/), /--keep-images/);
    await data.writer.expectOrders(node.address, [...saved, later]);
  });

it("keeps the password and the data out of its output and of git", () => {
  const everything = data.printed + data.repository.git("log", "--all", "-p");
  expect(everything).not.toContain(PASSWORD);
  expect(everything).not.toMatch(/order \d/);
});
