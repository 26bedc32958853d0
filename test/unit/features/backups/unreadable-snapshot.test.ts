import { expect, it } from "vitest";
import { ShopFleet } from "../../../invariants/data-days/shop-fleet.ts";

/** Loses a node, whose repository then has a snapshot that restic skips. */
async function loseNode(hasReadableBackup: boolean) {
  const fleet = new ShopFleet();
  const node = fleet.add("n1", true);
  fleet.merge();
  expect(await fleet.desk.reconcile()).toMatchObject({ exit: 0 });
  fleet.setOrders(node, "orders");
  fleet.save(node);
  fleet.rebuild(node);
  fleet.desk.nodes.get("n1").values.set("unreadable-snapshots", hasReadableBackup ? "some" : "all");
  return { fleet, node };
}

it("a snapshot that cannot be read is not taken for a missing backup, and no empty start is advised", async () => {
  const { fleet } = await loseNode(false);
  const { exit, document, text } = await fleet.desk.restore("n1");
  expect([exit, document.error?.code], text).toEqual([2, "unreadable-snapshot"]);
  expect(document.error.message).toContain("cannot be read, and may be the backup of directory:/var/lib/shop");
  expect(JSON.stringify(document)).not.toMatch(/--empty|--allow-missing/);
});

it("the newest readable backup is restored, with a note that there may be a newer one", async () => {
  const { fleet, node } = await loseNode(true);
  const { exit, document, text } = await fleet.desk.restore("n1");
  expect([exit, fleet.orders(node)], text).toEqual([0, "orders"]);
  expect(document.notes).toContainEqual(expect.stringContaining("may be a newer backup of directory:/var/lib/shop"));
});
