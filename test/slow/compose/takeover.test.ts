// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Compose has the same syntax for its variables
import { chmodSync, rmSync } from "node:fs";
import { afterAll, beforeAll, expect, it } from "vitest";
import { FleetRepository } from "../../fleet/command-line.ts";
import type { FleetNode } from "../../fleet/fleet-node.ts";
import { type ComposeFleet, startComposeFleet } from "./support/compose-fleet.ts";
import { listContainers, sh } from "./support/docker-node.ts";
import { logIn, REGISTRY } from "./support/registry.ts";
import { pageOf, touchedBy } from "./support/shop.ts";

const SOURCE = "host-roles/shop/files/shop";
const COMPOSE = `x-app: &app { image: "${REGISTRY}/app:\${TAG}", restart: unless-stopped }
services:
  app:
    <<: *app
    entrypoint: /start.sh
    environment: { GREETING: "\${GREETING:-none}", KEY: "\${KEY}" }
    ports: ["80:8000"]
    volumes: ["./start.sh:/start.sh:ro", "./message:/etc/app/message:ro"]
  worker: { <<: *app, command: [app, worker], env_file: worker.env, deploy: { replicas: "\${WORKERS:-2}" } }
  migrate: { image: "${REGISTRY}/app:\${TAG}", command: [app, job] }
`;
const FILES = {
  "compose.yaml": COMPOSE,
  "start.sh": "#!/bin/sh\nexec app\n",
  message: "one\n",
  "worker.env": "QUEUE=mail\n",
  "notes.txt": "found\n",
  "todo.txt": "found\n",
};
const ENV = { TAG: "1.0", GREETING: "hello", KEY: { secret_ref: "env:KEY" } };

let fleet: ComposeFleet;
let node: FleetNode;
let repository: FleetRepository;
let version = 0;

function commit(env: object = ENV, stack: object = {}): void {
  const resource = { type: "compose", name: "shop", source: "shop", path: "/opt/shop", jobs: ["migrate"], env };
  repository.write({
    "roster/fleet.yaml": `version: 3
counters: written
generation: ${++version}
defaults: { user: ops, connect_timeout: 60s, step_timeout: 120s }
rollout: { health_wait: 300ms, health_timeout: 20s }
secrets: { env: [KEY] }
`,
    "host-roles/shop.yaml": `role: shop
description: The shop.
version: ${version}
health: [{ http_ok: "http://127.0.0.1/" }]
resources: [${JSON.stringify({ ...resource, rollback_after_jobs: true, ...stack })}]
`,
  });
  repository.commit();
}

async function run(code: number, ...words: string[]): Promise<string> {
  const { stdout, stderr, code: actual } = await repository.rollcall(...words);
  expect(actual, stdout + stderr).toBe(code);
  return (stdout + stderr).replace(/\s+/g, " ");
}

const attributes = () => sh(node, "cd /opt/shop; stat -c '%n %U:%G %a' . .env *");
const byHand = (command: string) => sh(node, `su admin -c 'cd /opt/shop && docker compose ${command}' 2>&1`);
const workers = async () =>
  (await listContainers(node, "shop")).flatMap((one) => (one.service === "worker" ? `${one.id} ${one.startedAt}` : []));

beforeAll(async () => {
  fleet = await startComposeFleet("compose-takeover", 1);
  [node] = fleet.nodes;
  await Promise.all([fleet.registry.pushApp("1.0"), fleet.registry.pushApp("sick", { mode: "sick" }), logIn(node)]);
  const writes = Object.entries(FILES).map(([name, text]) => `cat >${name} <<'END'\n${text}END`);
  await sh(
    node,
    `useradd -m -G docker admin; docker pull -q ${REGISTRY}/app:1.0
mkdir /opt/shop; cd /opt/shop
${writes.join("\n")}
printf 'TAG=1.0\\n# A comment.\\nGREETING=hello\\nKEY=a-long-secret-key\\n' >.env
chown -R admin:docker .; chmod 750 . start.sh; chmod 640 .env; chmod 600 worker.env`,
  );
  await byHand("up -d");
  // The tag has moved on the node since the containers were created.
  await fleet.registry.pushApp("1.0", { version: "moved" });
  await sh(node, `docker pull -q ${REGISTRY}/app:1.0`);
  repository = new FleetRepository(fleet, { KEY: "a-long-secret-key" });
  repository.writeFleet({ shop: "" });
  repository.write(Object.fromEntries(Object.entries(FILES).map(([name, text]) => [`${SOURCE}/${name}`, text])));
  chmodSync(`${repository.directory}/${SOURCE}/start.sh`, 0o755);
});
afterAll(async () => {
  repository?.remove();
  await fleet?.stop();
});

it("a takeover that would drop a variable names it, and changes nothing", async () => {
  commit({ ...ENV, GREETING: undefined });
  expect(await run(1, "check", "--diff")).toContain("removes GREETING");
  const refused = async () =>
    expect(await run(1, "reconcile")).toContain("the project uses GREETING from /opt/shop/.env");
  expect(await touchedBy(node, refused)).toEqual([]);
  expect(await sh(node, "cat /opt/shop/.env")).toContain("# A comment.\nGREETING=hello");
});

it("a takeover that brings a bad image is rolled back to the containers' own image", async () => {
  const before = await attributes();
  commit({ ...ENV, TAG: "sick" });
  expect(await run(1, "reconcile")).toMatch(/rolled back/);
  expect(await pageOf(node)).toBe("version=1.0 greeting=hello file=one");
  expect(await attributes()).toBe(before);
  expect(await sh(node, "ls /var/lib/rollcall")).not.toMatch(/^stack-shop(\.adopting.*)?$/m);
});

it("a takeover of an unchanged project pulls, runs and restarts nothing, and keeps modes and owners", async () => {
  await byHand("up -d migrate");
  // A worker has crashed once, more than a minute ago, and the registry no longer admits the node.
  await sh(
    node,
    `docker pull -q ${REGISTRY}/app:1.0; mv /root/.docker /root/.docker.off
kill -9 $(docker inspect -f '{{.State.Pid}}' shop-worker-1)
until [ "$(docker inspect -f '{{.RestartCount}} {{.State.Status}}' shop-worker-1)" = '1 running' ]; do sleep 0.2; done
sleep 61`,
  );
  const before = await attributes();
  commit();
  expect(await touchedBy(node, () => run(0, "reconcile"))).toEqual([]);
  expect(await attributes()).toBe(before);
  await run(0, "audit");
  expect(await byHand("exec -T app echo works")).toBe("works");
  await sh(node, "mv /root/.docker.off /root/.docker");
});

it("a stated mode and owner are shown with the old ones, and applied", async () => {
  commit(ENV, { modes: { "notes.txt": "0600" }, owners: { "notes.txt": "root:root" } });
  expect(await run(1, "check")).toContain("owner admin → root, group docker → root, mode 0644 → 0600");
  expect(await touchedBy(node, () => run(0, "reconcile"))).toEqual([]);
  expect(await attributes()).toContain("notes.txt root:root 600");
});

it("a change of scale keeps the other replicas, also when it is rolled back", async () => {
  const two = await workers();
  commit({ ...ENV, WORKERS: "3" });
  await run(0, "reconcile");
  const three = await workers();
  expect(three).toHaveLength(3);
  expect(three).toEqual(expect.arrayContaining(two));
  repository.write({ [`${SOURCE}/start.sh`]: "#!/bin/sh\nMODE=sick exec app\n" });
  commit({ ...ENV, WORKERS: "1" });
  await run(1, "reconcile");
  expect(await workers()).toHaveLength(3);
  expect((await workers()).filter((one) => two.includes(one))).toHaveLength(1);
  repository.write({ [`${SOURCE}/start.sh`]: FILES["start.sh"] });
  commit();
  await run(0, "reconcile");
  expect(await workers()).toHaveLength(2);
  expect((await workers()).filter((one) => two.includes(one))).toHaveLength(1);
  await run(0, "audit");
});

it("a new file is executable if it is in git, and files leave with the source unless they were edited", async () => {
  repository.write({ [`${SOURCE}/backup.sh`]: "#!/bin/sh\n", [`${SOURCE}/new.txt`]: "one\n" });
  chmodSync(`${repository.directory}/${SOURCE}/backup.sh`, 0o755);
  commit();
  await run(0, "reconcile");
  expect(await attributes()).toContain("backup.sh root:root 755");
  repository.write({ [`${SOURCE}/backup.sh`]: "#!/bin/sh\necho second\n" });
  commit();
  await run(0, "reconcile");
  await sh(node, "cd /opt/shop; echo mine | tee -a new.txt todo.txt");
  for (const name of ["backup.sh", "new.txt", "notes.txt", "todo.txt"])
    rmSync(`${repository.directory}/${SOURCE}/${name}`);
  commit({ ...ENV, TAG: "sick" });
  await run(1, "reconcile");
  expect(await sh(node, "ls /opt/shop")).toMatch(/backup\.sh.*notes\.txt/s);
  commit();
  expect(await run(1, "check")).toMatch(/todo\.txt shop · released, edited-on-node/);
  await run(0, "reconcile");
  expect((await sh(node, "ls /opt/shop")).split("\n")).toEqual([
    "compose.yaml",
    "message",
    "new.txt",
    "start.sh",
    "todo.txt",
    "worker.env",
  ]);
  await run(0, "audit");
});
