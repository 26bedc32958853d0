import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { FleetRepository } from "../../fleet/command-line.ts";
import type { FleetNode } from "../../fleet/fleet-node.ts";
import { isDeep } from "../../tiers.ts";
import { type ComposeFleet, startComposeFleet } from "./support/compose-fleet.ts";
import { sh } from "./support/docker-node.ts";
import { logIn, REGISTRY } from "./support/registry.ts";

let fleet: ComposeFleet;
let node: FleetNode;
let repository: FleetRepository;
let settings = { volumes: "data:/data, spare:/spare", override: "", before: "", note: "a" };
let version = 0;

async function run(code: number, ...words: string[]): Promise<string> {
  const { code: actual, stdout, stderr } = await repository.rollcall(...words);
  expect(actual, stdout + stderr).toBe(code);
  return (stdout + stderr).replace(/\s+/g, " ");
}

function merge(code: number, edit: Partial<typeof settings>): Promise<string> {
  settings = { ...settings, ...edit };
  const { volumes, override, before, note } = settings;
  repository.write({
    "roster/fleet.yaml": `version: 3
counters: written
generation: ${++version}
defaults: { user: ops, connect_timeout: 60s, step_timeout: 120s }
rollout: { health_wait: 300ms, health_timeout: 6s }
`,
    "host-roles/shop.yaml": `role: shop
description: The shop.
version: ${version}
resources: [${before} { type: compose, name: shop, source: shop, holds_data: [db], ${override} }]
`,
    "host-roles/shop/files/shop/compose.yaml": `services:
  db:
    image: ${REGISTRY}/app:1.0
    restart: unless-stopped
    command: [app, worker]
    stop_grace_period: 1s
    labels: { note: ${note} }
    volumes: [${volumes}]
volumes: { data: {}, spare: {} }
`,
  });
  repository.commit();
  return run(code, "reconcile");
}

const overrideIn = (printed: string): string => /start_empty: \[.*?\]/.exec(printed)[0];
const writeOrders = () => sh(node, "docker exec shop-db-1 sh -c 'echo 3 >/data/orders'");
const listData = () => sh(node, "docker exec shop-db-1 ls /data");
const listRunning = () => sh(node, "docker ps -q");
const editDaemon = (script: string) =>
  sh(node, `sed -i '${script}' /etc/docker/daemon.json && systemctl reset-failed docker && systemctl restart docker`);

beforeAll(async () => {
  fleet = await startComposeFleet("compose-lost-data", 1);
  [node] = fleet.nodes;
  await fleet.registry.pushApp("1.0");
  await logIn(node);
  repository = new FleetRepository(fleet, {});
  repository.writeFleet({ shop: "" });
  await merge(0, {});
  await writeOrders();
});
afterAll(async () => {
  repository?.remove();
  await fleet?.stop();
});

it("a repair creates nothing under another data-root, and finds the data once that is corrected", async () => {
  await sh(node, "docker rm -f shop-db-1");
  await editDaemon('s|^{|{"data-root": "/var/lib/docker/other",|');
  expect(await run(1, "apply")).toContain("db kept /data in shop_data, which is missing");
  expect(await sh(node, "docker ps -aq; docker volume ls -q")).toBe("");
  await editDaemon('s|"data-root[^,]*,||');
  await run(0, "apply");
  expect(await listData()).toBe("orders");
});

it("the printed override starts a service empty, and does not cover the next loss", async () => {
  const lose = () => sh(node, "docker rm -f shop-db-1 && docker volume rm shop_data");
  await lose();
  await merge(0, { override: overrideIn(await run(1, "check")) });
  expect(await listData()).toBe("");
  await lose();
  await sh(node, "docker volume create shop_data");
  expect(await run(1, "apply")).toContain("shop_data, which is empty");
  expect(await listRunning()).toBe("");
});

if (isDeep)
  describe("other ways to lose storage", () => {
    const mount = "mount --bind /srv/disk '/srv/my data'";

    it("a record of version 0.4.0 protects a volume too, and a restored one is accepted", async () => {
      await sh(
        node,
        "sed -i -E '/^(storage|hash|hashed|source) /d; /^service /s/ [^ ]*$//' /var/lib/rollcall/stack-shop",
      );
      await sh(node, "docker volume rm shop_data");
      expect(await run(1, "apply")).toContain("shop_data, which is missing");
      await sh(node, "docker volume create shop_data && echo 3 >/var/lib/docker/volumes/shop_data/_data/orders");
      await run(0, "apply");
      expect(await listData()).toBe("orders");
    });

    it("an edit that mounts an empty directory leaves the container running until the data is copied", async () => {
      const running = await listRunning();
      await sh(node, `mkdir -p /srv/disk/lost+found '/srv/my data' && ${mount}`);
      const printed = await merge(1, { volumes: "/srv/my data:/data" });
      expect(printed).toContain("and would get /srv/my data, which is empty");
      expect(printed).not.toContain("shop_spare");
      expect(await listRunning()).toBe(running);
      await sh(node, "rmdir /srv/disk/lost+found && cp /var/lib/docker/volumes/shop_data/_data/orders /srv/disk");
      await merge(0, { note: "b" });
      expect(await listData()).toBe("orders");
    });

    it("neither a restart nor a repair starts a service on the mount point of a missing disk", async () => {
      await sh(node, "umount '/srv/my data'");
      expect(await run(1, "restart", "role:shop", "--reason", "test")).toContain("its data is not in /srv/my data");
      expect(await listData()).toBe("orders");
      await sh(node, "docker stop shop-db-1");
      expect(await run(1, "apply")).toContain("/srv/my data, which is empty");
      expect(await listRunning()).toBe("");
    });

    it("an earlier step of the role may bring the disk back", async () => {
      await merge(0, { before: `{ type: command, id: disk, creates: /srv/my data/orders, run: "${mount}" },` });
      expect(await listData()).toBe("orders");
    });

    it("after an earlier step has taken the disk away, neither the change nor its rollback starts the service", async () => {
      const script = "docker stop shop-db-1; umount '/srv/my data'; touch /srv/done";
      const before = `{ type: command, id: harm, creates: /srv/done, run: "${script}", undo: rm /srv/done },`;
      expect(await merge(1, { before, note: "c" })).toContain("start_empty: [db@");
      expect(await listRunning()).toBe("");
      await sh(node, mount);
    });

    it("an anonymous volume survives a recreation, and is missed once its container is gone", async () => {
      // Compose would hand the old container's directory on in place of an anonymous volume.
      await sh(node, "docker rm -f shop-db-1");
      await merge(0, { override: overrideIn(await merge(1, { before: "", volumes: "/data" })) });
      expect(await listData()).toBe("");
      await writeOrders();
      await merge(0, { note: "d" });
      expect(await listData()).toBe("orders");
      await sh(node, "docker rm -f shop-db-1");
      expect(await run(1, "apply")).toMatch(/the anonymous volume \w{64}, which it would no longer mount.*start_empty/);
    });
  });
