// Renames a stack or a data directory together with its role, on a node without a backup. The tests depend on their order.
import { afterAll, beforeAll, expect, it } from "vitest";
import { isDeep } from "../../tiers.ts";
import { sh } from "../compose/support/docker-node.ts";
import { REGISTRY } from "../compose/support/registry.ts";
import { DataFleet } from "./support/data-fleet.ts";

let data: DataFleet;

const onNode = (script: string) => sh(data.nodes[0], script);
const served = () =>
  onNode("for id in $(docker ps -q); do docker exec $id cat /data/note /files/photo || echo none; done");

function release(code: number, role: string, resource: object = {}, keys: object = {}) {
  const app = {
    image: `${REGISTRY}/app:1.0`,
    init: true,
    command: ["sleep", "6000"],
    volumes: ["data:/data", "./files:/files"],
  };
  const resources = ["type" in resource ? resource : { type: "compose", name: role, source: "stack", ...resource }];
  const files = {
    [`host-roles/${role}.yaml`]: JSON.stringify({ role, description: "Notes.", resources, ...keys }),
    [`host-roles/${role}/files/stack/compose.yaml`]: JSON.stringify({ services: { app }, volumes: { data: {} } }),
  };
  data.commit(files, { n1: [role] });
  return data.run(code, "reconcile");
}

beforeAll(async () => {
  data = await DataFleet.start("data-renames", 1);
  await data.registry.pushApp("1.0");
  await release(0, "my-notes");
  await onNode("docker exec my-notes-app-1 sh -c 'echo note >/data/note; echo photo >/files/photo'");
});
afterAll(() => data?.stop());

it("a renamed stack does not start, and the printed keys keep its data", async () => {
  const [, name, path] = /name: (\S+) and path: ([^,]+),/.exec(await release(1, "memos"));
  expect(await served()).toBe("note\nphoto");

  await release(0, "memos", { name, path });
  expect(await served()).toBe("note\nphoto");
});

if (isDeep)
  it("it does not start either if someone has removed the old containers first", async () => {
    await onNode("cd /srv/my-notes; docker compose down");
    expect(await release(1, "memos")).toContain("kept in my-notes_data");

    await onNode("mv /var/lib/docker/volumes/my-notes_data/_data/note /root");
    expect(await release(1, "memos", { name: "jottings" })).toContain("kept in /srv/my-notes/files");
    await onNode("mv /root/note /var/lib/docker/volumes/my-notes_data/_data");

    await release(0, "memos", { name: "my-notes", path: "/srv/my-notes" });
    expect(await served()).toBe("note\nphoto");
  });

if (isDeep)
  it("an image that was started by hand outlasts a repair, until the printed commands replace it", async () => {
    const version = () => onNode("docker exec my-notes-app-1 sh -c 'echo $VERSION'");
    await data.registry.pushApp("2.0");
    await onNode("cd /srv/my-notes; sed -i s/app:1.0/app:2.0/ compose.yaml; docker compose up -d");
    await data.run(0, "apply", "n1");
    expect(await version()).toBe("2.0");

    await onNode(/run (docker compose .*?) there/.exec(await data.run(0, "audit"))[1]);
    await data.run(0, "apply", "n1");
    expect([await version(), await served()]).toEqual(["1.0", "note\nphoto"]);
  });

it("a renamed stack does not start once the old one is removed, until the printed line lets it start empty", async () => {
  await release(0, "memos", { type: "compose", name: "my-notes", state: "absent" });
  const [, waiver] = /start_empty: \[(.*?)\]/.exec(await release(1, "wiki"));
  expect(await served()).toBe("");

  await release(0, "wiki", { start_empty: [waiver] }, { on_release: "remove" });
  expect(await served()).toBe("none");
});

if (isDeep)
  it("it starts once all its data has been copied", async () => {
    await onNode("mkdir /srv/diary; cp -a /srv/my-notes/files /srv/diary");
    expect(await release(1, "diary")).toContain("an empty /data");

    await onNode("docker volume create diary_data; cd /var/lib/docker/volumes; cp -a my-notes_data/_data diary_data");
    await data.run(0, "rollout", "retry", "role:diary");
    await data.run(0, "reconcile");
    expect(await served()).toBe("note\nphoto");
  });

it("a data directory is not created beside the former one of its writer, unless it may start empty", async () => {
  const directory = (path: string, more = {}) => ({
    type: "directory",
    path,
    data: { written_by: ["ssh.service"], ...more },
  });
  await release(0, "forge", directory("/var/lib/forge"));
  await onNode("echo a >/var/lib/forge/repository");

  expect(await release(1, "git", directory("/var/lib/git"))).toContain("path: /var/lib/forge");
  await onNode("[ ! -e /var/lib/git ]");
  await release(0, "git", directory("/var/lib/git", { start_empty: ["/var/lib/forge"] }));
  await onNode("[ -d /var/lib/git ]");
});
