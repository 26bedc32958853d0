import { describe, expect, it } from "vitest";
import { simulatedImageId } from "../../../../../src/simulation/stacks/memory-engine.ts";
import { ShopFleet } from "../../../../invariants/data-days/shop-fleet.ts";

const flat = ({ text }) => text.replace(/\s+/g, " ");

async function started({ stack = {}, volumes = [], neighbor = "nginx:1" }) {
  const fleet = Object.assign(new ShopFleet(), { storage: "no storage", stack });
  fleet.add("n1", true);
  const { desk } = fleet;
  const { engine } = desk.nodes.get("n1");

  const release = (tag: number, keys = {}, name = "app") => {
    const checked = { restart: "always", healthcheck: { test: "ready" } };
    const services = {
      [name]: { ...checked, image: `app:${tag}`, volumes, ...keys },
      other: { ...checked, image: neighbor },
    };
    fleet.merge();
    desk.files = {
      ...desk.files,
      "host-roles/shop/files/shop/compose.yaml": JSON.stringify({ services, volumes: { data: {} } }),
    };
    return desk.reconcile();
  };
  const container = () => engine.containers.findLast(({ service }) => service !== "other");
  const tag = () => [1, 2].find((candidate) => simulatedImageId(`app:${candidate}`) === container().imageId);
  const crash = () => engine.crashing.set(simulatedImageId("app:2"), { afterMs: 0, says: "no such column" });

  const first = await release(1);
  expect(first.exit, first.text).toBe(0);
  return { fleet, desk, engine, release, container, tag, crash };
}

const volumes = ["data:/data"];

// The numbers are the tags that run afterwards.
describe.each([
  ["with rollback_data", { volumes, stack: { rollback_data: true } }, { failed: 1, rolledBack: 2, repaired: 2 }],
  ["under holds_data", { volumes, stack: { holds_data: ["app"] } }, { failed: 2, rolledBack: 2, repaired: 2 }],
  ["with a volume", { volumes }, { failed: 1, rolledBack: 2, repaired: 2 }],
  ["beside PostgreSQL", { neighbor: "postgres:17" }, { failed: 1, rolledBack: 1, repaired: 2, warns: true }],
  ["beside Redis", { neighbor: "redis:8" }, { failed: 1, rolledBack: 1, repaired: 1 }],
  [
    "that holds_data leaves out",
    { volumes, neighbor: "postgres:17", stack: { holds_data: ["other"] } },
    { failed: 1, rolledBack: 1, repaired: 1 },
  ],
])("an application %s", (_, shape, { failed, rolledBack, repaired, warns = false }) => {
  it(`has image ${failed} after image 2 has failed`, async () => {
    const { release, tag, crash } = await started(shape);
    crash();
    expect([(await release(2)).exit, tag()]).toEqual([1, failed]);
  });

  it(`has image ${rolledBack} after a plain rollback of image 2`, async () => {
    const { desk, release, tag } = await started(shape);
    await release(2);
    const text = flat(await desk.rollBack("role:shop"));
    expect([tag(), text.includes("stays: the data of compose:shop")], text).toEqual([rolledBack, warns]);
  });

  it(`has image ${repaired} after an upgrade by hand and a repair, and image ${rolledBack} after a merged setting`, async () => {
    const { desk, release, container, tag } = await started(shape);
    container().imageId = simulatedImageId("app:2");
    expect(flat(await desk.audit()).includes("to keep that image")).toBe(repaired === 2);
    await desk.reconcile(true);
    await desk.apply();
    expect(tag()).toBe(repaired);

    await release(1, { environment: ["A=1"] });
    expect(tag()).toBe(rolledBack);
    expect([(await release(2)).exit, tag()]).toEqual([0, 2]);
  });
});

it("a service under holds_data stays if its new image fails under a new name", async () => {
  const { fleet, release, tag, crash } = await started({ volumes, stack: { holds_data: ["app"] } });
  crash();
  fleet.stack = { holds_data: ["web"] };
  expect([(await release(2, {}, "web")).exit, tag()]).toEqual([1, 2]);
});

it.each([
  ["0755", true],
  ["0644", false],
])("the rollback of a writer's file with mode %s names the data: %s", async (mode, warns) => {
  const fleet = new ShopFleet();
  fleet.add("n1", false);
  for (const content of ["1", "2"]) {
    const forge = [
      { type: "directory", path: "/var/lib/forge", data: { written_by: ["forge.service"] } },
      { type: "file", path: "/etc/forge", mode, content, restarts: ["forge.service"] },
      { type: "file", path: "/etc/systemd/system/forge.service", content: "[Service]\nExecStart=/etc/forge\n" },
      { type: "systemd_unit", name: "forge.service", state: "started" },
    ];
    Object.assign(fleet, { others: { forge } }).merge();
    await fleet.desk.reconcile();
  }
  const answer = await fleet.desk.rollBack("role:forge");
  expect([answer.exit, flat(answer).includes("the data of directory:/var/lib/forge")], answer.text).toEqual([0, warns]);
});
