// Loses and moves a node that has each kind of storage. Only its timer takes backups, and no audit runs before the loss.

import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import type { FleetNode } from "../../fleet/fleet-node.ts";
import { sh } from "../compose/support/docker-node.ts";
import { REGISTRY } from "../compose/support/registry.ts";
import { backupRole, DataFleet } from "./support/data-fleet.ts";

/** The mounts of each stack. The image has a `VOLUME` at /data. */
const SAVED = { named: "data:/data", image: "", mount: "./data:/data", kept: "./kept:/data", own: ".:/data" };
const STACKS = { ...SAVED, uncovered: "/etc/wiki:/data" };

/** By its name, it would come before the backup. */
const ROLE = `role: apps
description: Each kind of storage.
resources:
  - { type: env, path: /etc/apps.env, vars: { A: { secret_ref: "age:db" }, B: { secret_ref: "age:mail" } } }
  - { type: directory, path: /var/lib/notes, data: { written_by: [] } }
${Object.keys(STACKS)
  .map((name) => `  - { type: compose, name: ${name}, source: ${name} }\n`)
  .join("")}`;

const PASSWORD_FILE = "roster/secrets/backup.age";
const RESTORE = ["restore", "n1", "--reason", "lost"];
const keys = mkdtempSync(join(tmpdir(), "rollcall-keys-"));

let data: DataFleet;
let node: FleetNode;

function composeFile(mount: string): string {
  const app = { image: `${REGISTRY}/app:volume`, restart: "always", network_mode: "none", stop_signal: "SIGKILL" };
  return JSON.stringify({ services: { app: { ...app, volumes: mount ? [mount] : [] } }, volumes: { data: {} } });
}

function setSecret(name: string, value: string): void {
  data.repository.pipe(value, "secret", "set", name);
}

/** Runs a script in the directory of each storage that is backed up. */
function inStorage(target: FleetNode, script: string): Promise<string> {
  const calls = Object.keys(SAVED).map((name) => `docker exec -w /data ${name}-app-1 sh -c '${script}'`);
  return sh(target, [...calls, "cd /var/lib/notes", script].join(" && "));
}

async function expectRecords(target: FleetNode, record: string): Promise<void> {
  expect((await inStorage(target, "cat record")).split("\n")).toEqual(Array(6).fill(record));
}

async function expectNothingStarted(target: FleetNode): Promise<void> {
  expect(await sh(target, "docker ps -aq; docker volume ls -q; find /var/lib -maxdepth 1 -name notes")).toBe("");
}

/** Reads from the stored reports which data a node waits for. */
function listAwaited({ name }: FleetNode): readonly string[] {
  const stored = data.repository.git("grep", "-h", "awaits_data", ...data.listObservedRefs(), "--", `*${name}*`);
  return [...new Set([...stored.matchAll(/"awaits_data": ?"\w+:([^"]+)"/g)].map(([, awaited]) => awaited))].sort();
}

beforeAll(async () => {
  data = await DataFleet.start("data-every-storage", 2, undefined, { ROLLCALL_AGE_KEY_FILE: join(keys, "key") });
  [node] = data.nodes;
  data.password = "first-backup-password";
  await data.fleet.registry.pushApp("volume", { volume: "/data" });
  await data.run(0, "secret", "keygen", "--output", join(keys, "key"));
  for (const name of ["backup", "db", "mail"]) setSecret(name, `first-${name}-password`);

  const stacks = Object.entries(STACKS).map(([name, mount]) => [
    `host-roles/apps/files/${name}/compose.yaml`,
    composeFile(mount),
  ]);
  const files = {
    ...Object.fromEntries(stacks),
    "host-roles/apps/files/kept/kept/.gitkeep": "",
    "host-roles/apps.yaml": ROLE,
    "host-roles/backup.yaml": backupRole('password: { secret_ref: "age:backup" }'),
  };
  data.commit(files, { n1: ["apps", "backup"], n2: [] });
});

afterAll(async () => {
  rmSync(keys, { recursive: true });
  await data?.stop();
});

it("a restore creates no repository, and says that it has found none", async () => {
  expect(await data.run(1, ...RESTORE)).toContain("found no repository");
  expect(await sh(data.vault, "find ~deploy -name n1")).toBe("");
  await expectNothingStarted(node);
});

it("the first rollout waits for nothing", async () => {
  await data.run(0, "apply", "n1");
  await inStorage(node, "echo saved >record");
  await sh(node, "echo saved >/etc/wiki/record");
  expect(await data.night(node)).toBe("success");
});

it("on a new machine, each kind of storage waits", async () => {
  await data.rebuild(node);
  await data.run(1, "audit");
  expect(listAwaited(node)).toEqual(["/var/lib/notes", ...Object.keys(STACKS)].sort());
});

it("a password that was rotated after the loss starts nothing, and its commit is named", async () => {
  const earlier = readFileSync(join(data.repository.directory, PASSWORD_FILE));
  for (const name of ["backup", "db"]) setSecret(name, `second-${name}-password`);
  data.commit({});
  const rotation = `commit ${data.repository.git("rev-parse", "HEAD").slice(0, 12)} changed the backup's password`;
  expect.soft(await data.run(1, ...RESTORE)).toContain(rotation);

  data.loseObservedState();
  expect
    .soft(await data.run(1, "reconcile", "--state-lost", "--reason", "lost"))
    .toContain("restore with the earlier password");
  await expectNothingStarted(node);

  data.repository.write({ [PASSWORD_FILE]: earlier });
  data.commit({});
});

it("without observed state, the repository makes each backed-up kind wait", async () => {
  expect.soft(await data.run(1, "reconcile")).toContain("it has a backup");
  expect(listAwaited(node)).toEqual(["/var/lib/notes", ...Object.keys(SAVED)].sort());
  await expectNothingStarted(node);
});

it("a restore stops at the uncovered path, and then brings everything back and names the changed secret", async () => {
  expect.soft(await data.run(2, ...RESTORE)).toContain("no backup covers /etc/wiki of compose:uncovered");
  await sh(node, "mkdir /etc/wiki && echo saved >/etc/wiki/record");

  const result = await data.run(0, ...RESTORE);
  await expectRecords(node, "saved");
  expect(result).toContain("may need the earlier value: age:db");
  expect(result).not.toContain("age:mail");
});

it("a move waits for each kind, even on a node without a backup, and brings the last writes", async () => {
  const [, target] = data.nodes;
  data.commit({}, { n1: ["backup"], n2: ["apps"] });
  await data.run(1, "reconcile");
  expect.soft(listAwaited(target)).toEqual(["/var/lib/notes", ...Object.keys(STACKS)].sort());
  await expectNothingStarted(target);

  await inStorage(node, "echo later >record");
  data.commit({}, { n2: ["apps", "backup"] });
  const refusal = await data.run(2, "restore", "role:apps", "n2", "--from", "n1", "--reason", "larger");
  await data.runPrinted(0, refusal, /--allow-missing/);
  await expectRecords(target, "later");
  expect(await sh(node, "docker ps -aq; cat /etc/wiki/record")).toBe("saved");
});
