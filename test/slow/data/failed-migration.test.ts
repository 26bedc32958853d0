// A release whose migration fails goes back together with its data, while a customer keeps ordering.
import { afterAll, beforeAll, expect, it } from "vitest";
import { sh } from "../compose/support/docker-node.ts";
import { Orders } from "./support/orders.ts";

let orders: Orders;

beforeAll(async () => {
  orders = await Orders.start("data-migration");
});
afterAll(() => orders?.data.stop());

it("undoes a migration that crashes, and loses no acknowledged order", async () => {
  await orders.merge("2-crash");
  const plan = await orders.data.run(0, "plan");
  expect(plan).toMatch(/the stack stops.* Saved first.*: .*pg.* Not restored: /);
  expect(plan).not.toMatch(/no rollback|irreversible/i);
  const result = await orders.whileOrdering(() => orders.data.run(1, "reconcile"));
  expect(result).toMatch(/rolled.back.*the migration has crashed/);
  await orders.expectRunning("1");
  expect(await sh(orders.node, "cat /srv/orders/ledger/migrations")).toBe("1");
});

it("releases a good migration, which rollback --with-data undoes until the printed command brings the orders back", async () => {
  const { data, writer, node } = orders;
  await orders.merge("2");
  await orders.whileOrdering(() => data.run(0, "reconcile"));
  await orders.expectRunning("2");
  await data.run(0, "check", "n1");
  const before = await sh(node, "cat /srv/orders/ledger/migrations");
  expect(before).toBe("1\n2");
  await writer.order(node.address);
  const [first, last] = [writer.acknowledged[0], writer.acknowledged.at(-1)];

  const refusal = await data.run(2, "rollback", "role:orders", "--reason", "it mangles orders");
  const preview = await data.run(0, "rollback", "role:orders", "--with-data", "--dry-run");
  expect(preview).toMatch(/what was written since \d{4}-.* UTC would be saved, and then discarded/);
  await orders.expectRunning("2");
  const result = await data.runPrinted(0, refusal, /--with-data/);
  expect(await orders.expectRunning("1", [first])).not.toContain(last);
  expect(await sh(node, "cat /srv/orders/ledger/migrations")).toBe("1");

  await orders.merge("3");
  await data.run(0, "reconcile");
  await data.runPrinted(0, await data.runPrinted(2, result, /--snapshot/), /--keep-images/);
  await orders.expectRunning("3");
});

it("keeps the data of a release that fails after it has opened, and prints both ways forward", async () => {
  const { data, writer, node } = orders;
  const kept = [...writer.acknowledged];
  await orders.merge("4-late");
  const result = await orders.whileOrdering(() => data.run(1, "reconcile"));
  expect(result).toContain("not rolled back, because its stack has opened");
  expect(result).toContain("merge a corrected release");
  await writer.expectOrders(node.address);
  await data.runPrinted(0, result, /--with-data/);
  await orders.expectRunning("3", kept);
});
