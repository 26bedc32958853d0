// Backs PostgreSQL and MariaDB up with the guide's dumps, beside stores that are saved as files.
import { afterAll, beforeAll, expect, it } from "vitest";
import { parse } from "yaml";
import type { FleetNode } from "../../fleet/fleet-node.ts";
import { sh } from "../compose/support/docker-node.ts";
import { DataFleet, SCRIPT, shopRole, shopStack } from "./support/data-fleet.ts";
import { trapRestic } from "./support/notes.ts";
import { RECIPES } from "./support/recipes.ts";
import { readOrders } from "./support/writer.ts";

function roleWith(postgres: object = {}): Record<string, string> {
  const dumps = {
    postgres: { ...RECIPES.pgdata, service: "postgres", ...postgres },
    mariadb: { ...RECIPES.mariadb, service: "mariadb" },
  };
  const checks = { postgres: "psql -U postgres -Atc 'select 1 from orders limit 1' | grep -q 1" };
  return { "host-roles/shop.yaml": shopRole(`data: ${JSON.stringify(dumps)}, data_check: ${JSON.stringify(checks)}`) };
}

const FURTHER_CONTENTS = `create database wiki; create table wiki.pages as select 'a page' as text;
create user clerk@localhost identified by 'clerk-secret'; grant select on wiki.pages to clerk@localhost;
create definer = clerk@localhost view wiki.shown as select text from wiki.pages`;

/** The image's MariaDB has no accounts by default. */
const WITH_ACCOUNTS = `echo "create user if not exists root;
grant all on *.* to root;" >/tmp/root.sql
sed 's,--skip-grant-tables,--init-file=/tmp/root.sql,' /bin/shop >/tmp/shop; exec sh /tmp/shop mariadb`;

let data: DataFleet;
let node: FleetNode;

const backups = async (): Promise<number> =>
  JSON.parse(await sh(node, `${SCRIPT} restic snapshots --json --tag complete`)).length;

beforeAll(async () => {
  data = await DataFleet.start("data-dumps", 1);
  [node] = data.nodes;
  const stack = parse(shopStack(), { merge: true });
  stack.services.mariadb.entrypoint = ["sh", "-c", WITH_ACCOUNTS];
  data.commit(
    { ...roleWith(), "host-roles/shop/files/shop/compose.yaml": JSON.stringify(stack) },
    { n1: ["backup", "shop"] },
  );
  expect(await data.run(0, "plan")).toMatch(/postgres.* mariadb, as a dump without a stall/);
  await data.run(0, "reconcile");
  await data.writer.order(node.address);
});
afterAll(() => data?.stop());

it("does not stall a database, and loads its dump in the drill", async () => {
  const trap = await trapRestic(node, "*stall.service backup *");
  const night = data.night(node);
  await trap.reached();
  expect(await sh(node, "timeout 10 docker exec shop-postgres-1 psql -U postgres -Atc 'select 1'")).toBe("1");
  await trap.release();
  expect(await night).toBe("success");
  expect(await data.run(0, "audit")).not.toContain("failed");
  expect(await data.run(0, "board")).toContain("checked");
  expect(await sh(node, `${SCRIPT} restic ls latest --tag complete`)).not.toMatch(/PG_VERSION|ibdata/);
  expect(await sh(node, `${SCRIPT} restic dump latest --tag dump /dump`)).toMatch(/CREATE TABLE/);
});

it.each([
  ["fails halfway", "pg_dumpall -U postgres | head -n 20; exit 1", "the dump of postgres failed"],
  ["fails inside a pipe", "pg_dumpall -U nobody | gzip", "the dump of postgres failed"],
  ["prints nothing", "pg_dumpall -U postgres >/dev/null", "the dump of postgres is empty"],
])("counts no backup whose dump %s", async (_what, dump, cause) => {
  const before = await backups();
  data.commit(roleWith({ dump }));
  await data.run(0, "reconcile");
  expect(await data.run(1, "backup", "role:shop")).toContain(cause);
  expect(await backups()).toBe(before);
});

it("counts no backup whose dump is cut off with its container", async () => {
  const before = await backups();
  data.commit(roleWith({ dump: "pg_dumpall -U postgres | head -n 20; sleep 99" }));
  await data.run(0, "reconcile");
  const night = data.night(node);
  await sh(node, "timeout 60 sh -c \"until pgrep -xf 'sleep 99'; do sleep 0.2; done\"; docker restart shop-postgres-1");
  expect(await night).toBe("exit-code");
  expect(await backups()).toBe(before);
});

it("fails a drill whose load fails", async () => {
  data.commit(roleWith({ load: "psql -U postgres -v ON_ERROR_STOP=1" }));
  await data.run(0, "reconcile");
  expect(await data.run(1, "backup", "role:shop", "--drill")).toContain("the load of postgres failed");
  data.commit(roleWith());
  await data.run(0, "reconcile");
});

it("brings a lost server back from the dumps, with every database and account", async () => {
  await sh(node, `docker exec shop-mariadb-1 mariadb -e "${FURTHER_CONTENTS}"`);
  await data.writer.order(node.address);
  const saved = await readOrders(node.address);
  await data.run(0, "backup", "role:shop");
  await data.rebuild(node);
  await data.run(0, "restore", "n1", "--reason", "a test");
  expect(await readOrders(node.address)).toEqual(saved);
  const asClerk = "mariadb -u clerk -pclerk-secret -Ne 'select text from wiki.pages'";
  expect(await sh(node, `docker exec shop-mariadb-1 ${asClerk}`)).toBe("a page");
  expect(await sh(node, "docker exec shop-mariadb-1 mariadb -Ne 'select text from wiki.shown'")).toBe("a page");

  await data.writer.order(node.address);
  const result = await data.run(0, "restore", "role:shop", "n1", "--snapshot", "latest", "--reason", "a test");
  expect(await readOrders(node.address)).toEqual(saved);
  await data.runPrinted(0, result, /--snapshot/);
  await data.writer.expectOrders(node.address);
});
