import { expect, it } from "vitest";
import { simulatedPrerequisites } from "../../../../../src/features/plans/document/simulated-needs.ts";
import { stateOf } from "../../../../support/plan/recorded.ts";

const conf = { type: "file", path: "/etc/shop/conf", content: "x\n" };
const service = { type: "systemd_unit", name: "shop.service", state: "started" };
const needs = (before: readonly object[], after: readonly object[]) => {
  const [was, comes] = [before, after].map((resources) => stateOf({}, { shop: { resources } }).roles.get("shop"));
  if (comes === undefined) throw new Error("no role");
  return simulatedPrerequisites({ name: "a", machineId: null }, was === undefined ? [] : [was], [comes]);
};

it("the simulated node already has the directory and service that earlier applied resources needed", () => {
  const directory = { type: "directory", path: "/etc/shop" };
  const file = { type: "file", path: "/etc/systemd/system/shop.service", content: "[Service]\n" };
  const now = [directory, conf, file, service];
  expect(needs([conf, service], now)).toMatchObject({
    directories: ["/etc", "/etc/shop", "/etc/systemd/system"],
    units: [{ name: "shop.service" }],
  });
  expect(needs([], now)).toMatchObject({ directories: ["/etc", "/etc/systemd/system"], units: [] });
});
