// Ordinary states of a node in which a backup or a restore could lose data unnoticed.
import { afterAll, beforeAll, expect, it } from "vitest";
import type { FleetNode } from "../../fleet/fleet-node.ts";
import { sh } from "../compose/support/docker-node.ts";
import { backupRole, DataFleet, SCRIPT } from "./support/data-fleet.ts";
import { breakSwaps } from "./support/faults.ts";
import { NOTES, notesFiles, sumNotes, writeNotes } from "./support/notes.ts";

const SITE = `role: site
description: A site.
resources:
  - { type: directory, path: /var/lib/site, data: { written_by: [] } }
  - { type: directory, path: /var/spool/site, data: { written_by: [] } }
  - { type: block, path: /var/lib/site/users, name: admins, content: root }
`;
const SECRET_FILE =
  '{ type: directory, path: /srv/notes/uploads, parents: true }, { type: env, path: /srv/notes/uploads/app.env, vars: { KEY: { secret_ref: "env:NEXT_KEY" } } }';

let data: DataFleet;
let node: FleetNode;

const savedOf = async (name: string): Promise<string> =>
  (await sh(node, `cat /var/lib/rollcall/data/${name.replaceAll("/", "%")}/saved`)).split(" ")[1];
const filesOf = async (name: string): Promise<string> => sh(node, `${SCRIPT} restic ls ${await savedOf(name)}`);

beforeAll(async () => {
  data = await DataFleet.start("data-gaps", 1);
  [node] = data.nodes;
  await data.fleet.registry.pushApp("1.0");
  await sh(
    node,
    "mkdir -p /mnt/nas /srv/notes/uploads /var/lib/site; ln -s /mnt/nas /srv/notes/media; echo guest >/var/lib/site/users",
  );
  await sh(node, "echo film >/mnt/nas/film; echo upload >/srv/notes/uploads/first");
  const files = notesFiles("", '"./uploads:/uploads", "./media:/media"');
  const notes = files["host-roles/notes.yaml"].replace("resources: [", `resources: [${SECRET_FILE}, `);
  const roles = {
    "host-roles/notes.yaml": notes,
    "host-roles/site.yaml": SITE,
    "host-roles/backup.yaml": backupRole("max_stall: 15s"),
  };
  data.commit({ ...files, ...roles }, { n1: ["backup", "notes", "site"] });
  await data.run(0, "reconcile");
  await writeNotes(node);
});
afterAll(() => data?.stop());

it("a stack that exceeds its stall does not keep other data from being saved", async () => {
  // A pass over files prints a line once it has opened the repository, and one over a stream does not.
  await sh(
    node,
    `printf '#!/bin/sh\\n[ "$1" = backup ] && grep -q stall /proc/self/cgroup || exec /usr/bin/restic "$@"\\necho using parent snapshot\\nsleep 100 | exec /usr/bin/restic backup --stdin\\n' >/usr/local/sbin/restic; chmod +x /usr/local/sbin/restic`,
  );
  expect(await data.night(node)).toBe("exit-code");
  await sh(node, "rm /usr/local/sbin/restic");
  expect(await sh(node, "cat /var/lib/rollcall/data/compose:notes/failure")).toContain(
    "the stall ended before the second pass did",
  );
  expect(await filesOf("directory:/var/lib/site")).toContain("/var/lib/site/users");
});

it.each([
  ["stands still is ended", "sleep 900", 1],
  ["is slow goes on", "for n in $(seq 50); do head -c 1M /dev/zero >/dev/null; sleep 0.3; done", 0],
])("a transfer that %s", async (_, delay, code) => {
  await sh(
    node,
    `cd /usr/local/sbin
printf '#!/bin/sh\\n[ "$1 $2" != "300 tail" ] || { shift; set -- 5 "$@"; }\\nexec /usr/bin/timeout "$@"\\n' >timeout
printf '#!/bin/sh\\n[ "$1" != backup ] || ! rm /run/once || ${delay}\\nexec /usr/bin/restic "$@"\\n' >restic
chmod +x timeout restic; touch /run/once`,
  );
  const result = await data.run(code, "backup", "role:notes");
  await sh(node, "rm /usr/local/sbin/timeout /usr/local/sbin/restic; ! pgrep -xf 'sleep 900'");
  expect(result.includes("has stood still")).toBe(code === 1);
});

it.each([
  ["a wrong password", "export RESTIC_PASSWORD=wrong", "the password does not open the repository"],
  ["an old restic", '[ "$1" != version ] || exec echo restic 0.12.1', "restic 0.12 is too old"],
])("with %s, a backup and a restore name the cause, and change nothing", async (_, script, message) => {
  await data.run(0, "backup", "role:notes");
  const read = () => Promise.all([sumNotes(node), savedOf("compose:notes"), sh(node, "docker ps -q")]);
  await writeNotes(node);
  const before = await read();
  await sh(
    node,
    `cd /usr/local/sbin; printf '#!/bin/sh\\n${script}\\nexec /usr/bin/restic "$@"\\n' >restic; chmod +x restic`,
  );
  const backup = await data.run(1, "backup", "role:notes");
  const restore = await data.repository.rollcall(
    "restore",
    "role:notes",
    "n1",
    "--snapshot",
    "latest",
    "--reason",
    "r",
  );
  await sh(node, "rm /usr/local/sbin/restic");
  for (const text of [backup, (restore.stdout + restore.stderr).replace(/\s+/g, " ")]) expect(text).toContain(message);
  expect(await read()).toEqual(before);
  expect(await sh(node, "ls /var/lib/rollcall/data/compose:notes")).not.toContain("request");
});

it("a backup has the storage of a pruned container and what is behind a mounted link, but no declared secret", async () => {
  await data.run(0, "backup", "role:notes");
  const first = await savedOf("compose:notes");
  await sh(node, `docker rm -f notes-app-1; echo late >${NOTES}/late`);
  await data.run(0, "backup", "role:notes");
  expect(await savedOf("compose:notes")).not.toBe(first);
  const files = await filesOf("compose:notes");
  expect(files).toMatch(/uploads\/first.*_data\/late/s);
  expect(files).toContain("/mnt/nas/film");
  expect(files).not.toContain("app.env");
});

it("a restore replaces no file that an unlisted program has open", async () => {
  await sh(
    node,
    "echo later >>/var/lib/site/users; systemd-run -qu other sh -c 'exec sleep 600 >>/var/lib/site/users'",
  );
  const words = ["restore", "role:site", "n1", "--snapshot", await savedOf("directory:/var/lib/site"), "--reason", "r"];
  expect(await data.run(1, ...words)).toContain("sleep still has a file of it open");
  expect(await sh(node, "systemctl stop other; cat /var/lib/site/users")).toContain("later");
});

it("another stack that writes to the storage is not repaired on half a restore", async () => {
  const other = Object.entries(notesFiles()).map(([path, text]) => [
    path.replaceAll("notes", "other"),
    text.replaceAll("notes", "other").replace("other: {}", "other: { name: notes_notes, external: true }"),
  ]);
  data.commit(Object.fromEntries(other), { n1: ["backup", "notes", "other", "site"] });
  await data.run(0, "apply", "n1");
  const running = () => sh(node, "docker ps --format '{{.Names}}' | sort | xargs");
  const repair = await breakSwaps(node);
  const result = await data.run(1, "restore", "role:notes", "n1", "--snapshot", "latest", "--reason", "r");
  await repair();
  await data.repository.rollcall("apply", "n1", "--role", "other");
  expect(await running()).toBe("");
  expect((await data.repository.rollcall("check", "n1")).stdout).toContain("storage of compose:notes");
  await data.runPrinted(0, result, /latest/);
  expect(await running()).toBe("notes-app-1 other-app-1");
  data.commit({}, { n1: ["backup", "notes", "site"] });
});

it("data that has no backup does not keep a lost server from getting the rest", async () => {
  const sum = await sumNotes(node);
  await sh(node, `${SCRIPT} restic forget --tag data=directory:/var/spool/site --unsafe-allow-remove-all`);
  await data.rebuild(node);
  await sh(node, "mkdir -p /mnt/nas /srv/notes; ln -s /mnt/nas /srv/notes/media");
  const refusal = await data.run(2, "restore", "n1", "--reason", "r");
  expect(refusal).toContain("has no backup of directory:/var/spool/site");
  await data.runPrinted(0, refusal, /--allow-missing/);
  expect([await sumNotes(node), await sh(node, "head -n 1 /var/lib/site/users")]).toEqual([sum, "guest"]);
});

it("data of unknown origin does not become the newest backup until someone accepts it", async () => {
  await sh(node, "rm /var/lib/rollcall/data/compose:notes/id");
  expect(await data.run(1, "backup", "role:notes")).toContain("backups of it from another machine");
  await data.run(0, "restore", "role:notes", "n1", "--as-is", "--reason", "r");
  await data.run(0, "backup", "role:notes");
});

it("a new machine is not given a snapshot that lacks some of its storage, unless that is allowed", async () => {
  const sum = await sumNotes(node);
  data.commit(notesFiles("", '"./uploads:/uploads", "./media:/media", "./added:/added"'));
  await data.run(0, "reconcile");
  await data.rebuild(node);
  const refusal = await data.run(2, "restore", "role:notes", "n1", "--reason", "r");
  expect(refusal).toMatch(/the snapshot of compose:notes lacks .*\.\/added/);
  await data.runPrinted(0, refusal, /--allow-missing/);
  expect(await sumNotes(node)).toBe(sum);
});
