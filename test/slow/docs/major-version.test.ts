// Runs the guide's steps for the next major version of PostgreSQL.
import { cpSync } from "node:fs";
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
const [LAST_DUMP, LOAD] = blocksOf("compose", "sh");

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

const countOrders = async (): Promise<number> => Number(await sh(node, `${PSQL} -c 'select count(*) from orders'`));
const addOrders = (count: number) => sh(node, `${PSQL} -c 'insert into orders select generate_series(1, ${count})'`);

beforeAll(async () => {
  fleet = await startComposeFleet("major-version", 1);
  [node] = fleet.nodes;
  await Promise.all([fleet.registry.pushApp("1.0"), fleet.registry.pushPostgres("17"), logIn(node)]);
  repository = new FleetRepository(fleet);
  repository.writeFleet({
    shop: `role: shop
description: The shop.
health: [{ http_ok: "http://127.0.0.1/cgi-bin/index.cgi" }]
resources: [{ type: compose, name: shop, source: shop }]
`,
  });
  repository.write({
    ...shopFiles(`${REGISTRY}/postgres:17`, "data:/var/lib/postgresql/data"),
    "roster/fleet.yaml": `version: 2
generation: 1
counters: derived
defaults: { user: ops, connect_timeout: 20s, step_timeout: 180s }
rollout: { health_wait: 300ms }
`,
  });
  repository.commit();
  await rollcall(0, "reconcile");
  await addOrders(5000);
});
afterAll(async () => {
  repository?.remove();
  await fleet?.stop();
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
  });

  it("refuses to load into the volume that is now in use", async () => {
    const before = await countOrders();
    expect(await paste(LOAD)).toContain("exists already");
    expect(await countOrders()).toBe(before);
  });
});
