// What Compose does by itself: it starts every service that it is given, and only it runs hooks.
import { afterAll, beforeAll, expect, it } from "vitest";
import { useCompose } from "./support/docker-node.ts";
import { StackNode, service } from "./support/stack-node.ts";

const LOG = ["/srv/log:/log"];
let node: StackNode;

const note = (word: string) => ["sh", "-c", `echo ${word} >>/log/events`];
const takeEvents = () => node.sh("touch /srv/log/events; xargs </srv/log/events; rm /srv/log/events");
const stack = (name: string, keys: object = {}) => ({ type: "compose", name, source: `/stacks/${name}`, ...keys });

beforeAll(async () => {
  node = await StackNode.start("own-behavior");
  await useCompose(node.fleet.nodes[0], "5.5.1");
  await node.sh("mkdir /srv/log");
});
afterAll(() => node?.stop());

function shop(release: string, app: object = {}) {
  const healthcheck = { test: "test -e /tmp/ready", interval: "500ms", retries: 1 };
  const task = (entrypoint: string[]) => service({ restart: "no", entrypoint, volumes: LOG, labels: { release } });
  const services = {
    db: service({ entrypoint: ["sh", "-c", "sleep 4; touch /tmp/ready; exec sleep 999"], init: true, healthcheck }),
    seed: task(note("seed")),
    app: service({ depends_on: { db: { condition: "service_healthy" } }, ...app }),
  };
  return { "shop/compose.yaml": { services } };
}

it("a oneshot runs once while a database is slow to become healthy", async () => {
  node.writeRole("shop", [stack("shop", { oneshots: ["seed"] })], { rollout: { health_timeout: "60s" } });
  await node.merge(0, shop("1"));
  expect(await takeEvents()).toBe("seed");
});

it("a oneshot that has finished beside a failed service is not repeated with the correction", async () => {
  node.writeRole("shop", [stack("shop", { oneshots: ["seed"] })]);
  await node.merge(1, shop("2", { healthcheck: { test: "false", interval: "3s", retries: 1 } }));
  await node.merge(0, shop("2", { labels: { corrected: "yes" } }));
  expect(await takeEvents()).toBe("seed");
});

function wiki(names: string[], release = "1") {
  const hooked = (name: string) =>
    service({
      volumes: [...LOG, `./${name}:/data`],
      labels: { release },
      pre_stop: [{ command: ["sh", "-c", `word=stop; echo $$word-${name} >>/log/events`] }],
      post_start: [{ command: note(`start-${name}`) }],
    });
  return { "wiki/compose.yaml": { services: Object.fromEntries(names.map((name) => [name, hooked(name)])) } };
}

it("hooks run once for each stop and start", async () => {
  const declare = (keys: object = {}, below: object[] = []) => node.writeRole("wiki", [stack("wiki", keys), ...below]);
  const events: Record<string, string> = {};
  node.deleteRole("shop");
  declare();
  await node.merge(0, wiki(["app", "old"]));
  await takeEvents();

  await node.merge(0, wiki(["app"]));
  events.removedService = await takeEvents();
  await node.merge(0, wiki(["app"], "2"));
  events.release = await takeEvents();
  await node.run(0, "restart", "role:wiki");
  events.restart = await takeEvents();

  declare({ state: "stopped" }, [{ type: "file", path: "/etc/refused", content: "a", validate: "grep -q b %s" }]);
  await node.merge(1);
  events.stopAndRollback = await takeEvents();

  declare({ state: "absent" });
  await node.merge(0);
  events.removedStack = await takeEvents();

  expect(events).toEqual({
    removedService: "stop-old",
    release: "stop-app start-app",
    restart: "stop-app start-app",
    stopAndRollback: "stop-app start-app",
    removedStack: "stop-app",
  });
  expect(await node.sh("ls /var/lib/rollcall")).not.toContain(".hooks");
}, 600_000);

it("a restore runs the hooks of the service that it stops", async () => {
  const { services } = wiki(["app"])["wiki/compose.yaml"];
  node.writeRole("backup", [{ type: "backup", repository: "/srv/backups", password: { secret_ref: "env:KEY" } }]);
  node.writeRole("notes", [stack("notes", { data: { "/srv/log": "external" } })]);
  await node.merge(0, { "notes/compose.yaml": { services } });
  await node.sh("touch /srv/notes/app/page");
  await node.run(0, "backup", "role:notes");
  await node.sh("touch /srv/notes/app/later");
  await takeEvents();

  await node.run(0, "restore", "role:notes", "n1", "--snapshot", "latest", "--reason", "a test");
  expect(await takeEvents()).toBe("stop-app start-app");
});
