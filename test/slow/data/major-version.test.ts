// Moves a database from PostgreSQL 17 to 18 as the guide says, while customers write through the application and directly.
import { cpSync } from "node:fs";
import { dirname } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import type { FleetNode } from "../../fleet/fleet-node.ts";
import { codeBlocks } from "../../support/docs/code-blocks.ts";
import { sh } from "../compose/support/docker-node.ts";
import { REGISTRY } from "../compose/support/registry.ts";
import { installCondaPackages } from "../conda-packages.ts";
import { DataFleet } from "./support/data-fleet.ts";

const [GUIDE_DUMP] = codeBlocks("docs/guides/migrations.md").flatMap(
  ({ text }) => /^ +service: db\n +dump: .*\n +load: .*\n(?: {8}.*\n)*/m.exec(text) ?? [],
);
const IMAGE = `${REGISTRY}/library/postgres`;
const MOUNTS = { 17: "/var/lib/postgresql/data", 18: "/var/lib/postgresql" };
const ORDER = "insert into orders default values returning id";

/** Builds both versions with the data directories and volumes of their official images. */
const buildImages = (prefix: string): string => `cd /opt/pg18
cp /lib/*-linux-gnu/libpthread.so.0 /lib/*-linux-gnu/libdl.so.2 /lib/*-linux-gnu/librt.so.1 lib
base=$(docker create ${REGISTRY}/postgres:17)
docker export $base | docker import - base
docker rm -v $base
cat >Dockerfile <<'END'
FROM base AS common
COPY entrypoint /bin/
STOPSIGNAL SIGINT
CMD ["/bin/entrypoint"]
FROM common AS v17
ENV PATH=/usr/lib/postgresql/17/bin:/bin PGDATA=${MOUNTS[17]}
VOLUME ${MOUNTS[17]}
FROM common AS v18
COPY . /opt/pg18
ENV PATH=/opt/pg18/bin:/bin PGHOST=/tmp PGDATA=${MOUNTS[18]}/18/docker
RUN rmdir ${MOUNTS[17]} && mkdir -p ${dirname(prefix)} && ln -s /opt/pg18 ${prefix}
VOLUME ${MOUNTS[18]}
END
for major in 17 18; do
  DOCKER_BUILDKIT=0 docker build -q --target v$major -t ${IMAGE}:$major .
  docker push -q ${IMAGE}:$major
done`;

/** PostgreSQL 18 refuses unlogged partitioned tables, and has no `wal_write` in `pg_stat_wal`. */
const CONTENTS = String.raw`create role clerk login password 'clerk-secret';
create role readers;
create role analyst login password 'analyst-secret' in role readers connection limit 7;
alter role analyst set work_mem = '9MB';
create database reports owner analyst;
\c reports
create table totals as select n, md5(n::text) || E'\tü\n' as note from generate_series(1, 5000) n;
create sequence invoices start 700;
select nextval('invoices'), lo_from_bytea(4711, 'a large object');
grant select on totals to readers;
\c shop
create table orders (id serial primary key);
grant all on orders, orders_id_seq to clerk;
create unlogged table visits (day date) partition by range (day);
create function health() returns bigint language plpgsql as 'begin return (select wal_write from pg_stat_wal); end';
\c postgres
create table notes as select 'in the default database' as note;`;

const READ_CONTENTS = String.raw`select rolname, rolpassword, rolconnlimit from pg_authid where rolname !~ '^pg_' order by 1;
select datname, datdba::regrole, encoding from pg_database order by 1;
select setrole::regrole, setconfig from pg_db_role_setting;
\c reports
select md5(string_agg(note, '' order by n)), has_table_privilege('analyst', 'totals', 'select'), lo_get(4711) from totals;
select last_value, is_called from invoices;
\c postgres
table notes;`;

/** Each writer notes the orders that were acknowledged. */
const WRITER = `while [ ! -e /run/enough ]; do
  case $1 in
    web) curl -sfm 20 127.0.0.1/cgi-bin/order.cgi ;;
    direct) /opt/pg18/bin/psql -XAtq "postgres://clerk:clerk-secret@$(hostname -I | cut -d ' ' -f 1)/shop?connect_timeout=2" -c '${ORDER}' ;;
  esac >>/run/acknowledged-$1 2>/dev/null
  sleep 0.1
done`;

function shopFiles(major: 17 | 18, volume: string, hasDump: boolean): Record<string, string> {
  return {
    "host-roles/shop.yaml": `role: shop
description: The shop.
rollout: { health_timeout: 5s }
resources:
- type: compose
  name: shop
  source: shop
  modes: { order.cgi: "0755" }
  data_check: { db: "psql -U postgres reports -c 'table totals'" }
${hasDump ? `  data:\n    ${volume}:\n${GUIDE_DUMP}` : ""}`,
    "host-roles/shop/files/shop/order.cgi": `#!/bin/sh
printf 'Content-Type: text/plain\\r\\n\\r\\n'
psql -XAtq "$DATABASE" -c '${ORDER}'
`,
    "host-roles/shop/files/shop/compose.yaml": `services:
  db:
    image: ${IMAGE}:${major}
    restart: unless-stopped
    environment: [POSTGRES_PASSWORD=secret, POSTGRES_DB=shop]
    ports: ["5432:5432"]
    volumes: ["${volume}:${MOUNTS[major]}"]
    healthcheck: { test: pg_isready -U postgres, interval: 1s, start_period: 60s, start_interval: 500ms }
  app:
    image: ${REGISTRY}/app:1.0
    restart: unless-stopped
    depends_on: { db: { condition: service_healthy } }
    environment: ["DATABASE=postgres://clerk:clerk-secret@db/shop"]
    ports: ["80:8000"]
    volumes: ["./order.cgi:/www/cgi-bin/order.cgi:ro"]
    healthcheck: { test: "! psql $$DATABASE -c 'select health()' 2>&1 | grep wal_write", interval: 1s, retries: 3 }
volumes: { ${volume}: {} }
`,
  };
}

let data: DataFleet;
let node: FleetNode;
let contents: string;

const query = (sql: string): Promise<string> =>
  sh(node, `docker exec -i shop-db-1 psql -XAtq -U postgres -v ON_ERROR_STOP=1 shop <<'END'\n${sql}\nEND`);
const listAcknowledged = async (): Promise<string[]> => (await sh(node, "cat /run/acknowledged-*")).split("\n");

/** Runs a command while both writers order, and waits until each has had another order acknowledged. */
async function runWhileOrdering(code: number, ...words: string[]): Promise<string> {
  await sh(node, "rm -f /run/enough; for way in web direct; do systemd-run -qu writer-$way sh /run/writer $way; done");
  try {
    return await data.run(code, ...words);
  } finally {
    await sh(
      node,
      `for file in /run/acknowledged-*; do timeout 30 sh -c "until [ \\$(wc -l <$file) -gt $(wc -l <$file) ]; do sleep 0.1; done"; done
touch /run/enough
while systemctl -q is-active writer-web writer-direct; do sleep 0.1; done`,
    );
  }
}

/** Expects this version on this volume, with the contents and these orders. A sequence that went back would repeat an order. */
async function expectRunning(major: number, volume: string, orders?: readonly string[]): Promise<string[]> {
  expect(await query("show server_version")).toMatch(new RegExp(`^${major}\\.`));
  expect(await sh(node, "docker inspect -f '{{range .Mounts}}{{.Name}}{{end}}' shop-db-1")).toBe(`shop_${volume}`);
  expect(await query(READ_CONTENTS)).toBe(contents);
  const wanted = orders ?? (await listAcknowledged());
  const stored = (await query("table orders")).split("\n");
  expect(wanted.filter((order, index) => !stored.includes(order) || wanted.indexOf(order) !== index)).toEqual([]);
  expect(await sh(node, "docker network ls -q -f name=closed; docker ps -aq -f name=drill")).toBe("");
  return stored;
}

beforeAll(async () => {
  const prefix = await installCondaPackages(["postgresql=18"]);
  if (prefix === null) throw new Error("could not install PostgreSQL 18 from conda-forge");
  data = await DataFleet.start("major-version", 1);
  [node] = data.nodes;
  await data.registry.pushApp("1.0");
  await data.registry.pushPostgres("17");
  for (const part of ["bin", "lib", "share"])
    cpSync(`${prefix}/${part}`, `${node.root}/opt/pg18/${part}`, { recursive: true, verbatimSymlinks: true });
  cpSync(new URL("support/postgres-entrypoint.sh", import.meta.url), `${node.root}/opt/pg18/entrypoint`);
  await sh(node, buildImages(prefix), 600_000);
  await sh(node, `touch /run/acknowledged-web /run/acknowledged-direct; cat >/run/writer <<'END'\n${WRITER}\nEND`);
  data.commit(shopFiles(17, "pgdata", false), { n1: ["backup", "shop"] });
  await data.run(0, "reconcile");
  await query(CONTENTS);
  contents = await query(READ_CONTENTS);
});
afterAll(() => data?.stop());

it("runs 17 again on its own volume if 18 refuses the dump", async () => {
  data.commit(shopFiles(18, "pgdata18", true));
  await data.run(0, "plan");
  expect(await runWhileOrdering(1, "reconcile")).toMatch(/rolled.back.*the load of db failed/);
  expect(await sh(node, "cat /var/lib/rollcall/backup/dump-output")).toContain("partitioned tables cannot be unlogged");
  await expectRunning(17, "pgdata");
  await query("drop table visits");
});

it("runs 17 again if the unchanged application is unhealthy on 18", async () => {
  await data.run(0, "rollout", "retry", "role:shop");
  expect(await runWhileOrdering(1, "reconcile")).toMatch(/rolled.back.*app.*healthy/);
  await expectRunning(17, "pgdata");
  await query("create or replace function health() returns bigint language sql as 'select 1'");
});

let ordersOn17: string[];

it("carries all databases, roles, sequences and acknowledged orders over to 18 in a retry", async () => {
  ordersOn17 = await listAcknowledged();
  await data.run(0, "rollout", "retry", "role:shop");
  await runWhileOrdering(0, "reconcile");
  await expectRunning(18, "pgdata18");
  await data.run(0, "check", "n1");
});

it("backs up 18 at night, and loads its dump in a drill", async () => {
  expect(await data.night(node)).toBe("success");
  await data.run(0, "backup", "role:shop", "--drill");
  await data.run(0, "audit");
  await expectRunning(18, "pgdata18");
});

it("returns to 17 and its orders with rollback --with-data", async () => {
  const last = (await listAcknowledged()).at(-1);
  const refusal = await data.run(2, "rollback", "role:shop", "--reason", "18 is slower");
  await data.runPrinted(0, refusal, /--with-data/);
  expect(await expectRunning(17, "pgdata", ordersOn17)).not.toContain(last);
  await sh(node, "truncate -s 0 /run/acknowledged-*");
});

it("upgrades again into another volume, once a revert has ended the hold", async () => {
  data.commit(shopFiles(17, "pgdata", false));
  await data.run(0, "reconcile");
  data.commit(shopFiles(18, "second18", true));
  await runWhileOrdering(0, "reconcile");
  await expectRunning(18, "second18");
});

it("refuses to return to the outdated volume of 17 while the dump is declared", async () => {
  data.commit(shopFiles(17, "pgdata", true));
  expect(await data.run(1, "reconcile")).toContain("shop_pgdata already has files");
  await expectRunning(18, "second18");
});

it("refuses the revert of the upgrade, which also removes the dump", async () => {
  data.commit(shopFiles(17, "pgdata", false));
  expect(await data.run(1, "reconcile")).toContain("shop_pgdata");
  await expectRunning(18, "second18");
});
