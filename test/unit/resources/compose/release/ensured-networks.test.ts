import { expect, it } from "vitest";
import { loadDesired } from "../../../../../src/desired/load-desired.ts";
import { installed, Shop } from "../memory-shop.ts";
import { service, stackFiles } from "../stack-fleet.ts";

const joining = (settings: object) => ({
  services: { front: service("front:1", { networks: ["outer"] }) },
  networks: { outer: { name: "web", external: true } },
  stack: { ensure_networks: { web: settings } },
});

it("a missing network is created with its settings, as the plan says", async () => {
  const shop = await installed();
  const { outcome, plan } = await shop.planned(joining({ subnet: "172.30.0.0/24", internal: true }));
  expect([outcome, plan.at(-1)]).toEqual(["converged", expect.stringContaining("creates the network web")]);
  expect([...shop.engine.networks]).toEqual([["web", { subnets: ["172.30.0.0/24"], internal: true, ipv6: false }]]);
});

it("a network stays after a rollback, and after the removal of its stack", async () => {
  const shop = await installed();
  shop.crashes("front:1");
  expect(await shop.change(joining({}))).toMatchObject({ outcome: "rolled-back" });
  expect(await shop.change({ stack: { ensure_networks: { web: {} }, state: "absent" } })).toMatchObject({
    outcome: "converged",
  });
  expect([shop.engine.containers, [...shop.engine.networks.keys()]]).toEqual([[], ["web"]]);
});

it.each([
  [{}, null],
  [{ subnet: "10.1.0.0/24", ipv6: true }, null],
  [{ subnet: "10.2.0.0/24" }, "has subnet: 10.1.0.0/24 and fd00::/64"],
  [{ internal: true }, "has internal: false"],
  [{ ipv6: false }, "has ipv6: true"],
])("an existing network is compared only with the stated settings %j", async (settings, problem) => {
  const shop = new Shop();
  shop.engine.networks.set("web", { subnets: ["10.1.0.0/24", "fd00::/64"], internal: false, ipv6: true });
  const result = await shop.change(joining(settings));
  if (problem === null) expect(result.outcome).toBe("converged");
  else expect([JSON.stringify(result), result.touched]).toEqual([expect.stringContaining(problem), []]);
});

it.each([
  [{ outer: {} }, "the stack joins no external network outer. It has web."],
  [{ shop_default: {} }, "the stack joins no external network shop_default"],
  [{ web: null }, "must be a map"],
  [{ web: { subnet: "172.30.0.0" } }, "must be an IPv4 range"],
  [{ web: { driver: "host" } }, "driver"],
])("ensure_networks: %j is refused", (ensure_networks, expected) => {
  const { services, networks } = joining({});
  const files = { "compose.yaml": { services: { ...services, db: service("db:1") }, networks } };
  const { diagnostics } = loadDesired(stackFiles({ files, stack: { ensure_networks } }));
  const errors = diagnostics.filter(({ severity }) => severity === "error");
  expect(errors.map(({ message, hint }) => `${message}. ${hint}`)).toEqual([expect.stringContaining(expected)]);
});
