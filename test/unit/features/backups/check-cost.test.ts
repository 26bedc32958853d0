import { expect, it, onTestFinished, vi } from "vitest";
import { MemoryTransport } from "../../../../src/simulation/adapters/memory-transport.ts";
import { MigratingFleet } from "../../../invariants/data-days/migrating-fleet.ts";

it("checks a node with 20 backed-up stacks in one request", async () => {
  const fleet = new MigratingFleet();
  const { desk } = fleet;
  const resources = Array.from({ length: 20 }, (_, index) => ({ type: "compose", name: `s${index}`, source: "shop" }));
  fleet.merge({ role: { resources }, services: { app: { ports: [] } } });
  const applied = await desk.reconcile();
  expect(applied.exit, applied.text).toBe(0);
  expect(await desk.backUp("role:shop")).toMatchObject({ exit: 0 });
  const observe = vi.spyOn(MemoryTransport.prototype, "observe");
  onTestFinished(() => observe.mockRestore());
  expect(await desk.check()).toMatchObject({ exit: 0 });
  expect(observe).toHaveBeenCalledTimes(1);
});

it("reads the stacks of a node five times in a restore", async () => {
  const fleet = new MigratingFleet();
  fleet.merge();
  await fleet.desk.reconcile();
  const observe = vi.spyOn(MemoryTransport.prototype, "observe");
  onTestFinished(() => observe.mockRestore());

  expect(await fleet.desk.restore("n1", { unit: "role:shop", snapshot: "latest" })).toMatchObject({ exit: 0 });
  expect(observe.mock.calls.filter(([, queries]) => queries.stacks?.length > 0).length).toBe(5);
});
