// Writable mounts outside a stack's directory, about which its role says nothing.
import { afterAll, beforeAll, expect, it } from "vitest";
import type { FleetNode } from "../../fleet/fleet-node.ts";
import { sh } from "../compose/support/docker-node.ts";
import { DataFleet, SCRIPT } from "./support/data-fleet.ts";
import { notesFiles, writeNotes } from "./support/notes.ts";

const OTHERS = '"/mnt/media:/media", "/etc/hostname:/host-name", "/run/docker.sock:/docker.sock"';
const MOUNTS = `"/opt/uploads:/uploads", ${OTHERS}`;

let data: DataFleet;
let node: FleetNode;
let withoutUploads: string;

const saved = async (): Promise<string> =>
  (await sh(node, "cat /var/lib/rollcall/data/compose:notes/saved")).split(" ")[1];
const savedFiles = async (): Promise<string> => sh(node, `${SCRIPT} restic ls ${await saved()}`);
const restore = (code: number, ...words: string[]) => data.run(code, "restore", "role:notes", "n1", ...words);

beforeAll(async () => {
  data = await DataFleet.start("data-outside", 1);
  [node] = data.nodes;
  await data.fleet.registry.pushApp("1.0");
  await sh(node, "mkdir -p /opt/uploads /mnt/media; echo first >/opt/uploads/photo; truncate -s 11G /mnt/media/film");
  data.commit(notesFiles("", OTHERS), { n1: ["backup", "notes"] });
  await data.run(0, "reconcile");
  await writeNotes(node);
});
afterAll(() => data?.stop());

it("a disk of media fails the backup and the audit, and the rest is saved", async () => {
  expect(await data.run(1, "backup", "role:notes")).toMatch(/no backup has \/mnt\/media: .* the rest is saved/);
  expect(await data.run(1, "audit")).toContain("no backup has /mnt/media");
  withoutUploads = await saved();

  const files = await savedFiles();
  expect(files).toContain("notes_notes/_data/");
  expect(files).not.toMatch(/film|hostname|docker\.sock/);
});

it("uploads are saved unasked, and everything is green once the media are classified", async () => {
  data.commit(notesFiles("data: { /mnt/media: external }", MOUNTS));
  await data.run(0, "reconcile");
  await data.run(0, "backup", "role:notes");
  await data.run(0, "audit");
  expect(await savedFiles()).toContain("/opt/uploads/photo");
});

it("a restore brings the uploads back, and leaves them alone if its snapshot lacks them", async () => {
  await sh(node, "echo second >/opt/uploads/photo");
  await restore(0, "--snapshot", "latest", "--reason", "r");
  expect(await sh(node, "cat /opt/uploads/photo")).toBe("first");

  await sh(node, "echo third >/opt/uploads/photo");
  await restore(0, "--snapshot", withoutUploads, "--reason", "r");
  expect(await sh(node, "cat /opt/uploads/photo; stat -c %s /mnt/media/film")).toBe(`third\n${11 * 2 ** 30}`);
});

it("uploads that have been saved stay in the backups, however much they seem to have grown", async () => {
  const lowered = `sed -i 's/^max_unasked_gib=.*/max_unasked_gib=0/' /var/lib/rollcall/backup/backup`;
  await sh(
    node,
    `${lowered}; grep -qx max_unasked_gib=0 /var/lib/rollcall/backup/backup; echo new >/opt/uploads/later`,
  );
  expect(await data.night(node)).toBe("success");
  expect(await savedFiles()).toContain("/opt/uploads/later");
});

it("a damaged snapshot stops a restore and an extraction, and an id still works", async () => {
  const earlier = await saved();
  await data.run(0, "backup", "role:notes");
  await sh(data.vault, `cd ~deploy/backups/n1/snapshots; chmod u+w ${await saved()}; echo damaged >${await saved()}`);
  await sh(node, "find /var/lib/rollcall /root/.cache /var/cache -path '*/snapshots/*' -type f -delete || true");

  expect(await restore(2, "--snapshot", "latest", "--reason", "r")).toContain("cannot be read");
  const refusal = await restore(2, "--snapshot", "latest", "--into", "/root/out");
  expect(refusal).toContain(`--snapshot ${earlier.slice(0, 8)} --into /root/out`);
  await sh(node, "! test -e /root/out");

  await restore(0, "--snapshot", earlier, "--into", "/root/out");
  expect(await sh(node, "cat /root/out/opt/uploads/later")).toBe("new");
});
