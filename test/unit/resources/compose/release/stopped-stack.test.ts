import { describe, expect, it } from "vitest";
import { ShopFleet } from "../../../../invariants/data-days/shop-fleet.ts";
import { installed } from "../memory-shop.ts";
import { service } from "../stack-fleet.ts";

const STOPPED = { state: "stopped" };
const flat = ({ text }) => text.replace(/\s+/g, " ");

it("the plans of a stop and of the start show what happens, including an edit that has waited", async () => {
  const shop = await installed();
  const image = shop.imageOf("db");
  const stop = await shop.planned({ stack: STOPPED, env: { POSTGRES: "18" } });
  expect(stop.outcome).toBe("converged");
  expect(stop.plan).toEqual([expect.stringMatching(/^stop compose:shop app, db, proxy stopped; .*edits of db wait/)]);
  expect(stop.items[0].irreversible).toBeUndefined();
  expect(shop.imageOf("db")).toBe(image);

  const start = await shop.planned({ stack: {} });
  expect(start.plan).toEqual([expect.stringContaining("start compose:shop db 17 → 18; app, proxy started")]);
  expect(start.items[0].irreversible).toContain("may convert its data");
  expect(shop.imageOf("db")).not.toBe(image);
  expect(shop.engine.containers.map(({ isRunning }) => isRunning)).toEqual([true, true, true]);
});

it("a new secret, a file that restarts it and a prune start nothing, and the start runs no job again", async () => {
  const above = (content: string) => [{ type: "file", path: "/etc/a", content, restarts: ["compose:shop"] }];
  const shop = await installed({
    above: above("1"),
    services: { seed: { image: "seed:1" } },
    stack: { oneshots: ["seed"] },
  });
  await shop.change({ stack: { ...STOPPED, oneshots: ["seed"] } });

  shop.secrets["env:PASSWORD"] = "another-password";
  shop.engine.containers = [];
  expect(await shop.change({ above: above("2") })).toMatchObject({ outcome: "converged", touched: [] });

  expect(await shop.change({ stack: { oneshots: ["seed"] } })).toMatchObject({
    outcome: "converged",
    touched: ["app", "db", "proxy"],
  });
  expect(shop.engine.jobRuns).toEqual(["shop/seed"]);
});

it("the plan names a proxy of another stack that looks its name up", async () => {
  const networks = { default: { name: "web", external: true } };
  const shop = await installed({
    networks,
    above: [{ type: "compose", name: "edge", source: "shop/edge", ensure_networks: { web: {} } }],
    more: { "edge/compose.yaml": { services: { nginx: service("nginx:1") }, networks } },
  });
  expect((await shop.planned({ stack: STOPPED })).plan.join()).toContain("proxy of edge may fail");
});

describe("on a node with a backup", () => {
  async function ship(fleet: ShopFleet, stack: object) {
    fleet.stack = stack;
    fleet.merge();
    return fleet.desk.reconcile();
  }

  async function start(stack: object = {}) {
    const fleet = Object.assign(new ShopFleet(), { storage: "a named volume" });
    const node = fleet.add("n1", true);
    expect(await ship(fleet, stack)).toMatchObject({ exit: 0 });
    const isRunning = () => fleet.desk.nodes.get("n1").engine.containers.some((container) => container.isRunning);
    return { fleet, desk: fleet.desk, node, isRunning };
  }

  it("restart and restore refuse a stopped stack, and rollback starts it", async () => {
    const { fleet, desk, isRunning } = await start();
    await ship(fleet, STOPPED);
    for (const answer of [await desk.restart("role:shop"), await desk.restore("n1", { unit: "role:shop" })]) {
      expect(answer.exit).not.toBe(0);
      expect(flat(answer)).toContain("state: stopped");
    }
    expect(isRunning()).toBe(false);

    expect(await desk.rollBack("role:shop")).toMatchObject({ exit: 0 });
    expect(isRunning()).toBe(true);
  });

  it("the restore of a node brings the other data of its role, and names the stopped stack", async () => {
    const { fleet, desk, node, isRunning } = await start();
    fleet.above = [{ type: "directory", path: "/var/lib/notes", data: { written_by: [] } }];
    await ship(fleet, STOPPED);
    fleet.rebuild(node);
    const restore = await desk.restore("n1");
    expect([restore.exit, isRunning()], restore.text).toEqual([0, false]);
    expect(flat(restore)).toMatch(/directory:\/var\/lib\/notes.*compose:shop has state: stopped/);
  });

  it("a stack that has always been stopped starts without waiting for data", async () => {
    const { fleet, isRunning } = await start(STOPPED);
    expect(isRunning()).toBe(false);
    expect(await ship(fleet, {})).toMatchObject({ exit: 0 });
    expect(isRunning()).toBe(true);
  });

  it.each([true, false])(
    "a rebuilt machine starts it only with its data (applied in between: %s)",
    async (isApplied) => {
      const { fleet, desk, node, isRunning } = await start();
      fleet.setOrders(node, "orders");
      fleet.save(node);
      await ship(fleet, STOPPED);
      fleet.rebuild(node);
      expect(flat(await desk.restore("n1"))).toContain("compose:shop has state: stopped");
      if (isApplied) expect(await desk.apply()).toMatchObject({ exit: 0 });

      expect((await ship(fleet, {})).text).toContain("rollcall restore");
      expect(isRunning()).toBe(false);
      const restore = await desk.restore("n1");
      expect([restore.exit, fleet.orders(node), isRunning()], restore.text).toEqual([0, "orders", true]);
    },
  );

  it.each([
    ["keep", {}, true],
    ["remove", {}, false],
    ["keep", STOPPED, false],
  ])("with on_release: %s and %j, the plan says whether it outlives its role", async (on_release, stack, stays) => {
    const { fleet, desk, node, isRunning } = await start();
    fleet.keys = { on_release };
    await ship(fleet, stack);
    node.hasRole = false;
    fleet.merge();
    const plan = flat(await desk.plan());
    await desk.reconcile();
    const audit = await desk.audit();
    expect(/No longer managed: [^R]*compose:shop, /.test(plan), plan).toBe(on_release === "keep");
    expect([isRunning(), audit.exit]).toEqual([stays, 0]);
  });
});
