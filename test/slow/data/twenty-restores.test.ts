// Takes snapshots of a busy shop behind nginx and Caddy, and restores each of them.
import { afterAll, beforeAll, expect, it } from "vitest";
import { sh } from "../compose/support/docker-node.ts";
import { offerDebianPackages } from "../debian-packages.ts";
import { DataFleet, shopRole, shopStack } from "./support/data-fleet.ts";

const COUNT = Number(process.env.RESTORES ?? 20);

const PROXIES = `echo 'server { listen 81; location / { proxy_pass http://127.0.0.1:80; } }' >/etc/nginx/sites-enabled/default
printf ':82\\nreverse_proxy 127.0.0.1:80\\n' >/etc/caddy/Caddyfile
systemctl restart nginx caddy`;

let data: DataFleet;
/** The orders that were acknowledged before each snapshot was asked for. */
const saved = new Map<string, readonly number[]>();

beforeAll(async () => {
  data = await DataFleet.start("data-twenty", 1);
  const [node] = data.nodes;
  await offerDebianPackages([node], ["nginx", "caddy"]);
  await sh(
    node,
    `apt-get -qq update; apt-get -qqy --no-install-recommends install nginx caddy >/dev/null 2>&1 || :\n${PROXIES}`,
  );
  const files = { "host-roles/shop.yaml": shopRole(), "host-roles/shop/files/shop/compose.yaml": shopStack() };
  data.commit(files, { n1: ["backup", "shop"] });
  await data.run(0, "reconcile");
});
afterAll(() => data?.stop());

it("no request fails during the backups", async () => {
  const { writer, nodes } = data;
  await writer.during([`${nodes[0].address}:81`, `${nodes[0].address}:82`], async () => {
    while (saved.size < COUNT) {
      const orders = [...writer.acknowledged];
      await data.run(0, "backup", "role:shop");
      const [snapshot] = /\b[0-9a-f]{64}\b/.exec(await sh(nodes[0], "cat /var/lib/rollcall/data/compose:shop/saved"));
      saved.set(snapshot, orders);
    }
  });
  expect([...writer.failed]).toEqual([]);
}, 1_800_000);

it("every store of every snapshot is intact, and has each order that was acknowledged before it", async () => {
  expect(saved.size).toBe(COUNT);
  for (const [snapshot, orders] of saved) {
    await data.run(0, "restore", "role:shop", "n1", "--snapshot", snapshot, "--reason", "a test");
    await data.writer.expectOrders(data.nodes[0].address, orders);
  }
}, 3_600_000);
