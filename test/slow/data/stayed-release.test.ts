// A release converts a real PostgreSQL, fails and stays. Version 0.7.0 makes the first visits, and so writes no record.
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { buildRelease } from "../../compatibility/releases/build-release.ts";
import { MAIN } from "../../fleet/command-line.ts";
import { sh } from "../compose/support/docker-node.ts";
import { type DataFleet, EARLIER_FLEET_FILE } from "./support/data-fleet.ts";
import { Orders } from "./support/orders.ts";

const OPTIONS = { migrates: "start", keys: "holds_data: [db, app]" } as const;
const RESTORE = ["restore", "role:orders", "n1", "--snapshot", "latest", "--reason", "a test"];
let orders: Orders;
let released: string | undefined;

const running = (): Promise<string> => sh(orders.node, "docker exec orders-app-1 sh -c 'echo $VERSION'");

async function expectNoEarlierStart(): Promise<void> {
  const starts = (await sh(orders.node, "cat /srv/orders/ledger/migrations")).split("\n");
  expect(starts).toEqual(starts.toSorted());
}

async function reconcileWithRelease({ repository }: DataFleet, code: number): Promise<void> {
  released ??= buildRelease("0.7.0", join(repository.directory, ".git/0.7.0"));
  repository.main = released;
  const run = repository.start(join(repository.directory, ".git/pid"), "reconcile");
  repository.main = MAIN;
  expect(await run.ended).toMatchObject({ code });
}

beforeAll(async () => {
  const setUp = (data: DataFleet) => reconcileWithRelease(data, 0);
  orders = await Orders.start("stayed-release", { ...OPTIONS, fleetFile: EARLIER_FLEET_FILE, setUp });
  orders.data.commit({ "roster/fleet.yaml": `${EARLIER_FLEET_FILE}drift: { heal: true }\n` });
});
afterAll(() => orders?.data.stop());

it("a release that 0.7.0 has left keeps running after a further failure, a repair and a restore", async () => {
  const { data } = orders;
  const { repository } = data;
  await orders.merge("2-late", OPTIONS);
  await reconcileWithRelease(data, 1);
  expect(await running()).toBe("2-late");

  const role = repository.read("host-roles/orders.yaml").replace("health: [", "health: [grep -q y /etc/orders, ");
  data.commit({ "host-roles/orders.yaml": `${role}  - { type: file, path: /etc/orders, content: x }\n` });
  const result = await data.run(1, "reconcile");
  expect(result).toContain("rolled-back");
  expect(result).not.toContain("rollcall revert");
  await data.run(1, "audit");
  await data.run(1, "reconcile");
  expect(await data.run(2, "rollback", "role:orders", "--reason", "a test")).toContain("--allow-irreversible");

  const { releases } = JSON.parse((await repository.rollcall("history", "role:orders", "--json")).stdout);
  expect(releases.at(-1)).toMatchObject({ state: "verified", nodes: [] });

  await data.run(0, "backup", "role:orders");
  expect(await data.run(1, ...RESTORE)).toContain("keeps a release that had already failed");
  expect(await running()).toBe("2-late");
  await expectNoEarlierStart();
});

it("a corrected release gets through, and the plan of an earlier one warns", async () => {
  await orders.merge("3", OPTIONS);
  expect(await orders.data.run(0, "plan")).not.toContain("older code");
  await orders.data.run(0, "reconcile");
  await orders.expectRunning("3");

  await orders.merge("1", OPTIONS);
  expect(await orders.data.run(0, "plan")).toContain("May start older code on newer data");
  await orders.merge("3", OPTIONS);
});

it("a snapshot names an image that was started by hand, so that a restore asks before it starts the declared one", async () => {
  const { data, node } = orders;
  await data.registry.pushStores("4");
  await sh(node, "cd /srv/orders && sed -i s/stores:3/stores:4/ compose.yaml && docker compose up -d --wait app");
  expect(await data.night(node)).toBe("success");
  expect(await sh(node, "find /var/lib/rollcall -name saved-record -exec cat {} +")).toMatch(/^release orders \{/m);

  expect(await data.run(2, ...RESTORE)).toMatch(/other images wrote.*stores:4/);
  await orders.expectRunning("4");
  await expectNoEarlierStart();
});
