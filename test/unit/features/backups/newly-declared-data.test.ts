import { describe, expect, it } from "vitest";
import { dataFilePath } from "../../../../src/model/data/data-status.ts";
import { DATA, ShopFleet, type Storage } from "../../../invariants/data-days/shop-fleet.ts";

const HELD = { exit: 2, document: { error: { code: "restore-held" } } };
const NOTE = { type: "file", path: "/etc/store", content: "1" };
const CACHE = { type: "directory", path: "/var/lib/cache", data: { written_by: [] } };
const SHOP = { type: "directory", path: "/var/lib/shop", data: { written_by: [] } };
const EMPTY = "rollcall restore role:store n1 --empty";
const SNAPSHOT = "rollcall restore role:store n1 --snapshot latest";

/** Returns a fleet whose n1 runs the role `store`, on a machine that lacks the data which its shop once had. */
async function withLostData(settings: Partial<ShopFleet> = {}, own: object[] = [NOTE], hasStaging = false) {
  const fleet = Object.assign(new ShopFleet(), settings);
  const node = fleet.add("n1", true);
  if (hasStaging) fleet.add("s1", false, "staging");
  fleet.merge();
  await fleet.desk.reconcile();
  fleet.setOrders(node, "orders");
  fleet.save(node);

  node.hasRole = false;
  fleet.others = { store: own };
  fleet.rebuild(node);
  fleet.merge();
  const { exit, text } = await fleet.desk.reconcile();
  expect(exit, text).toBe(0);

  const declare = (): void => {
    fleet.others = { store: [...own, SHOP] };
    fleet.merge();
  };
  const hasStarted = (): boolean => fleet.desk.nodes.get("n1").files.get(dataFilePath(DATA, "declared")) !== undefined;
  return { fleet, desk: fleet.desk, node, declare, hasStarted };
}

describe("data that a running role newly declares, and for which its node waits", () => {
  it.each([
    { setting: "no backup", settings: { backup: null }, own: [NOTE], command: EMPTY, orders: "" },
    { setting: "a backup", settings: {}, own: [NOTE], command: EMPTY, orders: "" },
    { setting: "other data in the role", settings: {}, own: [NOTE, CACHE], command: EMPTY, orders: "" },
    { setting: "a snapshot", settings: {}, own: [NOTE], command: SNAPSHOT, orders: "orders" },
  ])("starts with one restore, given $setting", async ({ settings, own, command, orders }) => {
    const { fleet, desk, node, declare, hasStarted } = await withLostData(settings, own);
    declare();
    expect((await desk.reconcile()).text).toContain("waiting for data");

    const { exit, text } = await fleet.type(command);
    expect([exit, hasStarted(), fleet.orders(node)], text).toEqual([0, true, orders]);
    expect(await desk.reconcile()).toMatchObject({ exit: 0 });
  });

  it.each([EMPTY, SNAPSHOT])("waits for the end of a freeze: %s", async (command) => {
    const { fleet, desk, declare, hasStarted } = await withLostData();
    await desk.freeze("an incident");
    declare();
    expect(await fleet.type(command)).toMatchObject(HELD);

    await desk.unfreeze();
    await desk.reconcile();
    expect(hasStarted()).toBe(false);
    expect([(await fleet.type(command)).exit, hasStarted()]).toEqual([0, true]);
  });

  it.each([EMPTY, SNAPSHOT])("waits for the earlier stage: %s", async (command) => {
    const { fleet, desk, declare, hasStarted } = await withLostData({}, [NOTE], true);
    declare();
    expect(await fleet.type(command)).toMatchObject(HELD);

    await desk.reconcile();
    expect(hasStarted()).toBe(false);
    expect([(await fleet.type(command)).exit, hasStarted()]).toEqual([0, true]);
  });
});

it("a restore of data that a node runs keeps its release, although main adds other data", async () => {
  const { fleet, desk, node, declare } = await withLostData();
  declare();
  await fleet.type(SNAPSHOT);
  await desk.freeze("an incident");
  fleet.others = { store: [NOTE, SHOP, CACHE] };
  fleet.merge();

  fleet.rebuild(node);
  const { exit, text } = await desk.restore("n1");
  expect([exit, fleet.orders(node), desk.nodes.get("n1").files.get(CACHE.path)], text).toEqual([
    0,
    "orders",
    undefined,
  ]);
});

describe.each<Storage>(["a data directory", "a named volume"])("the permission to start %s empty", (storage) => {
  it.each([{ backup: null }, {}])("ends with the first start, with %o", async (settings) => {
    const fleet = Object.assign(new ShopFleet(), { storage }, settings);
    const node = fleet.add("n1", true);
    fleet.merge();
    await fleet.desk.reconcile();
    fleet.rebuild(node);
    await fleet.desk.reconcile();

    const { exit, text } = await fleet.type("rollcall restore role:shop n1 --empty");
    const name = storage === "a data directory" ? DATA : "compose:shop";
    const permission = fleet.desk.nodes.get("n1").files.get(dataFilePath(name, "accepted"));
    expect([exit, fleet.serves(node), permission], text).toEqual([0, true, undefined]);
  });
});
