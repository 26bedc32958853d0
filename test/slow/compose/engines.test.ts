import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { FleetNode } from "../../fleet/fleet-node.ts";
import { type ComposeFleet, startComposeFleet } from "./support/compose-fleet.ts";
import { fillDockerDisk, sh, useCompose, useFillableDisk, usePodman } from "./support/docker-node.ts";
import { LOGIN, logIn, REGISTRY } from "./support/registry.ts";
import { DB_PASSWORD, pageOf, Shop, touchedBy } from "./support/shop.ts";

let fleet: ComposeFleet;
const shops: Shop[] = [];

beforeAll(async () => {
  fleet = await startComposeFleet("compose-engines", 2);
  const [docker, podman] = fleet.nodes;
  await Promise.all([
    useCompose(docker, "5.5.1"),
    useFillableDisk(docker),
    usePodman(podman),
    fleet.registry.pushPostgres("17"),
  ]);
  for (const tag of ["1.0", "1.1"]) await fleet.registry.pushApp(tag);
  await fleet.registry.pushApp("crash", { mode: "crash" });
});
afterAll(async () => {
  for (const { repository } of shops) repository.remove();
  await fleet?.stop();
});

function shopOn(node: FleetNode): Shop {
  shops.push(new Shop({ ...fleet, nodes: [node] }));
  return shops.at(-1) as Shop;
}

async function expectChangeAndRollback(shop: Shop, node: FleetNode): Promise<void> {
  expect(await touchedBy(node, () => shop.change(0, { tag: "1.1" }))).toEqual(["app", "worker"]);
  const failed = async () => expect(await shop.change(1, { tag: "crash" })).toContain("cannot load module payments");
  expect(await touchedBy(node, failed)).toEqual(["app", "worker"]);
  expect(await pageOf(node)).toMatch(/^version=1\.1 /);
  await shop.change(0, { tag: "1.1" });
  await shop.run(0, "audit");
}

it("a stack is installed, changed and rolled back on Podman's socket", async () => {
  const node = fleet.nodes[1];
  const shop = shopOn(node);
  await shop.change(0, {});
  expect(await sh(node, "podman ps -q | wc -l")).toBe("3");
  await expectChangeAndRollback(shop, node);
  const services = `  web: { <<: *app, ports: ["127.0.0.1:3001:8000"], healthcheck: { test: "true" } }\n`;
  const refused = async () =>
    expect(await shop.change(1, { services, stack: "start_first: [web]" })).toContain("does not work with Podman");
  expect(await touchedBy(node, refused)).toEqual([]);
});

describe("with Compose 5", () => {
  const role = "drain: { out: echo out >>/run/drains, in: echo in >>/run/drains }";
  let node: FleetNode;
  let shop: Shop;

  /** Starts a project by hand whose database keeps its data in `source`. */
  const startByHand = (source: string) =>
    sh(
      node,
      `mkdir -p /opt/shop; cd /opt/shop; cat >compose.yaml <<'END'
services:
  db:
    image: ${REGISTRY}/postgres:17
    environment: { POSTGRES_PASSWORD: "${DB_PASSWORD.replaceAll("$", "$$$$")}" }
    volumes: ["${source}:/var/lib/postgresql/data"]
    healthcheck: { test: pg_isready -h 127.0.0.1, interval: 1s, start_period: 60s }
volumes: { data: {} }
END
docker compose up -d --wait 2>&1`,
    );

  beforeAll(async () => {
    [node] = fleet.nodes;
    shop = shopOn(node);
    await logIn(node);
  });

  it("a running project is not taken over if its data would stay behind", async () => {
    await startByHand("./data");
    const refused = async () =>
      expect(await shop.change(1, { role })).toContain("db keeps /var/lib/postgresql/data in /opt/shop/data");
    expect(await touchedBy(node, refused)).toEqual([]);
    expect(await sh(node, "ls /srv")).not.toContain("shop");
  });

  it("a running project is taken over with its data", async () => {
    await startByHand("data");
    await sh(
      node,
      "docker exec shop-db-1 psql -U postgres -c 'insert into orders default values'; rm -r /root/.docker",
    );
    await shop.change(0, {});
    expect(await pageOf(node)).toMatch(/rows=1$/);
    expect(await touchedBy(node, () => sh(node, "cd /srv/shop; docker compose up -d 2>&1"))).toEqual([]);
  });

  it("a stack is changed and rolled back", () => expectChangeAndRollback(shop, node));

  it("a missing tag, a wrong login, a full disk and an invalid file stop no container and drain no node", async () => {
    await fleet.registry.pushApp("1.2");
    await sh(node, "rm /run/drains");
    const files = await sh(node, "cat /srv/shop/.env /srv/shop/compose.yaml");
    const touched = await touchedBy(node, async () => {
      expect(await shop.change(1, { tag: "l.2" })).toMatch(/app:l\.2: .*check the tag.*nothing was changed/s);
      shop.secrets.REGISTRY_PASSWORD = "a wrong password";
      expect(await shop.change(1, { tag: "1.2" })).toContain("check the login under registries");
      shop.secrets.REGISTRY_PASSWORD = LOGIN.password;
      expect(await shop.change(1, { app: "stop_grace_period: soon" })).toMatch(/config-refused.*soon/s);
      const free = await fillDockerDisk(node);
      expect(await shop.change(1, { app: "" })).toMatch(/disk-full/);
      await free();
    });
    expect(touched).toEqual([]);
    expect(await sh(node, "[ ! -e /run/drains ]; cat /srv/shop/.env /srv/shop/compose.yaml")).toBe(files);
    await shop.change(0, {});
    expect(await sh(node, "cat /run/drains")).toBe("out\nin");
  });
});
