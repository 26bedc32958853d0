// What the board and the audit say about backups, and what a restore may touch.
import { afterAll, beforeAll, expect, it } from "vitest";
import type { FleetNode } from "../../fleet/fleet-node.ts";
import { sh } from "../compose/support/docker-node.ts";
import { backupRole, DataFleet, PASSWORD, SCRIPT } from "./support/data-fleet.ts";
import { isWriting, NOTES, notesFiles, sumNotes, trapRestic, writeNotes } from "./support/notes.ts";

const MOUNTS = '"/etc/media:/media", "./cache:/cache"';

let data: DataFleet;
let node: FleetNode;

async function merge(keys: string): Promise<string> {
  data.commit(notesFiles(keys, MOUNTS), { n1: ["backup", "notes"] });
  const plan = await data.run(0, "plan");
  await data.run(0, "reconcile");
  return plan;
}

const newest = async (): Promise<string> =>
  /(\w{8}) [^a-z]+ UTC \S+ MB newest/.exec(await data.run(0, "backup", "role:notes", "--list"))[1];

beforeAll(async () => {
  data = await DataFleet.start("data-proof", 1);
  [node] = data.nodes;
  await data.fleet.registry.pushApp("1.0");
  await sh(node, "mkdir /etc/media; echo film >/etc/media/film");
});
afterAll(() => data?.stop());

it("names a mount that no backup covers, until data decides", async () => {
  const plan = await merge("data: { ./cache: disposable }");
  expect(plan).toMatch(/Not backed up.*\/etc\/media, as a path of the system/);
  expect(plan).toMatch(/notes; each backup stalls app/);
  await writeNotes(node);
  await sh(node, "echo warm >/srv/notes/cache/page");
  await data.run(0, "backup", "role:notes");
  expect(await data.run(0, "board")).toContain("not backed up: /etc/media");
  await merge("data: { ./cache: disposable, /etc/media: include }");
  await data.run(0, "backup", "role:notes");
  expect(await data.run(0, "board")).not.toContain("not backed up");
  const files = await sh(node, `${SCRIPT} restic ls ${await newest()}`);
  expect(files).toContain("/etc/media/film");
  expect(files).not.toContain("/cache/page");
});

it("refuses a data_check that passes on empty storage, and runs a good one in isolation", async () => {
  const keys = "data: { ./cache: disposable, /etc/media: include }, data_check:";
  await merge(`${keys} { app: "true" }`);
  expect(await data.run(1, "backup", "role:notes", "--drill")).toContain("also passes on empty storage");
  await data.run(1, "audit");
  const [address] = (await sh(node, "hostname -I")).split(" ");
  await merge(`${keys} { app: "rm /data/note1 /media/film && ! nc -w 1 ${address} 22 </dev/null" }`);
  const sum = await sumNotes(node);
  await data.run(0, "backup", "role:notes", "--drill");
  expect(await sumNotes(node)).toBe(sum);
  expect(await sh(node, "cat /etc/media/film; docker ps -a --format '{{.Names}}'")).toBe("film\nnotes-app-1");
  await data.run(0, "audit");
  expect(await data.run(0, "board")).toContain(", and checked");
  expect(await data.run(0, "metrics")).toMatch(/rollcall_backup_timestamp_seconds\{.*state="checked"\} 1\d{9}/);
});

it("fails the audit for storage that has become empty, and keeps the last backup the newest", async () => {
  const before = await newest();
  await sh(node, "rm /etc/media/film");
  expect(await data.night(node)).toBe("exit-code");
  expect(await data.run(1, "audit")).toContain("/etc/media is missing or has become empty");
  expect(await newest()).toBe(before);
  await data.run(0, "restore", "role:notes", "n1", "--snapshot", before, "--reason", "a test");
  expect(await sh(node, "cat /etc/media/film /srv/notes/cache/page")).toBe("film\nwarm");
  expect(await data.run(1, "audit")).not.toContain("has become empty");
  expect(await data.night(node)).toBe("success");
  await data.run(0, "audit");
});

it("does not stall a stack that has written nothing", async () => {
  await sh(
    node,
    `docker stop notes-app-1; docker run -d --name idle --volumes-from notes-app-1 --entrypoint sleep $(docker inspect -f '{{.Image}}' notes-app-1) 600; sleep 61`,
  );
  const trap = await trapRestic(node, "*stall.service backup *");
  await data.run(0, "backup", "role:notes");
  await trap.release();
  await sh(node, "docker rm -f idle; docker start notes-app-1");
});

it("writes only the declared paths, whatever a snapshot contains", async () => {
  const record = "/var/lib/rollcall/data/compose:notes/record";
  const tags = "rollcall,data=compose:notes,id=1-00000000,number=99,complete,time=1,bytes=1";
  const made = await sh(
    node,
    `echo forged >/etc/motd; printf 'storage x\\tx:/x\\tfile\\t1\\t7\\t4\\t/etc/motd\\n' >>${record}
${SCRIPT} restic backup --tag ${tags} ${record} ${NOTES} /etc/media /etc/motd; echo own >/etc/motd`,
  );
  const [, snapshot] = /snapshot (\w+) saved/.exec(made);
  await data.run(0, "restore", "role:notes", "n1", "--snapshot", snapshot, "--reason", "a test");
  expect(await sh(node, "cat /etc/motd")).toBe("own");
  expect(await isWriting(node)).toBe(true);
});

it("adds a new password to the repository, and keeps backing up if a new address does not work", async () => {
  const password = 'password: { secret_ref: "env:NEXT_KEY" }';
  data.commit({ "host-roles/backup.yaml": backupRole(password) });
  await data.run(0, "reconcile");
  const byHand = `RESTIC_PASSWORD=${PASSWORD}-staple restic -r ~deploy/backups/n1 --no-lock --no-cache snapshots`;
  expect(await sh(data.vault, byHand)).toContain(await newest());
  data.commit({ "host-roles/backup.yaml": backupRole(`${password}, repository: "sftp:vault:/proc/none"`) });
  expect(await data.run(0, "plan")).toMatch(/Trust.*sftp:vault:\/proc\/none/);
  await data.run(1, "reconcile");
  expect(await data.night(node)).toBe("success");
  expect(data.printed).not.toContain(PASSWORD);
});
