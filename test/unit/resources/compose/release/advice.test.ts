import { expect, it } from "vitest";
import { formatAdvice } from "../../../../../src/model/next-step.ts";
import { planFleet } from "../../../../../src/plan/fleet/planner.ts";
import { unitStatus } from "../../../../../src/plan/fleet/unit-status.ts";
import { installed, type Settings, type Shop } from "../memory-shop.ts";

it.each<[string, (shop: Shop) => unknown, Settings, string]>([
  [
    "an application that crashes",
    (shop) => shop.crashes("app:2"),
    { env: { TAG: "2" } },
    "rollcall rollout retry role:shop (if the change is not at fault), or rollcall revert role:shop (undoes the change in git)",
  ],
  [
    "a database that may have converted its data",
    (shop) => shop.crashes("postgres:18"),
    { env: { POSTGRES: "18" } },
    "merge a corrected release (the earlier one may need its data restored), or rollcall rollout retry role:shop",
  ],
  [
    "a full disk",
    (shop) => Object.assign(shop.world.node("n1"), { freeBytes: 0 }),
    { env: { TAG: "2" } },
    "free disk space on n1, then rollcall rollout retry role:shop, or rollcall revert role:shop (undoes the change in git)",
  ],
])("the advice after %s fits that cause", async (_what, prepare, change, expected) => {
  const shop = await installed();
  prepare(shop);
  await shop.change({ ...change, fleet: { generation: 2 } });
  const [plan] = planFleet(shop.state, shop.world.observedState, shop.world.clock.now()).units;
  expect(formatAdvice(unitStatus(plan).advice)).toBe(expected);
});
