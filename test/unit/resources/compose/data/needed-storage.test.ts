// A node in memory does not know its storage, so these cases state what a real one reports.
import { expect, it } from "vitest";
import { loadDesired } from "../../../../../src/desired/load-desired.ts";
import { isStorageLost, neededStorage } from "../../../../../src/resources/compose/data/needed-storage.ts";
import { MigratingFleet } from "../../../../invariants/data-days/migrating-fleet.ts";
import { textFiles } from "../../../../support/desired/text-files.ts";

const RECORD = {
  services: new Map([["db", {}]]),
  storage: [{ service: "db", source: "shop_pg", target: "/var/lib/postgresql/data", identity: "first" }],
};
const FILLED = { state: "filled", identity: "first" };
const MISSING = { state: "missing", identity: "-" };

it.each([
  ["is unchanged", false, "pg", { shop_pg: FILLED }],
  ["was removed", true, "pg", { shop_pg: MISSING }],
  ["was created again", true, "pg", { shop_pg: { state: "empty", identity: "second" } }],
  ["is renamed", true, "other", { shop_pg: FILLED, shop_other: MISSING }],
  ["was copied to its new name", false, "other", { shop_pg: FILLED, shop_other: { ...FILLED, identity: "second" } }],
])("a database whose volume %s has lost its storage: %s", (_, isLost, volume, storage) => {
  const fleet = new MigratingFleet();
  fleet.merge({ volume });
  const { resources } = loadDesired(textFiles(fleet.desk.files)).state.roles.get("shop");
  const stack = resources.find(({ spec }) => spec.type === "compose");

  const stacks = { containers: [], records: new Map([["shop", RECORD]]), storage: new Map(Object.entries(storage)) };
  const facts = { identity: { machineId: "machine" }, stacks };
  const needs = neededStorage(stack, [{ service: "db", action: "recreate" }], facts);
  expect(needs.some((need) => isStorageLost(need, facts))).toBe(isLost);
});
