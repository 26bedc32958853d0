// A stack that was started by hand is taken over, stopped, started again, and loses its role.
import { afterAll, beforeAll, expect, it } from "vitest";
import { REGISTRY } from "./support/registry.ts";
import { StackNode, service } from "./support/stack-node.ts";

const STACK = { type: "compose", name: "wiki", source: "/stacks/wiki", path: "/opt/stacks/wiki" };
const POLICY = "{{.State.Status}} {{.HostConfig.RestartPolicy.Name}}:{{.HostConfig.RestartPolicy.MaximumRetryCount}}";
const RUNNING = ["running on-failure:5", "running always:0"];
const STOPPED = ["exited no:0", "exited no:0"];
let node: StackNode;

const inspect = async (format: string) =>
  (await node.sh(`docker inspect -f '${format}' wiki-app-1 wiki-store-1`)).split("\n");
const listNewestBackup = () =>
  node.sh(`RESTIC_PASSWORD=${node.secrets.KEY} restic --no-cache -r /srv/backups/* ls latest`);
const readData = () => node.sh("docker exec wiki-store-1 cat /named/page /anonymous/page /mounted/page | xargs");

function files(app: object = {}) {
  const services = {
    app: service({ restart: "on-failure:5", ports: ["8081:8000"], depends_on: ["store"], ...app }),
    store: service({ volumes: ["named:/named", "/anonymous", "./data:/mounted"] }),
  };
  return { "wiki/compose.yaml": { services, volumes: { named: {} } } };
}

function declare(state: string, below: object[] = []): void {
  const keys = { on_release: "remove", health: [{ http_ok: "http://127.0.0.1:8081/" }] };
  node.writeRole("wiki", [{ ...STACK, state }, ...below], keys);
}

beforeAll(async () => {
  node = await StackNode.start("stopped-stack");
  await node.startByHand("/opt/stacks", files(), ["wiki"]);
  await node.sh("docker exec wiki-store-1 sh -c 'echo text | tee /named/page /anonymous/page /mounted/page'");
  node.writeRole("backup", [{ type: "backup", repository: "/srv/backups", password: { secret_ref: "env:KEY" } }]);
  declare("present");
  await node.merge(0, files());
});
afterAll(() => node?.stop());

it("a stop whose role then fails is rolled back", async () => {
  declare("stopped", [{ type: "file", path: "/etc/refused", content: "a", validate: "grep -q b %s" }]);
  const before = await inspect("{{.State.StartedAt}}");
  await node.merge(1);
  expect(await inspect(POLICY)).toEqual(RUNNING);
  expect(await inspect("{{.State.StartedAt}}")).not.toEqual(before);
});

it("the stack stops in order, stays stopped after a reboot, and is backed up", async () => {
  declare("stopped");
  await node.merge(0);
  const [app, store] = (await inspect("{{.State.FinishedAt}}")).map(Date.parse);
  expect(app).toBeLessThan(store);

  await node.fleet.nodes[0].reboot();
  await node.run(0, "backup", "role:wiki");
  expect((await listNewestBackup()).match(/\/page$/gm)).toHaveLength(3);
  await node.run(0, "audit");
  expect(await inspect(POLICY)).toEqual(STOPPED);
});

it("a restart policy that someone has set is drift, which apply repairs", async () => {
  await node.sh("docker update --restart unless-stopped wiki-store-1");
  expect(await node.run(1, "check")).toContain("restartable");
  await node.run(0, "apply");
  expect(await inspect(POLICY)).toEqual(STOPPED);
});

it("an edit waits, and a start that fails with it leaves the stack stopped", async () => {
  await node.merge(0, files({ environment: ["MODE=crash"] }));
  expect(await node.sh(`cat ${STACK.path}/compose.yaml`)).not.toContain("crash");

  declare("present");
  await node.merge(1);
  expect(await inspect("{{.State.Running}} {{.HostConfig.RestartPolicy.Name}}")).toEqual(["false no", "false no"]);
});

it("the same containers start with their data and their policies", async () => {
  const before = await inspect("{{.Id}}");
  await node.merge(0, files());
  expect(await inspect("{{.Id}}")).toEqual(before);
  expect(await inspect(POLICY)).toEqual(RUNNING);
  expect(await readData()).toBe("text text text");
  await node.run(0, "audit");
});

it("the plan asks before a stack that was taken over leaves with its role, and the answer ends it but keeps its data", async () => {
  node.deleteRole("wiki");
  node.write();
  const { stdout } = await node.repository.rollcall("plan");
  expect(stdout.replace(/\s+/g, " ")).toContain("rollcall node leftover n1 wiki --remove");

  await node.run(0, "node", "leftover", "n1", "wiki", "--remove");
  node.repository.commit();
  await node.run(0, "reconcile");
  expect(await node.sh(`docker ps -aq; ls -A ${STACK.path}; cat ${STACK.path}/data/page`)).toBe("data\ntext");
  await node.run(0, "audit");
});

it("a stopped stack with rollback_data survives a prune, and starts with a release that has waited", async () => {
  const healthcheck = { test: "true", interval: "1s" };
  const release = (tag: string) => ({
    "notes/compose.yaml": {
      services: { app: service({ image: `${REGISTRY}/app:${tag}`, healthcheck, volumes: ["./data:/data"] }) },
    },
  });
  const merge = (state: string, tag: string) => {
    node.writeRole("notes", [{ type: "compose", name: "notes", source: "/stacks/notes", rollback_data: true, state }]);
    return node.merge(0, release(tag));
  };
  // Beside the volumes that wiki has left, a new stack with the same image would look like its rename.
  await node.sh("docker volume rm $(docker volume ls -q)");
  await node.fleet.registry.pushApp("2");
  await merge("present", "1");
  await node.sh("echo text >/srv/notes/data/page");
  await merge("stopped", "2");
  await merge("present", "2");
  const readNotes = () => node.sh("docker exec notes-app-1 sh -c 'echo $VERSION $(cat /data/page)'");
  expect(await readNotes()).toBe("2 text");

  await merge("stopped", "2");
  await node.sh("docker system prune -af; touch /srv/notes/data/pruned");
  await node.run(0, "backup", "role:notes");
  expect(await listNewestBackup()).toContain("/pruned");
  await node.run(0, "audit");
  await merge("present", "2");
  expect(await readNotes()).toBe("2 text");
}, 600_000);
