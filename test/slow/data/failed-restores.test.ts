// Restores of Redis that must not fail, and what a failed restore leaves of a shared network.
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { sh } from "../compose/support/docker-node.ts";
import { REGISTRY } from "../compose/support/registry.ts";
import { useCheapKey } from "./support/cheap-key.ts";
import { backupRole, DataFleet, PASSWORD, SCRIPT } from "./support/data-fleet.ts";
import { RECIPES } from "./support/recipes.ts";

const REPOSITORY = "/var/backups/restic";
const COMMON = { image: `${REGISTRY}/stores:1`, restart: "always", init: true, entrypoint: ["sleep", "9999"] };
const HEALTH = { interval: "1h", start_period: "120s", start_interval: "1s" };

let data: DataFleet;
const roles = new Set(["backup"]);

const onNode = (script: string) => sh(data.nodes[0], script, 400_000);
const restore = (code: number, name: string) =>
  data.run(code, "restore", `role:${name}`, "n1", "--snapshot", "latest", "--reason", "a test");

async function deploy(name: string, services: object, keys: object = {}, volume: object = {}): Promise<void> {
  const resources = [{ type: "compose", name, source: name, ...keys }];
  const files = {
    [`host-roles/${name}.yaml`]: JSON.stringify({ role: name, description: "A stack.", resources }),
    [`host-roles/${name}/files/${name}/compose.yaml`]: JSON.stringify({ services, volumes: { data: volume } }),
  };
  data.commit(files, { n1: [...roles.add(name)] });
  await data.run(0, "reconcile");
}

function deployRedis(name: string, appendOnly: string, volumes: unknown[] = ["data:/data"], volume: object = {}) {
  const entrypoint = `redis-server --dir /data --repl-diskless-sync-delay 0 --appendonly ${appendOnly}`;
  const db = { ...COMMON, entrypoint, volumes, healthcheck: { test: "redis-cli -e dbsize", ...HEALTH } };
  return deploy(name, { db }, { data: { data: { ...RECIPES.redis, service: "db" } } }, volume);
}

beforeAll(async () => {
  data = await DataFleet.start("data-failed-restores", 1);
  data.commit({ "host-roles/backup.yaml": backupRole(`repository: ${REPOSITORY}`) });
  await data.run(0, "reconcile");
  await useCheapKey(data.nodes[0], `${REPOSITORY}/n1`, PASSWORD);
});
afterAll(() => data?.stop());

describe("a dump of Redis", () => {
  it.each(["no", "yes"])("is drilled and restored after all keys have expired (appendonly %s)", async (appendOnly) => {
    const name = `sessions-${appendOnly}`;
    const redis = `docker exec ${name}-db-1 redis-cli`;
    await deployRedis(name, appendOnly);
    await onNode(`${redis} set session clerk ex 45; ${SCRIPT} save compose:${name}`);
    expect(await onNode(`${SCRIPT} restic dump --tag dump latest /dump`)).toContain("clerk");
    await onNode(`while ${redis} get session | grep -q clerk; do sleep 3; done; ${redis} set later 1`);

    await onNode(`${SCRIPT} drill compose:${name}`);
    await restore(0, name);
    expect(await onNode(`${redis} dbsize`)).toBe("0");
  });

  it("is restored into a server with an append-only file", async () => {
    const redis = "docker exec queue-db-1 redis-cli";
    await deployRedis("queue", "yes");
    await onNode(`${redis} set order first; ${SCRIPT} save compose:queue; ${redis} set order later`);
    await restore(0, "queue");
    expect(await onNode(`${redis} get order`)).toBe("first");
  });

  it("that the repository has lost is named as damage", async () => {
    await onNode(`set -e; ${SCRIPT} save compose:queue
blob=$(${SCRIPT} restic dump --tag dump latest /dump | sha256sum | cut -c 1-64)
pack=$(${SCRIPT} restic find --blob --show-pack-id $blob | grep -om 1 'pack [0-9a-f]*' | cut -c 6-)
rm ${REPOSITORY}/n1/data/*/"\${pack:?}"*`);
    expect(await restore(1, "queue")).toMatch(/missing or corrupt.*nothing was changed/);
    expect(await data.run(1, "backup", "role:queue", "--drill")).toContain("run restic's check and repair");

    // The restore has changed nothing, so the role has not failed.
    await data.run(0, "reconcile");
  });

  it("replaces none of several subpaths", async () => {
    const root = "/var/lib/docker/volumes/parts/_data";
    await onNode(`docker volume create parts; cd ${root}; mkdir acl data; echo clerk >acl/users`);
    const volumes = ["acl", "data"].map((subpath) => ({
      type: "volume",
      source: "data",
      target: `/${subpath}`,
      volume: { subpath },
    }));
    await deployRedis("parts", "yes", volumes, { external: true, name: "parts" });

    const saved = await onNode(`${SCRIPT} save compose:parts && ${SCRIPT} restic ls --tag complete latest`);
    expect(saved).toContain(`${root}/acl/users`);
    expect(saved).toContain(`${root}/data/appendonlydir`);

    await onNode(`cd ${root}; mv acl old; mkdir acl; echo nobody >acl/users`);
    expect((await data.nodes[0].exec(`${SCRIPT} save compose:parts`)).stderr).toContain(
      "parts/acl has been created again",
    );
  });
});

describe("the services in a tunnel's network are joined again", () => {
  const state = "/var/lib/docker/volumes/vpn_data/_data";

  async function expectOneNetwork(...followers: string[]): Promise<void> {
    const networkOf = (container: string) => onNode(`docker exec ${container} readlink /proc/self/ns/net`);
    const network = await networkOf("tun");
    for (const service of followers) expect(await networkOf(`web-${service}-1`), service).toBe(network);
  }

  beforeAll(async () => {
    const volumes = ["data:/data"];
    const healthcheck = { test: "test ! -e /data/broken", interval: "5s", retries: 1 };
    await deploy("vpn", { tunnel: { ...COMMON, container_name: "tun", volumes, healthcheck } });

    const site = { ...COMMON, network_mode: "container:tun" };
    const admin = { ...COMMON, network_mode: "service:site" };
    const writer = { ...site, restart: "on-failure", volumes };
    await deploy("web", { site, admin, writer }, {}, { external: true, name: "vpn_data" });
    await onNode(`echo 1 >${state}/port; ${SCRIPT} save compose:vpn`);
  });

  it("after a restore that is refused once the tunnel has stopped", async () => {
    await onNode(`systemd-run -q -u upload -p StandardOutput=append:${state}/port sleep 9999`);
    expect(await restore(1, "vpn")).toContain("still has a file of it open");
    await onNode("systemctl stop upload");
    await expectOneNetwork("site", "admin", "writer");
    await data.run(0, "reconcile");
  });

  it("after a restore that has stopped one of them as a writer", async () => {
    await restore(0, "vpn");
    await expectOneNetwork("site", "admin", "writer");
  });

  it("after a restore whose data leaves the tunnel unhealthy", async () => {
    await onNode(`touch ${state}/broken; ${SCRIPT} save compose:vpn; rm ${state}/broken`);
    expect(await restore(1, "vpn")).toContain("unhealthy");
    await expectOneNetwork("site", "admin", "writer");
  });
});
