import { afterAll, beforeAll, expect, it } from "vitest";
import { sh } from "../compose/support/docker-node.ts";
import { type ServersInUse, startServersInUse } from "./server-in-use.ts";

let fleet: ServersInUse;

beforeAll(async () => {
  fleet = await startServersInUse({ id: "in-use" });
});
afterAll(() => fleet?.stop());

it("every part serves its data, and the nightly backup works", async () => {
  expect(await fleet.startTraffic().stop()).toEqual({ interrupted: [], down: [] });
  expect(await sh(fleet.nodes[0], "runuser -u admin /home/admin/backup.sh; cat /var/backups/shop/orders.txt")).toBe(
    "1",
  );
  expect((await fleet.nodes[0].ssh("systemctl is-active ssh.socket")).stdout).toBe("active\n");
});

it("the traffic reports a stopped service and lost data", async () => {
  const traffic = fleet.startTraffic();
  await sh(fleet.nodes[0], "systemctl stop nginx; docker exec wiki rm /etc/app/message");
  expect(await traffic.stop()).toEqual({ interrupted: ["container", "nginx"], down: ["container", "nginx"] });
});
