// A node whose backup is added by the manual's SFTP example after its stacks, one of which has never written a file.

import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import type { FleetNode } from "../../fleet/fleet-node.ts";
import { findExample } from "../../support/docs/code-blocks.ts";
import { isDeep, sampled } from "../../tiers.ts";
import { sh } from "../compose/support/docker-node.ts";
import { REGISTRY } from "../compose/support/registry.ts";
import { DataFleet } from "./support/data-fleet.ts";
import { NOTES, notesFiles, sumNotes, writeNotes } from "./support/notes.ts";

let data: DataFleet;
let node: FleetNode;

const proxyFiles = (keys = "") => ({
  "host-roles/proxy.yaml": `role: proxy
description: A proxy.
resources:
  - { type: compose, name: proxy, source: proxy, ${keys} }
  - { type: directory, path: /var/lib/uploads, data: { written_by: [] } }
`,
  "host-roles/proxy/files/proxy/compose.yaml": `services:
  app: { image: "${REGISTRY}/app:1.0", init: true, command: [sleep, "6000"], volumes: ["./data:/data"] }
`,
});

/** This fleet takes its secrets from the environment. */
async function sftpRole(): Promise<string> {
  const [address] = (await sh(data.vault, "hostname -I")).split(" ");
  return findExample("docs/guides/backups.md", "over SFTP")
    .replaceAll("nas.example.org", address)
    .replace("HOST_KEY", data.vault.hostKey.base64)
    .replace("User restic", "User deploy")
    .replace("age:backup_password", "env:BACKUP_KEY")
    .replace("age:backup_ssh_key", "env:NEXT_KEY");
}

const extract = (code: number, ...words: string[]) => data.run(code, "restore", "role:notes", "n1", "--into", ...words);

beforeAll(async () => {
  const directory = mkdtempSync(join(tmpdir(), "backup-key-"));
  execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", join(directory, "key")]);
  const [key, publicKey] = ["key", "key.pub"].map((name) => readFileSync(join(directory, name), "utf8"));
  rmSync(directory, { recursive: true });

  data = await DataFleet.start("data-everyday", 1, undefined, { NEXT_KEY: key });
  await sh(data.vault, `echo '${publicKey}' >>/etc/ssh/fleet_authorized_keys`);
  [node] = data.nodes;
  await data.registry.pushApp("1.0");
  data.commit({ ...notesFiles(), ...proxyFiles() }, { n1: ["notes", "proxy"] });
  await data.run(0, "reconcile");
  data.commit({ "host-roles/backup.yaml": await sftpRole() }, { n1: ["backup", "notes", "proxy"] });
  await data.run(0, "reconcile");
});
afterAll(() => data?.stop());

it("the timer saves and drills storage that has always been empty", async () => {
  expect(await data.night(node), await sh(node, "journalctl -u rollcall-backup -o cat")).toBe("success");
  expect(await data.run(0, "audit")).not.toContain("needs attention");
  expect(await data.run(0, "board")).toMatch(/compose:proxy on n1 was backed up [^;]*; no file in app:\/data/);
});

it("one command saves the node, the board remembers that, and one command restores it", async () => {
  const sum = await writeNotes(node);
  await data.run(0, "backup", "n1");
  expect((await data.run(0, "backup", "n1", "--list")).match(/newest/g)).toHaveLength(3);

  await data.rebuild(node);
  await data.run(1, "audit");
  const { stdout: board } = await data.repository.rollcall("board");
  expect(board.match(/on n1 was backed up/g), board).toHaveLength(3);

  expect(await data.run(0, "restore", "n1", "--reason", "lost")).not.toContain("failed");
  expect(await sumNotes(node)).toBe(sum);
  expect(await sh(node, "docker exec proxy-app-1 find /data; find /var/lib/uploads")).toBe("/data\n/var/lib/uploads");
});

it("--into extracts a snapshot, and changes no container, data or record", async () => {
  const saved = await sumNotes(node);
  await writeNotes(node);
  const state = async () => [
    await sh(
      node,
      "docker inspect -f '{{.State.StartedAt}}' notes-app-1; find /var/lib/rollcall/data -type f | xargs cksum",
    ),
    await sumNotes(node),
    data.repository
      .git("for-each-ref")
      .split("\n")
      .filter((line) => !line.includes("lock")),
  ];
  const before = await state();

  await extract(0, "/home/deploy/all");
  expect(await sh(node, `cat /home/deploy/all${NOTES}/note* | sha256sum`)).toBe(saved);
  expect(await sh(node, "stat -c '%U %a' /home/deploy/all")).toBe("root 700");
  expect(await state()).toEqual(before);
});

it.each(sampled(["notes/note1", "/data/note1", "app:/data/note1", `${NOTES}/note1`], (_, index) => index === 0))(
  "--path %s extracts one file",
  async (path) => {
    await extract(0, "/var/tmp/one file", "--path", path);
    expect(await sh(node, "cd /var/tmp; find 'one file' -type f; rm -r 'one file'")).toBe(`one file${NOTES}/note1`);
  },
);

const REFUSED = [
  ["/home/deploy/link/new", "a link of another account"],
  ["/srv/proxy/data/new", "holds live data"],
  ["/var/lib/uploads/new", "holds live data"],
  ["/mnt/link/new", "a link of another account"],
  ["/home/deploy/all", "exists"],
  ["/no/new", "is no directory"],
  ["/mnt/small/new", "MB free"],
  ["/opt/new --path notes/none", "nothing at that path"],
  ["/opt/new --snapshot 0123abcd", "has no snapshot"],
];

it.each(["new", "/opt/../new", "/opt/new --path ../etc", "/opt/new --empty"])("--into %s is a usage error", (words) =>
  extract(64, ...words.split(" ")),
);

it.each(sampled(REFUSED, (_, index) => index < 2))("--into %s is refused, and leaves nothing", async (words, cause) => {
  await sh(
    node,
    `runuser -u deploy -- ln -sfn /opt /home/deploy/link; ln -sfn ../home/deploy/link /mnt/link
mkdir -p /mnt/small; mountpoint -q /mnt/small || mount -t tmpfs -o size=8m small /mnt/small`,
  );
  expect(await extract(2, ...words.split(" "))).toContain(cause);
  expect(await sh(node, "find /opt /srv /mnt /var/lib/uploads /var/lib/rollcall* -name new -o -name 'copy.*'")).toBe(
    "",
  );
});

it("the audit names a written volume that belongs to no stack", async () => {
  const volumes = "-v files:/files -v books:/books:ro -v notes_notes:/notes";
  await sh(
    node,
    `docker run -d --name child --label com.docker.compose.project=aio ${volumes} ${REGISTRY}/app:1.0 sleep 600`,
  );
  expect(await data.run(0, "audit")).toContain("belong to no stack: files of child;");
  await sh(node, "docker rm -f child");
});

if (isDeep)
  it("--into writes a dump as one file, beside the role's other data", async () => {
    const files = notesFiles(
      'data: { ./db: { service: app, dump: "echo rows", load: "cat >/db/rows" } }',
      '"./db:/db"',
    );
    const path = "host-roles/notes/files/notes/compose.yaml";
    data.commit({
      ...files,
      [path]: files[path].replace("init: true", '$&\n    healthcheck: { test: "true", interval: 2s }'),
    });
    await data.run(0, "reconcile");
    await data.run(0, "backup", "role:notes");
    await extract(0, "/opt/dumped");
    expect(await sh(node, `cd /opt/dumped; ls .${NOTES}/starts >/dev/null && cat srv/notes/db.dump`)).toBe("rows");
  });

it("empty storage fails under holds_data, and once it has had a file", async () => {
  await sh(node, "touch /var/lib/uploads/photo");
  await data.run(0, "backup", "role:proxy");
  data.commit(proxyFiles("holds_data: [app]"));
  await data.run(0, "reconcile");
  await sh(node, "rm /var/lib/uploads/photo");

  const printed = await data.run(1, "backup", "n1");
  expect(printed).toContain("there is no file in /srv/proxy/data");
  expect(printed).toContain("/var/lib/uploads is missing or has become empty");
});
