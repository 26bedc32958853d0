import { expect, it } from "vitest";
import { ShopFleet } from "../../../invariants/data-days/shop-fleet.ts";

it.each([
  ["no storage", {}, true],
  ["a named volume", { data: { data: "disposable" } }, true],
  ["a named volume", {}, false],
  ["an image's volume", {}, false],
])("while the repository is down, a new stack with %s and %j starts: %s", async (storage, stack, starts) => {
  const fleet = Object.assign(new ShopFleet(), { storage, stack });
  const node = fleet.add("n1", false);
  fleet.merge();
  await fleet.desk.reconcile();

  node.hasRole = true;
  Object.assign(fleet, { outage: "connection refused" }).merge();
  await fleet.desk.reconcile();
  expect(fleet.serves(node)).toBe(starts);

  // An image's volume shows only once the first run has pulled it.
  const { exit, text } = await fleet.desk.reconcile();
  expect([exit, fleet.serves(node), text.includes("--empty")], text).toEqual([starts ? 0 : 1, starts, !starts]);

  fleet.outage = null;
  expect([(await fleet.desk.reconcile()).exit, fleet.serves(node)]).toEqual([0, true]);
});
