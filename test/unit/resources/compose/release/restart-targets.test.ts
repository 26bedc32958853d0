import { expect, it } from "vitest";
import { fullServiceNames, restartTargets } from "../../../../../src/features/restarts/restart-targets.ts";
import { service, stackFleet } from "../stack-fleet.ts";

const services = {
  db: service("postgres:17"),
  app: service("shop:1", { depends_on: ["db"] }),
  worker: service("shop:1", { depends_on: { db: { condition: "service_started", restart: true } } }),
  sidecar: service("agent:1", { network_mode: "service:worker" }),
  migrate: { image: "shop:1" },
};
const role = stackFleet({
  files: { "compose.yaml": { services } },
  stack: { jobs: ["migrate"] },
  above: [{ type: "systemd_unit", name: "app.service", state: "started" }],
}).roles.get("shop");

it.each([
  [[], ["app.service", "shop/app", "shop/db", "shop/sidecar", "shop/worker"]],
  [["shop/app"], ["shop/app"]],
  [["shop/db"], ["shop/db", "shop/sidecar", "shop/worker"]],
])("a restart of %j stops %j", (wanted, stopped) => {
  const stops = restartTargets(role, wanted).flatMap((target) => target.stops);
  expect(stops.sort()).toEqual(stopped);
});

it.each([
  ["db", ["shop/db"]],
  ["compose:shop/db", ["shop/db"]],
  ["app", ["app.service", "shop/app"]],
  ["migrate", []],
])("the name %s means %j", (typed, names) => {
  expect(fullServiceNames(typed, [role])).toEqual(names);
});
