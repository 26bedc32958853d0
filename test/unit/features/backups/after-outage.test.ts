import { expect, it } from "vitest";
import { backupAction } from "../../../../src/features/backups/backup-action.ts";
import { dataFilePath } from "../../../../src/model/data/data-status.ts";
import { putFile } from "../../../../src/simulation/files/file-operations.ts";
import { ShopFleet } from "../../../invariants/data-days/shop-fleet.ts";

async function started(settings: Partial<ShopFleet> = {}): Promise<ShopFleet> {
  const fleet = Object.assign(new ShopFleet(), settings);
  const node = fleet.add("n1", true);
  fleet.desk.nodes.get("n1").nowMs = fleet.desk.nowMs;
  fleet.merge();
  expect(await fleet.desk.reconcile()).toMatchObject({ exit: 0 });
  fleet.setOrders(node, "orders");
  fleet.save(node);
  return fleet;
}

it("the advised backup also repeats the drill that the same outage has failed", async () => {
  const { desk } = await started();
  await desk.backUp("role:shop");
  for (const file of ["failure", "drill-failure"] as const)
    putFile(desk.nodes.get("n1"), dataFilePath("directory:/var/lib/shop", file), "1 the server cannot be reached\n");
  expect(await desk.audit()).toMatchObject({ exit: 1 });

  expect(await desk.restart(null, ["n1"], { action: backupAction(false) })).toMatchObject({ exit: 0 });
  expect(await desk.audit()).toMatchObject({ exit: 0 });
});

it("the restore of one role names the others that are still down", async () => {
  const fleet = await started({
    others: { wiki: [{ type: "directory", path: "/var/lib/wiki", data: { written_by: [] } }] },
  });
  fleet.rebuild(fleet.nodes[0]);
  const { exit, text, next } = await fleet.desk.restore("n1", { unit: "role:shop" });
  expect([exit, next], text).toEqual([0, ['rollcall restore n1 --reason "…"']]);
  expect(text).toContain("still down, without its data: role:wiki");
});
