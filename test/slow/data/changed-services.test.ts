// Services get another image by hand, or another name. The tests depend on their order.
import { afterAll, beforeAll, expect, it } from "vitest";
import { sh } from "../compose/support/docker-node.ts";
import { REGISTRY } from "../compose/support/registry.ts";
import { backupRole, DataFleet, SCRIPT } from "./support/data-fleet.ts";

let data: DataFleet;

const onNode = (script: string) => sh(data.nodes[0], script);
const served = () =>
  onNode("for id in $(docker ps -q); do docker exec $id sh -c 'echo $VERSION $(cat /data/note)'; done");

/** The first pass of a backup leaves a snapshot too, which lacks this label. */
async function listBackups(): Promise<string[]> {
  const snapshots = JSON.parse(await onNode(`${SCRIPT} restic snapshots --json --tag complete`));
  return snapshots.map(({ id }) => id);
}

function release(
  code: number,
  { role = "notes", service = "app", tag = "1.0", mount = "data", stack = {}, keys = {} },
) {
  const app = {
    image: `${REGISTRY}/app:${tag}`,
    init: true,
    restart: "always",
    healthcheck: { test: "true", interval: "1s" },
    command: ["sleep", "6000"],
    volumes: [`./${mount}:/data`],
  };
  const resources = [{ type: "compose", name: role, source: "stack", ...stack }];
  const files = {
    [`host-roles/${role}.yaml`]: JSON.stringify({ role, resources, rollout: { health_timeout: "2s" }, ...keys }),
    [`host-roles/${role}/files/stack/compose.yaml`]: JSON.stringify({ services: { [service]: app } }),
  };
  data.commit(files, { n1: ["backup", role] });
  return data.run(code, "reconcile");
}

beforeAll(async () => {
  data = await DataFleet.start("data-changed-services", 1);
  for (const tag of ["1.0", "2.0"]) await data.registry.pushApp(tag);
  await release(0, {});
  await onNode("echo note >/srv/notes/data/note");
  await data.run(0, "backup", "n1");
});
afterAll(() => data?.stop());

it("a service that is renamed together with its storage does not start empty", async () => {
  expect(await release(1, { service: "web", mount: "web" })).toContain("data-missing");
  expect(await served()).toBe("1.0 note");
  await release(0, {});
});

it("an image that was started by hand outlasts the repair of its stopped container, and a restart", async () => {
  await onNode("cd /srv/notes; sed -i s/app:1.0/app:2.0/ compose.yaml; docker compose up -d; docker compose stop");
  await data.run(0, "apply", "n1");
  expect(await served()).toBe("2.0 note");
  await data.run(0, "restart", "role:notes");
  expect(await served()).toBe("2.0 note");
});

it("it outlasts a stop of its stack", async () => {
  await release(0, { stack: { state: "stopped" } });
  await release(0, {});
  expect(await served()).toBe("2.0 note");
});

it("it outlasts a new name, and a failure of the release that declares it", async () => {
  expect(await release(1, { service: "web" })).toContain("image-replaced");
  const declared = { tag: "2.0", stack: { holds_data: ["app"] } };
  expect(await release(1, { ...declared, keys: { health: ["test -e /etc/missing"] } })).toMatch(
    /not rolled back.*may convert its data/,
  );
  expect(await served()).toBe("2.0 note");
  await release(0, declared);
});

it("with rollback_data, the release that follows such an image saves the data first", async () => {
  await data.registry.pushApp("3.0");
  await onNode("cd /srv/notes; sed -i s/app:2.0/app:3.0/ compose.yaml; docker compose up -d");
  const before = await listBackups();

  expect(await release(0, { tag: "3.0", stack: { rollback_data: true } })).toContain("gets a backup first");
  expect((await listBackups()).filter((id) => !before.includes(id))).toHaveLength(1);
  expect(await served()).toBe("3.0 note");
});

it("a snapshot of the former repository is refused with both addresses", async () => {
  const [id] = await data.snapshotFiles("n1");
  data.commit({ "host-roles/backup.yaml": backupRole('repository: "sftp:vault:other"') });
  await data.run(0, "reconcile");
  await data.run(0, "backup", "n1");
  expect(await data.run(2, "restore", "role:notes", "n1", "--snapshot", id, "--dry-run")).toMatch(
    /at sftp:vault:other.*the earlier sftp:vault:backups/,
  );
});

it("a renamed stack does not start on a file from git, even in a retry and without the former containers", async () => {
  data.commit({ "host-roles/memos/files/stack/data/.gitkeep": "" });
  await onNode("cd /srv/notes; docker compose down");
  expect(await release(1, { role: "memos", tag: "2.0" })).toContain("data-would-move");
  await data.run(0, "rollout", "retry", "role:memos");
  await data.run(1, "reconcile");
  expect(await onNode("docker ps -aq --filter name=memos")).toBe("");
});
