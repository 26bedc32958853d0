// One case for each promise of docs/guides/backups.md that lost-server.test.ts leaves out, on a small stack.
// The deep files beside it have real databases and faults. The tests depend on their order.
import { afterAll, beforeAll, expect, it } from "vitest";
import { parse } from "yaml";
import type { FleetNode } from "../../fleet/fleet-node.ts";
import { findExample } from "../../support/docs/code-blocks.ts";
import { sh } from "../compose/support/docker-node.ts";
import { backupRole, DataFleet, PASSWORD, SCRIPT, shopStack } from "./support/data-fleet.ts";
import { isWriting, NOTES, notesFiles, sumNotes, trapRestic, writeNotes } from "./support/notes.ts";

const KEYS = 'data: { ./cache: disposable, /opt/uploads: include }, data_check: { app: "rm /data/note1" }';
const MOUNTS = '"./cache:/cache", "/opt/uploads:/uploads", "/etc/media:/media"';

/** Its service copies the page that it finds at its start. */
const WIKI = `role: wiki
description: A service outside any stack.
resources:
  - { type: directory, path: /var/lib/wiki, owner: deploy, data: { written_by: [wiki.service] } }
  - type: file
    path: /etc/systemd/system/wiki.service
    content: |
      [Service]
      ExecStartPre=-/bin/cp /var/lib/wiki/page /run/page-at-start
      ExecStart=/bin/sleep infinity
  - { type: systemd_unit, name: wiki.service, state: started }
`;

let data: DataFleet;
let node: FleetNode;
/** The sum of the notes in the first backup. */
let saved: string;

beforeAll(async () => {
  data = await DataFleet.start("data-guide", 2);
  [node] = data.nodes;
  await data.fleet.registry.pushApp("1.0");
  await sh(node, "mkdir /opt/uploads /etc/media; echo photo >/opt/uploads/photo; echo film >/etc/media/film");
  data.commit({ ...notesFiles(KEYS, MOUNTS), "host-roles/wiki.yaml": WIKI }, { n1: ["backup", "notes", "wiki"] });
  await data.run(0, "reconcile");
  await sh(node, "echo warm >/srv/notes/cache/page; echo first | runuser -u deploy tee /var/lib/wiki/page");
  saved = await writeNotes(node);
});
afterAll(() => data?.stop());

it("a drill runs data_check on a copy, and the board names the mount that no backup covers", async () => {
  await data.run(0, "backup", "role:notes");
  await data.run(0, "backup", "role:notes", "--drill");
  expect(await sumNotes(node)).toBe(saved);
  const board = await data.run(0, "board");
  expect(board).toMatch(/compose:notes on n1 was backed up [^,]*, and checked/);
  expect(board).toContain("not backed up: /etc/media");
});

it("restic alone restores the volume and the included mount on another machine, and no other mount", async () => {
  const text = findExample("docs/guides/backups.md", "restic restore");
  const variables = `RESTIC_REPOSITORY=sftp:vault:backups/n1 RESTIC_PASSWORD=${PASSWORD}`;
  const [, other] = data.nodes;
  await sh(other, `export ${variables}\n${text.replaceAll("shop", "notes")}`);
  expect(await sh(other, `cat /var/tmp/notes${NOTES}/note* | sha256sum`)).toBe(saved);
  expect(await sh(other, "cd /var/tmp/notes; find -name photo -o -name film -o -name page")).toBe(
    "./opt/uploads/photo",
  );
});

it("a time restores the backup before it, and the printed command brings the later data back", async () => {
  const later = await writeNotes(node);
  const now = await sh(node, "date -u +%FT%TZ");
  const result = await data.run(0, "restore", "role:notes", "n1", "--snapshot", now, "--reason", "a bad import");
  expect(await sumNotes(node)).toBe(saved);
  await data.runPrinted(0, result, /--snapshot/);
  expect([await sumNotes(node), await isWriting(node)]).toEqual([later, true]);
});

it("a directory that has become empty fails the audit, and is restored before its service starts", async () => {
  await data.run(0, "backup", "role:wiki");
  await sh(node, "rm /var/lib/wiki/page");
  await data.run(1, "backup", "role:wiki");
  expect(await data.run(1, "audit")).toContain("/var/lib/wiki is missing or has become empty");
  await data.run(0, "restore", "role:wiki", "n1", "--snapshot", "latest", "--reason", "a deleted page");
  expect(await sh(node, "cat /run/page-at-start; stat -c %U /var/lib/wiki/page; systemctl is-active wiki")).toBe(
    "first\ndeploy\nactive",
  );
});

it("a moved role waits on its new node, and then gets everything that the old one wrote", async () => {
  const [from, to] = data.nodes;
  data.commit({}, { n1: ["backup", "wiki"], n2: ["backup", "notes"] });
  const waiting = await data.run(1, "reconcile");
  expect([await isWriting(from), await sh(to, "docker ps -aq")]).toEqual([true, ""]);
  const latest = await writeNotes(from);
  // Numbers continue until the container stops, so a backup from before that would lack the last ones.
  await sh(from, "docker exec -d notes-app-1 sh -c 'while sleep 0.2; do echo $((n += 1)) >>/data/numbers; done'");
  expect(await data.runPrinted(2, waiting, /--from n1/)).toContain("no backup covers /etc/media");
  expect([await isWriting(from), await sh(to, "docker ps -aq")]).toEqual([true, ""]);

  await sh(to, "mkdir /etc/media; echo film >/etc/media/film");
  await data.runPrinted(0, waiting, /--from n1/);
  expect([await sumNotes(to), await isWriting(to)]).toEqual([latest, true]);
  expect(await sh(to, `cat ${NOTES}/numbers`)).toBe(await sh(from, `cat ${NOTES}/numbers`));
  expect([await sumNotes(from), await sh(from, "docker ps -aq")]).toEqual([latest, ""]);
});

it("a database is saved as a dump instead of its files, and restored from it", async () => {
  const [example] = parse(findExample("docs/guides/migrations.md", "dump:"));
  const resources = [{ ...example, data: { postgres: example.data.pgdata } }];
  const stack = { services: { db: parse(shopStack(), { merge: true }).services.postgres }, volumes: { postgres: {} } };
  const files = {
    "host-roles/shop.yaml": JSON.stringify({ role: "shop", description: "A database.", resources }),
    "host-roles/shop/files/shop/compose.yaml": JSON.stringify(stack),
  };
  data.commit(files, { n1: ["backup", "shop", "wiki"] });
  await data.run(0, "reconcile");
  await sh(node, "docker exec shop-db-1 psql -U postgres -c 'create table orders as select 7'");
  await data.run(0, "backup", "role:shop");
  expect(await sh(node, `${SCRIPT} restic ls latest --tag complete,data=compose:shop`)).not.toContain("PG_VERSION");
  expect(await sh(node, `${SCRIPT} restic dump latest --tag dump /dump`)).toMatch(/^COPY public.orders .*\n7$/m);
  await sh(node, "docker exec shop-db-1 psql -U postgres -c 'delete from orders'");
  await data.run(0, "restore", "role:shop", "n1", "--snapshot", "latest", "--reason", "deleted orders");
  expect(await sh(node, "docker exec shop-db-1 psql -U postgres -Atc 'table orders'")).toBe("7");
});

it("--to returns to a backup together with its image, and holds the role", async () => {
  const [, to] = data.nodes;
  const running = async () => [await sh(to, "docker exec notes-app-1 sh -c 'echo $VERSION'"), await sumNotes(to)];
  const earlier = await sumNotes(to);
  await data.run(0, "backup", "role:notes");
  await data.fleet.registry.pushApp("2.0");
  const path = "host-roles/notes/files/notes/compose.yaml";
  data.commit({ [path]: data.repository.read(path).replace("app:1.0", "app:2.0") });
  await data.run(0, "reconcile");
  const later = await writeNotes(to);
  const choices = await data.run(2, "restore", "role:notes", "n2", "--snapshot", "latest", "--reason", "a bad import");
  expect(await running()).toEqual(["2.0", later]);
  await data.runPrinted(0, choices, /--to/);
  expect(await data.run(1, "reconcile")).toMatch(/held/i);
  expect(await running()).toEqual(["1.0", earlier]);
  data.commit(notesFiles(KEYS, MOUNTS));
});

it("a backup that reaches max_stall fails, and the service continues", async () => {
  const [, to] = data.nodes;
  data.commit({ "host-roles/backup.yaml": backupRole("max_stall: 5s") });
  await data.run(0, "reconcile");
  await trapRestic(to, "*stall.service backup *");
  expect(await data.run(1, "backup", "role:notes")).toContain("max_stall");
  expect(await isWriting(to)).toBe(true);
  await sh(to, "rm /run/trap");
});

it("a waiting role starts with --as-is on files that were put in place, and with --empty on none", async () => {
  const [from, to] = data.nodes;
  data.commit({}, { n1: ["backup"], n2: ["backup", "notes", "shop", "wiki"] });
  await data.run(1, "reconcile");
  expect(await sh(to, "docker ps -aq -f name=shop; systemctl is-active wiki || true")).toBe("inactive");
  await sh(to, "mkdir -p /var/lib/wiki; echo by-hand >/var/lib/wiki/page");
  await data.run(0, "restore", "role:wiki", "n2", "--as-is", "--reason", "copied by hand");
  expect(await sh(to, "cat /run/page-at-start; docker ps -aq -f name=shop")).toBe("by-hand");
  await data.run(0, "restore", "role:shop", "n2", "--empty", "--reason", "a new shop");
  const hasOrders = `docker exec shop-db-1 psql -U postgres -Atc "select to_regclass('orders') is not null"`;
  expect([await sh(to, hasOrders), await sh(from, hasOrders)]).toEqual(["f", "t"]);
});
