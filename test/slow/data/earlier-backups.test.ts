// Version 0.10.0 saved no mount outside a stack's directory, and recorded no volume of an image.
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { buildRelease } from "../../compatibility/releases/build-release.ts";
import { MAIN } from "../../fleet/command-line.ts";
import type { FleetNode } from "../../fleet/fleet-node.ts";
import { sh } from "../compose/support/docker-node.ts";
import { REGISTRY } from "../compose/support/registry.ts";
import { useCheapKey } from "./support/cheap-key.ts";
import { DataFleet, EARLIER_FLEET_FILE, PASSWORD, SCRIPT } from "./support/data-fleet.ts";
import { NOTES, notesFiles } from "./support/notes.ts";

const FILES = `${NOTES}/note /opt/uploads/photo`;

let data: DataFleet;
let node: FleetNode;

const saved = async (): Promise<string> =>
  (await sh(node, "cat /var/lib/rollcall/data/compose:notes/saved")).split(" ")[1];

function wikiFiles(tag: string, keys = ""): Record<string, string> {
  return {
    "host-roles/wiki.yaml": `role: wiki\ndescription: A wiki.\nresources: [{ type: compose, name: wiki, source: wiki, ${keys} }]\n`,
    "host-roles/wiki/files/wiki/compose.yaml": `services: { app: { image: "${REGISTRY}/app:${tag}", restart: always } }\n`,
  };
}

beforeAll(async () => {
  data = await DataFleet.start("earlier-backups", 1);
  [node] = data.nodes;
  const { repository, registry } = data;
  await registry.pushApp("1.0");
  for (const tag of ["2", "3"]) await registry.pushApp(tag, { volume: "/pages" });
  await sh(node, "mkdir -p /opt/uploads");
  data.commit(
    { ...notesFiles("", '"/opt/uploads:/uploads"'), ...wikiFiles("2"), "roster/fleet.yaml": EARLIER_FLEET_FILE },
    { n1: ["backup", "notes", "wiki"] },
  );

  repository.main = buildRelease("0.10.0", join(repository.directory, ".git/0.10.0"));
  const run = repository.start(join(repository.directory, ".git/pid"), "reconcile");
  repository.main = MAIN;
  expect(await run.ended).toMatchObject({ code: 0 });

  await useCheapKey(data.vault, "/home/deploy/backups/n1", PASSWORD);
  await sh(node, `echo saved | tee ${FILES}`);
  expect(await data.night(node)).toBe("success");
});
afterAll(() => data?.stop());

it("a snapshot of 0.10.0 is restored, and the mount that it lacks stays as it is", async () => {
  const earlier = await saved();
  expect(await sh(node, `${SCRIPT} restic ls ${earlier}`)).not.toContain("photo");

  await sh(node, `echo later | tee ${FILES}`);
  await data.run(0, "backup", "role:notes");
  expect(await sh(node, `${SCRIPT} restic ls ${await saved()}`)).toContain("/opt/uploads/photo");

  await data.run(0, "restore", "role:notes", "n1", "--snapshot", earlier, "--reason", "a test");
  expect(await sh(node, `cat ${FILES}`)).toBe("saved\nlater");
});

it("a service whose only storage is its image's volume gets a new image once its stack has a policy", async () => {
  const running = (): Promise<string> => sh(node, "docker exec wiki-app-1 sh -c 'echo $VERSION'");
  await data.run(0, "reconcile");

  data.commit(wikiFiles("3"));
  expect(await data.run(2, "plan")).toContain("holds_data: [app]");
  expect(await data.run(1, "reconcile")).toContain("holds_data: [app]");
  expect(await running()).toBe("2");

  data.commit(wikiFiles("3", "holds_data: [app]"));
  await data.run(0, "reconcile");
  expect(await running()).toBe("3");
});
