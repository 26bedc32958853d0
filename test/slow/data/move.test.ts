// Moves a busy shop to another node.
import { afterAll, beforeAll, expect, it } from "vitest";
import { sh } from "../compose/support/docker-node.ts";
import { DataFleet, shopRole, shopStack } from "./support/data-fleet.ts";

let data: DataFleet;

beforeAll(async () => {
  data = await DataFleet.start("data-move", 2);
  const files = { "host-roles/shop.yaml": shopRole(), "host-roles/shop/files/shop/compose.yaml": shopStack() };
  data.commit(files, { n1: ["backup", "shop"] });
  await data.run(0, "reconcile");
});
afterAll(() => data?.stop());

it("loses no acknowledged order, and leaves both nodes' backups right", async () => {
  const [from, to] = data.nodes;
  await data.writer.during([from.address, to.address], async () => {
    data.commit({}, { n1: ["backup"], n2: ["backup", "shop"] });
    const plan = await data.run(0, "plan");
    expect(plan).toContain("brings its data from n1");
    expect(plan).not.toMatch(/cannot be applied/i);
    const waiting = await data.run(1, "reconcile");
    expect(await sh(to, "docker ps -aq")).toBe("");
    await data.runPrinted(0, waiting, /--from n1/);
  });
  expect(data.writer.acknowledged.length).toBeGreaterThan(10);
  await data.writer.expectOrders(to.address);
  expect(await sh(from, "docker ps -aq")).toBe("");
  await data.run(0, "reconcile");
  expect([await data.night(from), await data.night(to)]).toEqual(["success", "success"]);
  await data.run(0, "audit");
  const board = await data.run(0, "board");
  expect(board).toContain("compose:shop on n2 was backed up");
  expect(board).not.toContain("compose:shop on n1");
});

it("does not start the outdated copy when the role returns, and names the backup's age if the other node is off", async () => {
  const [to, from] = data.nodes;
  const saved = [...data.writer.acknowledged];
  await data.writer.order(from.address);
  await from.kill();
  data.commit({}, { n1: ["backup", "shop"], n2: ["backup"] });
  const waiting = await data.run(1, "reconcile");
  expect(await sh(to, "docker ps -aq")).toBe("");
  const refusal = await data.runPrinted(2, waiting, /--from n2/);
  expect(refusal).toMatch(/n2 does not answer, so what it has written since its snapshot \w{8} of/);
  await data.runPrinted(0, refusal, /--snapshot/);
  await data.writer.expectOrders(to.address, saved);
});
