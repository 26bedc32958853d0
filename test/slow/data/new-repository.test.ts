// A node's repository changes. The tests depend on their order.
import { afterAll, beforeAll, expect, it } from "vitest";
import type { FleetNode } from "../../fleet/fleet-node.ts";
import { sh } from "../compose/support/docker-node.ts";
import { backupRole, DataFleet } from "./support/data-fleet.ts";

let data: DataFleet;
let node: FleetNode;

const WIKI =
  "role: wiki\ndescription: A wiki.\nresources: [{ type: directory, path: /var/lib/wiki, data: { written_by: [] } }]\n";

const merge = (keys: string) => data.commit({ "host-roles/backup.yaml": backupRole(keys) });
const timer = () => sh(node, "systemctl is-active rollcall-backup-first.timer || :");
const restore = (code: number) => data.run(code, "restore", "n1", "--reason", "lost");

/** Does what the timer does when its time has come, and waits for the backup. */
const elapse = () =>
  sh(
    node,
    `systemctl start --wait rollcall-backup-first.service
while [ -n "$(systemctl list-jobs --no-legend rollcall-backup.service)" ]; do sleep 0.5; done`,
  );

beforeAll(async () => {
  data = await DataFleet.start("data-new-repository", 1);
  [node] = data.nodes;
  await sh(node, "systemctl -q unmask rollcall-backup-first.timer");
  data.commit({ "host-roles/wiki.yaml": WIKI }, { n1: ["backup", "wiki"] });
  await data.run(0, "reconcile");
  await sh(node, "echo text >/var/lib/wiki/page");
});
afterAll(() => data?.stop());

it("a new repository gets one first backup, and the audit warns until then", async () => {
  expect(await timer()).toBe("active");
  expect(await data.run(0, "audit")).toContain("its first backup is still due");

  await elapse();
  const snapshots = await data.snapshotFiles("n1");
  expect(snapshots).not.toEqual([]);
  expect(await data.run(0, "audit")).not.toContain("still due");

  await elapse();
  expect(await data.snapshotFiles("n1")).toEqual(snapshots);
});

it("so does another address, but no other setting", async () => {
  await sh(node, "systemctl stop rollcall-backup-first.timer");
  merge("retention: 9d");
  await data.run(0, "reconcile");
  expect(await timer()).toBe("inactive");

  merge('repository: "sftp:vault:other"');
  await data.run(0, "reconcile");
  expect(await timer()).toBe("active");
  expect(await data.run(0, "audit")).toContain("its first backup is still due");
});

it("if the node is lost before that, the refusals lead to the earlier address", async () => {
  await data.rebuild(node);
  expect(await restore(2)).toMatch(/at sftp:vault:other .*the earlier sftp:vault:backups, merge that address/);

  merge("");
  expect(await restore(2)).toContain("main's sftp:vault:backups: rollcall reconcile");
  await data.run(1, "reconcile");
  await restore(0);
  expect(await sh(node, "cat /var/lib/wiki/page")).toBe("text");
});
