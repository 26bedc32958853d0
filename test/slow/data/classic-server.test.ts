// A Debian 12 server with its stores from packages, restic 0.14 and an S3 server. It is lost, and comes back with other account numbers.
import { cpSync, readFileSync } from "node:fs";
import { afterAll, beforeAll, expect, it } from "vitest";
import { FleetRepository } from "../../fleet/command-line.ts";
import { type Fleet, startFleet } from "../../fleet/fleet.ts";
import type { FleetNode } from "../../fleet/fleet-node.ts";
import { codeBlocks } from "../../support/docs/code-blocks.ts";
import { sh } from "../compose/support/docker-node.ts";
import { offerDebianPackages } from "../debian-packages.ts";
import { FLEET_FILE, PASSWORD } from "./support/data-fleet.ts";
import { S3_KEY, serveS3 } from "./support/s3.ts";
import { readOrders, Writer } from "./support/writer.ts";

const PACKAGES = ["restic", "postgresql-15", "mariadb-server", "redis-server", "sqlite3", "busybox"];
const blockOf = (wanted: string, text: string): string =>
  codeBlocks("docs/guides/backups.md").find((one) => one.language === wanted && one.text.includes(text)).text;

const SHOP_ROLE = `role: shop
description: The shop.
requires: [postgresql]
health: [{ http_ok: "http://127.0.0.1:8000/cgi-bin/index.cgi" }]
resources:
  - { type: package, names: [mariadb-server, redis-server, sqlite3, busybox] }
  - { type: directory, path: /var/lib/mysql, preserve: [mode, owner, group], data: { written_by: [mariadb.service] } }
  - { type: directory, path: /var/lib/redis, preserve: [mode, owner, group], data: { written_by: [redis-server.service] } }
  - { type: directory, path: /var/lib/shop, owner: postgres, data: { written_by: [shop.service] } }
  - { type: file, path: /var/lib/shop/settings, content: declared }
  - { type: line, path: /etc/redis/redis.conf, line: appendonly yes, match: "^appendonly ", restarts: [redis-server.service] }
  - { type: directory, path: /opt/shop/cgi-bin, parents: true }
  - { type: file, path: /opt/shop/cgi-bin/index.cgi, source: shop, mode: "0755" }
  - type: file
    path: /etc/systemd/system/shop.service
    content: |
      [Service]
      User=postgres
      Environment=UPLOADS=/var/lib/shop LEDGER=/var/lib/shop/ledger.db
      ExecStart=/opt/shop/cgi-bin/index.cgi serve /opt/shop
      [Install]
      WantedBy=multi-user.target
  - { type: systemd_unit, name: mariadb.service, state: started, enabled: true }
  - { type: systemd_unit, name: redis-server.service, state: started, enabled: true }
  - type: command
    id: account
    unless: mariadb -Nse "select user from mysql.user" | grep -qx postgres
    run: mariadb -e "grant all on *.* to postgres@localhost identified via unix_socket"
  - { type: systemd_unit, name: shop.service, state: started, enabled: true }
`;

const writer = new Writer();
let fleet: Fleet;
let node: FleetNode;
let repository: FleetRepository;
let bucket: string;
let saved: readonly number[];

async function run(code: number, ...words: string[]): Promise<string> {
  const { code: actual, stdout, stderr } = await repository.rollcall(...words);
  expect(actual, stdout + stderr).toBe(code);
  expect(stdout + stderr).not.toMatch(new RegExp(`${PASSWORD}|${S3_KEY}`));
  return (stdout + stderr).replace(/\s+/g, " ");
}

beforeAll(async () => {
  fleet = await startFleet({ id: "data-classic", nodes: 2 });
  [node] = fleet.nodes;
  [bucket] = await Promise.all([serveS3(fleet.nodes[1]), offerDebianPackages([node], PACKAGES)]);
  repository = new FleetRepository({ ...fleet, nodes: [node] }, { BACKUP_KEY: PASSWORD, NEXT_KEY: S3_KEY });
  cpSync("library", `${repository.directory}/host-roles`, { recursive: true });
  const backup = blockOf("yaml", "role: backup")
    .replace("s3:https://s3.example.org/backups", bucket)
    .replace("age:backup_password", "env:BACKUP_KEY")
    .replace("age:s3_key", "env:NEXT_KEY");
  repository.writeFleet({ backup, shop: SHOP_ROLE }, () => ({
    roles: ["backup", "postgresql", "shop"],
    vars: { postgresql_version: 15 },
  }));
  repository.write({
    "roster/fleet.yaml": FLEET_FILE.replace("180s", "900s, visit_timeout: 30m"),
    "host-roles/shop/files/shop": readFileSync("test/slow/compose/support/image-stores.sh"),
  });
  repository.commit();
  await run(0, "reconcile");
}, 1_800_000);
afterAll(async () => {
  repository?.remove();
  await fleet?.stop();
});

it("backs up and drills every marked directory, and no order fails", async () => {
  const address = `${node.address}:8000`;
  for (let count = 0; count < 5; count++) await writer.order(address);
  saved = [...writer.acknowledged];
  await writer.during([address], () => node.exec("systemctl start rollcall-backup", { timeoutMs: 600_000 }));
  expect([...writer.failed]).toEqual([]);
  await run(0, "audit");
  const drilled = [...(await run(0, "board")).matchAll(/directory:(\S+) on n1 was backed up [^,]*, and drilled/g)];
  expect(drilled.map(([, path]) => path).sort()).toEqual(
    ["mysql", "postgresql/15/main", "redis", "shop"].map((name) => `/var/lib/${name}`),
  );
});

it("can be restored with restic alone, and has no file that the role declares", async () => {
  const variables = `RESTIC_REPOSITORY=${bucket}/n1 RESTIC_PASSWORD=${PASSWORD} AWS_ACCESS_KEY_ID=backup AWS_SECRET_ACCESS_KEY=${S3_KEY}`;
  await sh(
    node,
    `export ${variables}\n${blockOf("sh", "restic restore").replaceAll("compose:shop", "directory:/var/lib/shop")}`,
  );
  const files = (await sh(node, "ls /var/tmp/shop/var/lib/shop")).split("\n");
  expect(files).toEqual(expect.arrayContaining([...saved.map(String), "ledger.db"]));
  expect(files).not.toContain("settings");
});

it("comes back with one command, with its data and its owners", async () => {
  const before = await sh(node, "id -u postgres; id -u mysql");
  await node.wipe();
  await node.start();
  await offerDebianPackages([node], PACKAGES);
  await sh(node, "for number in 1 2 3; do adduser --quiet --system --group other$number; done");
  repository.write({ "roster/known_hosts": readFileSync(fleet.knownHostsFile, "utf8") });
  repository.commit();
  await run(0, "restore", "n1", "--reason", "the server was lost");
  expect(await sh(node, "id -u postgres; id -u mysql")).not.toBe(before);
  const lost = [...(await readOrders(`${node.address}:8000`))].filter(([, orders]) =>
    saved.some((one) => !orders.has(one)),
  );
  expect(lost).toEqual([]);
  expect(await sh(node, "stat -c %U /var/lib/shop/1 /var/lib/mysql/shop/orders.ibd")).toBe("postgres\nmysql");
  await writer.order(`${node.address}:8000`);
  expect([...writer.failed]).toEqual([]);
  await run(0, "audit");
}, 1_800_000);
