// A node whose backup is added after its stacks, one of which has never written a file.
import { afterAll, beforeAll, expect, it } from "vitest";
import type { FleetNode } from "../../fleet/fleet-node.ts";
import { sh } from "../compose/support/docker-node.ts";
import { REGISTRY } from "../compose/support/registry.ts";
import { DataFleet } from "./support/data-fleet.ts";
import { notesFiles, sumNotes, writeNotes } from "./support/notes.ts";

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

beforeAll(async () => {
  data = await DataFleet.start("data-everyday", 1);
  [node] = data.nodes;
  await data.registry.pushApp("1.0");
  data.commit({ ...notesFiles(), ...proxyFiles() }, { n1: ["notes", "proxy"] });
  await data.run(0, "reconcile");
  data.commit({}, { n1: ["backup", "notes", "proxy"] });
  await data.run(0, "reconcile");
});
afterAll(() => data?.stop());

it("the timer saves and drills storage that has always been empty", async () => {
  expect(await data.night(node), await sh(node, "journalctl -u rollcall-backup -o cat")).toBe("success");
  expect(await data.run(0, "audit")).not.toContain("not backed up");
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
