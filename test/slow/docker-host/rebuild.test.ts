// Imports a Docker host, wipes it, and builds it again from the repository and the report. The tests depend on their order.
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { parse, stringify } from "yaml";
import { sh } from "../compose/support/docker-node.ts";
import { REGISTRY } from "../compose/support/registry.ts";
import { DockerHost } from "./docker-host.ts";

const keys = mkdtempSync(join(tmpdir(), "rollcall-keys-"));
const VOLUME = "/var/lib/docker/volumes/shop_data/_data";
const psql = (statement: string): string => `docker exec shop-db-1 psql -U postgres -tAc "${statement}"`;
let host: DockerHost;
let hostsLine: string;
let backup: Buffer;

beforeAll(async () => {
  host = await DockerHost.start("rebuild", "caddy");
  Object.assign(host.secrets, { ROLLCALL_AGE_KEY_FILE: `${keys}/key` });
  hostsLine = await sh(host.node, "tail -n 1 /etc/hosts");
  await sh(
    host.node,
    `${psql("create table kept as select 42")}
printf '#!/bin/sh\\ncd /srv/wiki && docker compose pull\\n' >/usr/local/bin/update-wiki
mkdir -p /opt/notes /home/ops/bot; touch /opt/notes/app.py /home/ops/bot/main.js
printf '[Service]\\nWorkingDirectory=/home/ops/bot/\\nExecStart=/bin/true\\n' >/etc/systemd/system/bot.service
mkdir -p /etc/cron.d /srv/portal/.git; echo '0 4 * * * root /usr/local/bin/update-wiki' >/etc/cron.d/wiki`,
  );
  const defaults = "{ user: ops, connect_timeout: 10s, step_timeout: 120s }";
  host.repository.write({
    "roster/fleet.yaml": `version: 3\ngeneration: 1\ncounters: derived\ndefaults: ${defaults}\nrollout: { health_wait: 300ms }\n`,
  });
  await host.run(0, "secret", "keygen", "--output", `${keys}/key`);
  host.repository.commit();
});
afterAll(async () => {
  rmSync(keys, { recursive: true });
  await host?.stop();
});

async function importHost(...words: string[]) {
  const { code, stdout } = await host.repository.rollcall("node", "import", ...words, "--json");
  expect(code, stdout).toBe(0);
  const { workloads, rebuild_lacks } = JSON.parse(stdout);
  return {
    workloads: workloads.map(({ kind, name, status }) => `${kind} ${name} ${status}`),
    lacks: rebuild_lacks.map(({ kind, name }) => `${kind} ${name}`),
  };
}

function editRole(name: string, edit: (role: ReturnType<typeof parse>) => void): void {
  const role = parse(host.repository.read(`host-roles/${name}.yaml`), { schema: "failsafe" });
  edit(role);
  host.repository.write({ [`host-roles/${name}.yaml`]: stringify(role) });
}

/** The test's image has web servers that would take port 80, and no DNS leads to its registry. */
async function replaceMachine(): Promise<void> {
  await host.node.wipe();
  await host.node.start();
  await sh(host.node, `systemctl -q disable --now caddy nginx docker-registry; echo '${hostsLine}' >>/etc/hosts`);
  host.repository.write({ "roster/known_hosts": readFileSync(host.fleet.knownHostsFile, "utf8") });
  host.repository.commit();
}

it("the import declares the network, the build and the order, and names the rest", async () => {
  const { address, port } = host.node;
  const { workloads, lacks } = await importHost(address, "--port", `${port}`, "--scan", "--stacks");
  const projects = ["edge", "shop", "wiki"].map((name) => `project ${name} imported`);
  expect(workloads.slice(0, 4)).toEqual([...projects, "updater /etc/cron.d/wiki left"]);
  expect(lacks.slice(0, 6)).toEqual([
    "data volume shop_data",
    "directory /home/ops/bot",
    "directory /opt/notes",
    "directory /srv/apt",
    "role n1",
    `login ${REGISTRY}`,
  ]);
  expect(lacks).toEqual(
    expect.arrayContaining(["checkout /srv/portal", "service /etc/cron.d/wiki", "program /usr/local/bin/update-wiki"]),
  );
  expect(parse(host.repository.read("host-roles/edge.yaml"))).toMatchObject({
    requires: ["docker-engine"],
    resources: [{ build: ["proxy"], ensure_networks: { web: {} } }],
  });
  host.repository.commit();
  expect((await importHost("n1")).lacks).toEqual(lacks);
  expect(host.repository.git("status", "--porcelain")).toBe("");
});

it("the same machine is refused under another address", async () => {
  const { address, port } = host.node;
  const refusal = await host.run(
    1,
    "node",
    "import",
    `::ffff:${address}`,
    "--port",
    `${port}`,
    "--scan",
    "--name",
    "n9",
  );
  expect(refusal).toContain("is in the roster already, as n1");
});

it("the takeover replaces no container", async () => {
  const before = await host.instances();
  await host.run(0, "reconcile");
  expect(await host.instances()).toBe(before);
});

it("with its data and what the report named, a new machine serves every site after the first run", async () => {
  await sh(host.node, `docker stop shop-db-1; tar -czf /root/data.tgz --numeric-owner -C ${VOLUME} .`);
  backup = readFileSync(`${host.node.root}/root/data.tgz`);
  const { auth } = JSON.parse(await sh(host.node, "cat /root/.docker/config.json")).auths[REGISTRY];
  const [user, password] = Buffer.from(auth, "base64").toString().split(":");
  host.repository.pipe(password, "secret", "set", "registry");
  const registries = { [REGISTRY]: { user, password: { secret_ref: "age:registry" } } };
  const settings = host.repository.read("roster/fleet.yaml");
  host.repository.write({ "roster/fleet.yaml": `${settings}secrets: { independent: [age:registry] }\n` });
  for (const name of ["edge", "shop", "wiki"])
    editRole(name, (role) => Object.assign(role.resources[0], { registries }));

  await replaceMachine();
  const restore = `docker volume create shop_data >/dev/null && tar -xz --numeric-owner -C ${VOLUME}`;
  expect((await host.node.exec(restore, { stdin: backup })).code).toBe(0);
  expect(await host.run(0, "reconcile")).not.toContain("without data");
  await host.awaitSites();
  expect(await sh(host.node, psql("table kept"))).toBe("42");
});

it("without its data, the database waits instead of starting empty", async () => {
  await replaceMachine();
  expect(await host.run(1, "reconcile")).toContain("rollcall restore role:shop n1 --empty");
  expect(await sh(host.node, "docker ps -aq --filter name=shop-db")).toBe("");
});
