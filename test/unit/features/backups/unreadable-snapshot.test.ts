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

it.each([null, "latest", "2099-01-01"])(
  "--snapshot %s stops, and prints the id of the newest readable backup",
  async (snapshot) => {
    const { fleet, node } = await loseNode(true);
    fleet.desk.nowMs = Date.parse("2099-02-01");
    const { exit, document, text } = await fleet.desk.restore("n1", { snapshot });
    expect([exit, document.error?.code, fleet.serves(node)], text).toEqual([2, "unreadable-snapshot", false]);

    const [command] = /rollcall restore role:shop n1 --snapshot [0-9a-f]{8}/.exec(text);
    expect([(await fleet.type(command)).exit, fleet.orders(node)]).toEqual([0, "orders"]);
  },
);

it("with --allow-missing, the newest readable backup is restored, and a note says that there may be a newer one", async () => {
  const { fleet, node } = await loseNode(true);
  const { exit, document, text } = await fleet.desk.restore("n1", { allowsMissing: true });
  expect([exit, fleet.orders(node)], text).toEqual([0, "orders"]);
  expect(document.notes).toContainEqual(expect.stringContaining("may be a newer backup of directory:/var/lib/shop"));
});

it.each([
  ["its last backup", "all", 2],
  ["an earlier snapshot", "some", 0],
])("a move in which %s is damaged goes on only with the last one", async (_, damaged, expected) => {
  const fleet = new ShopFleet();
  const source = fleet.add("n1", true);
  fleet.merge();
  await fleet.desk.reconcile();
  fleet.setOrders(source, "orders");
  const target = fleet.add("n2", true);
  source.hasRole = false;
  fleet.merge();
  await fleet.desk.reconcile();
  for (const name of ["n1", "n2"]) fleet.desk.nodes.get(name).values.set("unreadable-snapshots", damaged);

  const { exit, text } = await fleet.desk.restore("n2", { unit: "role:shop", from: "n1" });
  const hasMoved = expected === 0;
  expect([exit, fleet.serves(target), text.includes("may be its last backup")], text).toEqual([
    expected,
    hasMoved,
    !hasMoved,
  ]);
});
