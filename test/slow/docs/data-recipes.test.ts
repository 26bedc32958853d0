// Runs the guides' recipes for backups, restores, rebuilds and major versions with real restic and PostgreSQL.
import { cpSync, readFileSync } from "node:fs";
import { dirname } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { FleetRepository } from "../../fleet/command-line.ts";
import type { FleetNode } from "../../fleet/fleet-node.ts";
import { codeBlocks } from "../../support/docs/code-blocks.ts";
import { type ComposeFleet, startComposeFleet } from "../compose/support/compose-fleet.ts";
import { sh } from "../compose/support/docker-node.ts";
import { logIn, REGISTRY } from "../compose/support/registry.ts";
import { installCondaPackages } from "../conda-packages.ts";

const blocksOf = (page: string, wanted: string): string[] =>
  codeBlocks(`docs/guides/${page}.md`).flatMap(({ language, text }) => (language === wanted ? text : []));
const [LIST, FETCH, REPLACE] = blocksOf("backups", "sh");
const [LAST_DUMP, LOAD] = blocksOf("compose", "sh");
const BACKUP_ROLE = blocksOf("backups", "yaml")[0]
  .replace("s3:https://s3.example.org", "/var/local")
  .replace(/age:(restic_password|s3_key)/g, "env:BACKUP_KEY");

const REPOSITORY = "/var/local/backups";
const RESTIC = "set -a; . /etc/backup.env; restic";
const PSQL = "docker exec shop-db-1 psql -U postgres -At";

/** Gives the test image the programs of PostgreSQL 18, and the data directory of its official image. */
const buildPostgres18 = (prefix: string): string => `cd /opt/pg18
cp /lib/*-linux-gnu/libpthread.so.0 /lib/*-linux-gnu/libdl.so.2 /lib/*-linux-gnu/librt.so.1 lib
docker export $(docker create ${REGISTRY}/postgres:17) | docker import - base
cat >Dockerfile <<'END'
FROM base
COPY . /opt/pg18
ENV PATH=/opt/pg18/bin:/bin PGHOST=/tmp PGDATA=/var/lib/postgresql/18/docker
RUN mkdir -p ${dirname(prefix)} && ln -s /opt/pg18 ${prefix} && sed -i 's|^bin=.*|bin=/opt/pg18/bin|' /bin/start-postgres
STOPSIGNAL SIGINT
CMD ["start-postgres"]
END
DOCKER_BUILDKIT=0 docker build -qt postgres:18 .`;

let fleet: ComposeFleet;
let node: FleetNode;
let repository: FleetRepository;
let addresses: string;

function shopFiles(image: string, volume: string): Record<string, string> {
  return {
    "host-roles/shop/files/shop/compose.yaml": `services:
  db:
    image: ${image}
    restart: unless-stopped
    environment: [POSTGRES_PASSWORD=secret]
    volumes: ["${volume}"]
    healthcheck: { test: pg_isready -h 127.0.0.1, interval: 2s, start_period: 60s }
  app:
    image: ${REGISTRY}/app:1.0
    restart: unless-stopped
    depends_on: { db: { condition: service_healthy } }
    environment: [DB_HOST=db, DB_PASSWORD=secret]
    ports: ["80:8000"]
    volumes: ["./uploads:/uploads"]
volumes: { ${volume.split(":")[0]}: {} }
`,
  };
}

async function rollcall(code: number, ...words: string[]): Promise<string> {
  const { code: actual, stdout, stderr } = await repository.rollcall(...words);
  expect(actual, stdout + stderr).toBe(code);
  return stdout + stderr;
}

/** Runs blocks in one shell that, like a reader's, continues after an error. */
async function paste(...blocks: string[]): Promise<string> {
  const script = `exec 2>&1 </dev/null\n${blocks.join("\n")}`;
  return (await node.exec('bash -c "$(cat)"', { stdin: Buffer.from(script), timeoutMs: 300_000 })).stdout;
}

/** Returns systemd's result of a backup, followed by the last lines of its log. */
const backUp = (): Promise<string> =>
  paste(
    "systemctl reset-failed backup; systemctl start backup 2>/dev/null; systemctl show -P Result backup",
    "journalctl --sync; journalctl -o cat -n 8 _SYSTEMD_INVOCATION_ID=$(systemctl show -P InvocationID backup)",
  );
const listSnapshots = async (): Promise<string[]> => (await sh(node, `${RESTIC} list snapshots -q | sort`)).split("\n");
const countOrders = async (): Promise<number> => Number(await sh(node, `${PSQL} -c 'select count(*) from orders'`));
const addOrders = (count: number) => sh(node, `${PSQL} -c 'insert into orders select generate_series(1, ${count})'`);
const isAppRunning = async () => (await sh(node, "docker inspect -f '{{.State.Running}}' shop-app-1")) === "true";

async function resume(): Promise<void> {
  await rollcall(0, "unfreeze");
  await rollcall(0, "apply", node.name);
}

beforeAll(async () => {
  fleet = await startComposeFleet("data-recipes", 1, ["restic"]);
  [node] = fleet.nodes;
  await Promise.all([fleet.registry.pushApp("1.0"), fleet.registry.pushPostgres("17"), logIn(node)]);
  addresses = await sh(node, "cat /etc/hosts");
  repository = new FleetRepository(fleet, { BACKUP_KEY: "backupPassword" });
  repository.writeFleet({
    shop: `role: shop
description: The shop.
health: [{ http_ok: "http://127.0.0.1/cgi-bin/index.cgi" }]
resources: [{ type: compose, name: shop, source: shop }]
`,
    backup: BACKUP_ROLE,
  });
  repository.write({
    ...shopFiles(`${REGISTRY}/postgres:17`, "data:/var/lib/postgresql/data"),
    "roster/fleet.yaml": `version: 2
generation: 1
counters: derived
defaults: { user: ops, connect_timeout: 20s, step_timeout: 180s }
rollout: { health_wait: 300ms }
secrets: { env: [BACKUP_KEY] }
`,
  });
  repository.commit();
  await rollcall(0, "reconcile");
  await addOrders(5000);
  await sh(node, "echo invoice >/srv/shop/uploads/first");
});
afterAll(async () => {
  repository?.remove();
  await fleet?.stop();
});

describe("the backup", () => {
  it("creates its repository, and keeps both snapshots of one day", async () => {
    expect(await backUp()).toMatch(/^success/);
    expect(await backUp()).toMatch(/^success/);
    expect(await listSnapshots()).toHaveLength(2);
  });

  it.each([
    ["is empty", "true", /^exit-code.*incomplete/s],
    ["is cut off", '/usr/bin/docker "$@" | head -c 20000', /^exit-code.*incomplete/s],
    ["reports an error", '/usr/bin/docker "$@"; exit 1', /^exit-code/],
    ["has lost its rows", `/usr/bin/docker "$@" | grep -v '^[0-9]'`, /^exit-code.*shrunk/s],
    ["hangs", "sleep infinity", /^timeout/],
  ])("fails and saves nothing if the dump %s", async (situation, docker, result) => {
    const before = await listSnapshots();
    const limit = situation === "hangs" ? "3s" : "2h";
    await sh(
      node,
      `mkdir -p /opt/faulty /run/systemd/system/backup.service.d
cat >/opt/faulty/docker <<'END'\n#!/bin/sh\n${docker}\nEND
chmod +x /opt/faulty/docker
test "$(systemctl show -P TimeoutStartUSec backup)" = 2h
printf '[Service]\\nEnvironment=PATH=/opt/faulty:/usr/bin\\nTimeoutStartSec=${limit}\\n' >/run/systemd/system/backup.service.d/faulty.conf
systemctl daemon-reload`,
    );
    const printed = await backUp();
    await sh(node, "rm -r /run/systemd/system/backup.service.d; systemctl daemon-reload");
    expect(printed).toMatch(result);
    expect(await listSnapshots()).toEqual(before);
  });

  it("fails the audit until it has succeeded again", async () => {
    expect(await rollcall(1, "audit")).toContain("failed jobs");
    expect(await backUp()).toMatch(/^success/);
    await rollcall(0, "audit");
  });
});

describe("the restore", () => {
  const damaged = (edit: string) =>
    paste(LIST, "snapshot=latest", FETCH, `${edit} $restored/var/backups/db.sql`, REPLACE);

  beforeAll(async () => {
    await addOrders(7);
    await rollcall(0, "freeze", "--reason", "restore");
  });

  it("changes nothing for an unknown snapshot, or a dump that is cut off", async () => {
    expect(await paste(LIST, "snapshot=0123abcd", FETCH, REPLACE)).not.toContain("restored;");
    expect(await damaged("truncate -s 20000")).not.toContain("restored;");
    expect([await countOrders(), await isAppRunning()]).toEqual([5007, true]);
  });

  it("stops at an SQL error, with the application stopped and the earlier data saved", async () => {
    const printed = await damaged("sed -i s/^4000$/wrong/");
    expect(printed).toContain("invalid input syntax");
    expect(printed).not.toContain("restored;");
    expect(await isAppRunning()).toBe(false);
    expect(await sh(node, "grep -c '^[0-9]' /var/backups/replaced.*/db.sql")).toBe("5007");
  });

  it("succeeds when it is repeated, and apply then starts the application and the timer", async () => {
    await sh(node, "echo later >/srv/shop/uploads/second");
    expect(await paste(LIST, "snapshot=latest", FETCH, REPLACE)).toContain("restored;");
    await resume();
    expect(await sh(node, "curl -s 127.0.0.1/cgi-bin/index.cgi")).toContain("rows=5000");
    expect(await sh(node, "docker exec shop-app-1 ls /uploads; systemctl is-active backup.timer")).toBe(
      "first\nactive",
    );
    expect(await sh(node, "cat /var/backups/replaced.*/uploads/second")).toBe("later");
  });
});

describe("a rebuilt machine", () => {
  let snapshots: string[];

  beforeAll(async () => {
    snapshots = await listSnapshots();
    // The repository stands for one on another machine, so it is carried over, as is the access to the registry.
    const kept = await sh(node, `tar -cz ${REPOSITORY} /etc/docker/daemon.json /root/.docker | base64`);
    await node.wipe();
    await node.start();
    await node.exec("tar -xzC /", { stdin: Buffer.from(kept, "base64") });
    await sh(node, `echo '${addresses}' >/etc/hosts; systemctl restart docker`);
    repository.write({ "roster/known_hosts": readFileSync(fleet.knownHostsFile, "utf8") });
    repository.commit();
    await rollcall(0, "apply", node.name);
  });

  it("neither saves its empty database nor expires a snapshot", async () => {
    expect(await countOrders()).toBe(0);
    expect(await backUp()).toMatch(/^exit-code.*restore them first/s);
    expect(await backUp()).toMatch(/^exit-code.*restore them first/s);
    expect(await listSnapshots()).toEqual(snapshots);
  });

  it("gets its data back, and then backs it up", async () => {
    await rollcall(0, "freeze", "--reason", "restore");
    expect(await paste(LIST, "snapshot=latest", FETCH, REPLACE)).toContain("restored;");
    await resume();
    expect(await sh(node, "curl -s 127.0.0.1/cgi-bin/index.cgi")).toContain("rows=5000");
    expect(await sh(node, "docker exec shop-app-1 cat /uploads/first")).toBe("invoice");
    expect(await backUp()).toMatch(/^success/);
  });

  it("never expires the snapshots of its predecessor", async () => {
    await sh(node, "sed 's/--keep-within.*--prune/--keep-last 1/' /usr/local/sbin/backup >/run/impatient");
    await sh(node, "set -a; . /etc/backup.env; sh /run/impatient");
    const remaining = await listSnapshots();
    expect(remaining).toEqual(expect.arrayContaining(snapshots));
    expect(remaining).toHaveLength(snapshots.length + 1);
  });
});

describe("the move to PostgreSQL 18", () => {
  beforeAll(async () => {
    const prefix = await installCondaPackages(["postgresql=18"]);
    if (prefix === null) throw new Error("could not install PostgreSQL 18 from conda-forge");
    for (const part of ["bin", "lib", "share"])
      cpSync(`${prefix}/${part}`, `${node.root}/opt/pg18/${part}`, { recursive: true, verbatimSymlinks: true });
    await sh(node, buildPostgres18(prefix));
    // This writer is outside the stack, so the recipe does not stop it. It notes each order that was acknowledged.
    await sh(
      node,
      `cat >/run/writer <<'END'
order=100000
while order=$((order + 1)); do
  ${PSQL} -qc "insert into orders values ($order)" 2>/dev/null && echo $order >>/run/acknowledged
  sleep 0.2
done
END
systemd-run -qu writer sh /run/writer
until [ -s /run/acknowledged ]; do sleep 0.1; done`,
    );
    await rollcall(0, "freeze", "--reason", "PostgreSQL 18");
    repository.write(shopFiles("postgres:18", "data18:/var/lib/postgresql"));
    repository.commit();
  });

  it("leaves no volume behind if the dump does not load", async () => {
    const printed = await paste(LAST_DUMP, "sed -i s/^4000$/wrong/ /var/backups/last.sql", LOAD);
    expect(printed).toContain("invalid input syntax");
    expect(printed).not.toMatch(/^loaded/m);
    expect(await sh(node, "docker volume ls -q")).not.toContain("shop_data18");
  });

  it("can be given up, after which the old database accepts writes again", async () => {
    await paste(LAST_DUMP.replace("= on", "= off"));
    await addOrders(1);
  });

  it("loses no acknowledged write, and needs one merge and one run", async () => {
    expect(await paste(LAST_DUMP, LOAD)).toMatch(/^loaded/m);
    await rollcall(0, "unfreeze");
    await rollcall(0, "reconcile");
    const acknowledged = (await sh(node, "systemctl stop writer; cat /run/acknowledged")).split("\n");
    const stored = (await sh(node, `${PSQL} -c 'select id from orders where id > 100000'`)).split("\n");
    expect(stored).toEqual(expect.arrayContaining(acknowledged));
    expect(await sh(node, `${PSQL} -c 'show server_version'`)).toMatch(/^18\./);
    expect(await sh(node, "curl -s 127.0.0.1/cgi-bin/index.cgi")).toContain(`rows=${5001 + stored.length}`);
    expect(await backUp()).toMatch(/^success/);
  });

  it("refuses to load into the volume that is now in use", async () => {
    const before = await countOrders();
    expect(await paste(LOAD)).toContain("exists already");
    expect(await countOrders()).toBe(before);
  });
});
