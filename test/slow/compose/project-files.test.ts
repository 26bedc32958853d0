// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Compose has the same syntax for its variables
// What `docker compose up -d` starts in a checkout is taken over and deployed.
import { afterAll, beforeAll, expect, it } from "vitest";
import { StackNode, service } from "./support/stack-node.ts";

const CHECKOUT = "/home/deploy/stacks";
const SHARING = ["wiki", "blog", "docs"];
let node: StackNode;

const inspect = (stacks: string[]) =>
  node.sh(`docker inspect -f '{{.Id}} {{.State.StartedAt}}' ${stacks.map((name) => `${name}-app-1`).join(" ")}`);
const readVariable = async (name: string) =>
  (await node.sh(SHARING.map((stack) => `docker exec ${stack}-app-1 sh -c 'echo $${name}'`).join("\n"))).split("\n");

beforeAll(async () => {
  node = await StackNode.start("project-files");
});
afterAll(() => node?.stop());

it("stacks that read files beside them are taken over without a restart, and the files keep their owner", async () => {
  const picky = ["sh", "-c", "[ $$GREETING != bad ] && exec app"];
  const files = {
    "common.env": "GREETING=hello\n",
    "shared/.env": "LEVEL=1\n",
    "shared/base.yaml": {
      services: { app: service({ env_file: "../common.env", environment: ["LEVEL=${LEVEL:-0}"] }) },
    },
    "wiki/compose.yaml": { services: { app: service({ env_file: ["../common.env", "../secret.env"] }) } },
    "blog/compose.yaml": {
      services: { app: { extends: { file: "../shared/base.yaml", service: "app" }, command: picky } },
    },
    "docs/compose.yaml": { include: ["../shared/base.yaml"] },
  };
  await node.startByHand(CHECKOUT, { ...files, "secret.env": `KEY=${node.secrets.KEY}\n` }, SHARING);
  const before = await inspect(SHARING);

  node.writeRole("sites", [
    { type: "file", path: `${CHECKOUT}/common.env`, source: "/stacks/common.env" },
    { type: "env", path: `${CHECKOUT}/secret.env`, format: "compose", vars: { KEY: { secret_ref: "env:KEY" } } },
    { type: "directory", path: `${CHECKOUT}/shared`, source: "/stacks/shared" },
    ...SHARING.map((name) => ({ type: "compose", name, source: `/stacks/${name}`, path: `${CHECKOUT}/${name}` })),
  ]);
  await node.merge(0, files);
  expect(await inspect(SHARING)).toBe(before);
  expect(await node.sh(`cd ${CHECKOUT}; stat -c %U common.env shared shared/base.yaml | uniq`)).toBe("deploy");
});

it("a bad edit of the shared file is rolled back in all stacks, and later runs restart none", async () => {
  const untouched = await inspect(["docs"]);
  expect(await node.merge(1, { "common.env": "GREETING=bad\n" })).toMatch(/rolled.back/);
  expect(await readVariable("GREETING")).toEqual(["hello", "hello", "hello"]);
  expect(await inspect(["docs"])).toBe(untouched);

  const restored = await inspect(SHARING);
  await node.run(1, "reconcile");
  await node.merge(0, { "common.env": "GREETING=hello\n" });
  expect(await inspect(SHARING)).toBe(restored);
});

it("a good edit and a new secret reach their readers, as Compose by hand agrees", async () => {
  node.secrets.KEY = "the $econd `key`";
  await node.merge(0, { "common.env": "GREETING=welcome\n", "shared/.env": "LEVEL=2\n" });
  expect(await readVariable("GREETING$LEVEL$KEY")).toEqual([`welcome${node.secrets.KEY}`, "welcome0", "welcome2"]);

  const deployed = await inspect(SHARING);
  await node.sh(SHARING.map((name) => `cd ${CHECKOUT}/${name}; docker compose up -d 2>&1`).join("\n"));
  expect(await inspect(SHARING)).toBe(deployed);
  await node.run(0, "audit");
});

it("a job reaches a new database without depends_on, and a oneshot the application", async () => {
  const waitFor = (command: string) => ["sh", "-c", `until ${command}; do sleep 1; done`];
  const services = {
    db: service({ image: node.database }),
    migrate: service({ restart: "no", command: waitFor("wget -qO- db:8000") }),
    app: service({ env_file: "/opt/new/absolute.env" }),
    seed: service({ restart: "on-failure", command: waitFor("wget -qO- app:8000") }),
  };
  const stack = { type: "compose", name: "shop", source: "/stacks/shop", path: "/opt/new/shop" };
  node.writeRole("shop", [
    { type: "file", path: "/opt/new/absolute.env", content: "GREETING=new\n" },
    { ...stack, jobs: ["migrate"], oneshots: ["seed"] },
  ]);
  await node.merge(0, { "shop/compose.yaml": { services } });

  expect(await node.sh("docker logs shop-seed-1")).toContain("greeting=new");
  const migrated = await node.sh("docker inspect -f '{{.State.FinishedAt}}' shop-migrate-1");
  const started = await node.sh("docker inspect -f '{{.State.StartedAt}}' shop-app-1");
  expect(Date.parse(migrated)).toBeLessThan(Date.parse(started));
});

it("a job that waits for the application times out with the line that cures it, and a parent is a build's context", async () => {
  const services = {
    app: { build: "..", restart: "always" },
    seed: service({
      restart: "no",
      stop_signal: "SIGKILL",
      command: ["sh", "-c", "until wget -qO- app:8000; do sleep 1; done"],
    }),
  };
  const files = {
    "own/Dockerfile": `FROM ${service().image}\nCOPY message /etc/app/message\n`,
    "own/message": "built",
    "own/deploy/compose.yaml": { services },
  };
  const above = ["Dockerfile", "message"].map((name) => ({
    type: "file",
    path: `/opt/own/${name}`,
    source: `/stacks/own/${name}`,
  }));
  const stack = { type: "compose", name: "own", source: "/stacks/own/deploy", path: "/opt/own/deploy", build: ["app"] };
  node.writeRole("own", [...above, { ...stack, jobs: ["seed"], timeout: "45s" }]);
  expect(await node.merge(1, files)).toContain("not been started (app), move it from jobs to oneshots: [seed]");

  node.writeRole("own", [...above, { ...stack, oneshots: ["seed"] }]);
  await node.merge(0);
  expect(await node.sh("docker logs own-seed-1")).toContain("file=built");
}, 600_000);

it("an env_file that git ignores is reported with its rule, and PWD is the stack's directory", async () => {
  const path = "host-roles/notes/files/notes/.env.app";
  const app = service({ env_file: "${PWD}/.env.app", volumes: ["${PWD}/message:/etc/app/message:ro"] });
  node.repository.write({ ".gitignore": ".env.*\n", [path]: "GREETING=ignored\n" });
  node.writeRole("notes", [{ type: "compose", name: "notes", source: "/stacks/notes" }]);
  node.write({ "notes/compose.yaml": { services: { app } }, "notes/message": "mounted" });
  const { stdout, stderr } = await node.repository.rollcall("validate");
  expect((stdout + stderr).replace(/\s+/g, " ")).toContain(
    `git ignores ${path}, because .gitignore has .env.* (line 1)`,
  );

  node.repository.git("add", "-f", path);
  await node.merge(0);
  expect(await node.sh("docker exec notes-app-1 wget -qO- 127.0.0.1:8000")).toContain("greeting=ignored file=mounted");
});

it("health checks that are slower than step_timeout are awaited, unless the stack states its timeout", async () => {
  const healthcheck = { test: "true", interval: "45s" };
  const services = {
    first: service({ healthcheck }),
    second: service({ healthcheck, depends_on: { first: { condition: "service_healthy" } } }),
  };
  const stack = { type: "compose", name: "slow", source: "/stacks/slow" };
  node.writeRole("slow", [{ ...stack, timeout: "30s" }]);
  expect(await node.merge(1, { "slow/compose.yaml": { services } }, "30s")).toContain("still running after 30 seconds");

  node.writeRole("slow", [stack]);
  await node.merge(0, {}, "30s");
  expect(await node.sh("docker inspect -f '{{.State.Health.Status}}' slow-second-1")).toBe("healthy");
}, 600_000);
