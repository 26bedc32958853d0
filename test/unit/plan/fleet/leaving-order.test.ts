import { expect, it } from "vitest";
import { readyUnitPlans } from "../../../../src/plan/fleet/attempts.ts";
import { planFleet } from "../../../../src/plan/fleet/planner.ts";
import { heartbeat, MACHINE, marker, NO_RECORD, stateOf } from "../../../support/plan/recorded.ts";

/** Returns the order in which these roles are released from a node. Each role maps to the roles that it required. */
function leaving(roles: Readonly<Record<string, readonly string[]>>) {
  const markers = Object.entries(roles).map(([role, requires]) =>
    marker({ unit: `role:${role}`, requires: requires.map((one) => `role:${one}` as const) }),
  );
  const observedState = {
    ...NO_RECORD,
    states: new Map([["web-01", { v: 8 as const, node: "web-01", machine_id: MACHINE, markers }]]),
    heartbeats: new Map([["web-01", heartbeat()]]),
  };
  const { units } = planFleet(stateOf({ "web-01": {} }, {}), observedState, new Date("2026-11-30T12:00:00Z"));
  return readyUnitPlans(units).map(({ unit }) => unit.id);
}

it.each([
  ["whatever their names are", { app: ["lib"], lib: [] }, ["role:app", "role:lib"]],
  ["one after the other", { app: ["mid"], base: [], mid: ["base"] }, ["role:app", "role:mid", "role:base"]],
  ["also where each has required the other", { app: ["lib"], lib: ["app"] }, ["role:lib", "role:app"]],
])("a removed role is released after the roles that required it, %s", (_what, roles, order) => {
  expect(leaving(roles)).toEqual(order);
});
