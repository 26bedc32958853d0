// Starts a data directory on a new machine, with nothing but main and a repository that does not always answer.

import { afterAll, beforeAll, expect, it } from "vitest";
import type { FleetNode } from "../../fleet/fleet-node.ts";
import { isDeep } from "../../tiers.ts";
import { sh } from "../compose/support/docker-node.ts";
import { REGISTRY } from "../compose/support/registry.ts";
import { backupRole, DataFleet, SCRIPT } from "./support/data-fleet.ts";
import { notesFiles } from "./support/notes.ts";

let data: DataFleet;
let node: FleetNode;

function roleFile(name: string): Record<string, string> {
  const directory = `{ type: directory, path: /srv/${name}, data: { written_by: [] } }`;
  return { [`host-roles/${name}.yaml`]: `role: ${name}\ndescription: Data.\nresources: [${directory}]\n` };
}

beforeAll(async () => {
  data = await DataFleet.start("data-first-start", 1);
  [node] = data.nodes;
  data.commit({ ...roleFile("app"), ...roleFile("vpn") }, { n1: ["app", "vpn", "backup"] });
  await data.run(0, "reconcile");
  await sh(node, "echo saved | tee /srv/app/record >/srv/vpn/record");
  expect(await data.night(node)).toBe("success");

  await data.rebuild(node);
  data.loseObservedState();
});
afterAll(() => data?.stop());

it.each([
  ["a wrong address", 'repository: "sftp:vault:typo"', "found no repository"],
  ["a new password", 'password: { secret_ref: "env:NEXT_KEY" }', "restore with the earlier password, then rotate"],
])("a restore with %s creates nothing, and names the cause", async (_what, keys, cause) => {
  data.commit({ "host-roles/backup.yaml": backupRole(keys) });
  expect(await data.run(1, "restore", "n1", "--reason", "lost")).toContain(cause);
  expect(await sh(node, "find /srv -name app")).toBe("");
  expect(await sh(data.vault, "ls ~deploy")).toBe("backups");
});

it("one restore installs the backup, and brings the data", async () => {
  data.commit({ "host-roles/backup.yaml": backupRole() }, { n1: ["app", "backup"] });
  await data.run(0, "restore", "n1", "--reason", "lost");
  expect(await sh(node, "cat /srv/app/record")).toBe("saved");
});

it("a snapshot that cannot be read does not pass for none", async () => {
  const file = `~deploy/backups/n1/snapshots/${"a".repeat(64)}`;
  await sh(data.vault, `head -c 300 /dev/zero >${file}`);
  data.commit({}, { n1: ["app", "vpn", "backup"] });
  const output = await data.run(1, "reconcile");
  await sh(data.vault, `rm ${file}`);

  expect(output).toContain("the repository gives no list");
});

it("during an outage, a role waits, and its empty start supersedes no backup", async () => {
  await sh(data.vault, "mv ~deploy/backups ~deploy/away");
  const waiting = await data.run(1, "reconcile");
  expect(await sh(node, "find /srv -name vpn")).toBe("");
  await data.runPrinted(0, waiting, /--empty/);
  await sh(node, "echo fresh >/srv/vpn/record");

  await sh(data.vault, "mv ~deploy/away ~deploy/backups");
  expect(await data.run(1, "backup", "role:vpn")).toContain("from another machine");
  await data.run(0, "restore", "role:vpn", "n1", "--snapshot", "latest", "--reason", "it answers again");
  expect(await sh(node, "cat /srv/vpn/record")).toBe("saved");
});

it("a stack's added volume waits for nothing, even during an outage, and is in the next backup", async () => {
  await data.fleet.registry.pushApp("1.0");
  data.commit(notesFiles(), { n1: ["app", "vpn", "backup", "notes"] });
  await data.run(0, "reconcile");
  await sh(node, `${SCRIPT} save compose:notes`);

  const path = "host-roles/notes/files/notes/compose.yaml";
  data.commit({ [path]: notesFiles("", '"added:/added"')[path].replace("notes: {}", "notes: {}, added: {}") });
  await sh(data.vault, "mv ~deploy/backups ~deploy/away");
  await data.run(0, "reconcile");
  await sh(data.vault, "mv ~deploy/away ~deploy/backups");

  await sh(node, `docker exec notes-app-1 sh -c 'echo new >/added/record' && ${SCRIPT} save compose:notes`);
  expect(await sh(node, `${SCRIPT} restic ls --tag complete latest`)).toContain("notes_added/_data/record");
});

if (isDeep)
  it("during an outage, a stack without storage starts, and one whose image has a volume waits", async () => {
    const stack = (name: string, service: object) => ({
      [`host-roles/${name}.yaml`]: `role: ${name}\nresources: [{ type: compose, name: ${name}, source: stack${"build" in service ? ", build: [app]" : ""} }]\n`,
      [`host-roles/${name}/files/stack/compose.yaml`]: JSON.stringify({
        services: { app: { init: true, command: ["sleep", "6000"], ...service } },
      }),
    });
    await data.registry.pushApp("2.0");
    const files = {
      ...stack("plain", { image: `${REGISTRY}/app:2.0` }),
      ...stack("wiki", { build: "." }),
      "host-roles/wiki/files/stack/Dockerfile": `FROM ${REGISTRY}/app:1.0\nVOLUME /pages\n`,
    };
    const started = () => sh(node, "docker ps -a --format '{{.Names}}' | grep -v notes | sort");
    data.commit(files, { n1: ["app", "vpn", "backup", "notes", "plain", "wiki"] });

    await sh(data.vault, "mv ~deploy/backups ~deploy/away");
    expect(await data.run(1, "reconcile")).toContain("declares a volume");
    expect(await data.run(1, "reconcile")).toContain("restore role:wiki n1 --empty");
    expect(await started()).toBe("plain-app-1");

    await sh(data.vault, "mv ~deploy/away ~deploy/backups");
    await data.run(0, "reconcile");
    expect(await started()).toBe("plain-app-1\nwiki-app-1");
  });
