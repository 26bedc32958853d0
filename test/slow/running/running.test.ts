// Breaks services on a real Docker host, and reads what ps, the audit and the board say about them.
import { afterAll, beforeAll, expect, it } from "vitest";
import { sh } from "../compose/support/docker-node.ts";
import { REGISTRY } from "../compose/support/registry.ts";
import { DataFleet, PASSWORD } from "../data/support/data-fleet.ts";

const ADDRESS = "192.0.2.7";
const IDLE = "trap 'exit 0' TERM; sleep 99999 & wait";
const COMPOSE = `x-app: &app { image: "${REGISTRY}/app:1", restart: unless-stopped }
services:
  app:
    <<: *app
    ports: ["${ADDRESS}:80:8000"]
    volumes: ["data:/data"]
    environment: ["KEY=\${KEY}"]
    healthcheck: { test: "true", interval: 1h, start_period: 2m, start_interval: 1s }
  worker: { <<: *app, command: [sh, -c, "echo a-customers-name; [ ! -e /tmp/broken ] || exit 3; ${IDLE}"] }
  setup: { <<: *app, restart: "no", command: ["true"] }
volumes: { data: {} }
`;
const ROLE = `role: shop
resources: [{ type: compose, name: shop, source: shop, oneshots: [setup], env: { KEY: { secret_ref: "env:NEXT_KEY" } } }]
`;

let data: DataFleet;
const onNode = (script: string) => sh(data.nodes[0], script);

async function countDockerCalls(): Promise<number> {
  await onNode(": >/run/calls");
  await data.run(0, "ps");
  return Number(await onNode("wc -l </run/calls"));
}

beforeAll(async () => {
  data = await DataFleet.start("running", 1);
  await data.registry.pushApp("1");
  await onNode(`ip address add ${ADDRESS}/32 dev lo`);
  data.commit(
    { "host-roles/shop.yaml": ROLE, "host-roles/shop/files/shop/compose.yaml": COMPOSE },
    { n1: ["backup", "shop"] },
  );
  await data.run(0, "reconcile");
  await onNode("docker exec shop-app-1 sh -c 'echo 1 >/data/orders'");
  await data.run(0, "backup", "n1");

  data.repository.isVerbose = false;
  await onNode(`printf '#!/bin/sh\\necho >>/run/calls\\nexec /usr/bin/docker "$@"\\n' >/usr/local/bin/docker
chmod +x /usr/local/bin/docker`);
});
afterAll(() => data?.stop());

it("ps and the board show the tags and the backup, and ps records nothing", async () => {
  const refs = data.repository.git("for-each-ref");
  const text = await data.run(0, "ps");
  expect(text).toMatch(/^n1 up \d+ \w+ · disk \d+% of .* · memory \d+% /);
  expect(text).toMatch(/shop\/app 1 healthy, \d+ \w+ backed up /);
  expect(text).toMatch(/shop\/setup 1 exited with status 0, \d+ \w+ ago a job/);
  expect(text).toContain("rollcall-backup.timer active");

  const [{ disks }] = JSON.parse(await data.run(0, "ps", "--json")).nodes;
  expect(disks.find(({ path }) => path === "/").bytes).toBe(Number(await onNode("df -B1 --output=size / | tail -n 1")));
  expect(data.repository.git("for-each-ref")).toBe(refs);
  expect(await data.run(0, "board")).toMatch(/role:shop n1 applied app 1, worker 1( just now| \d+ min ago){2}/);
});

it("containers that no role declares are marked, and cost no further call of Docker", async () => {
  expect(await countDockerCalls()).toBe(2);
  await onNode(
    `for name in stray1 stray2; do docker run -d --network none --name $name ${REGISTRY}/app:1 sh -c "${IDLE}"; done`,
  );
  expect(await countDockerCalls()).toBe(2);
  expect(await data.run(0, "ps")).toMatch(/stray2 1 running, \d+ \w+ in no role/);
});

it("a crash loop is named without the container's log", async () => {
  await onNode(`docker exec shop-worker-1 touch /tmp/broken; docker restart shop-worker-1
until [ "$(docker inspect -f {{.RestartCount}} shop-worker-1)" -ge 7 ]; do sleep 1; done`);
  const text = await data.run(1, "ps");
  expect(text).toMatch(/✗ shop\/worker 1 keeps (crashing with status 3|restarting).* next: rollcall logs role:shop n1/);
  expect(text).not.toContain("a-customers-name");
  expect(await data.run(1, "audit")).toMatch(/crashing on n1: shop\/worker keeps .* next: rollcall logs role:shop n1/);
});

it("Docker's reason for not starting a container reaches ps and the audit", async () => {
  await onNode(`docker rm -f shop-worker-1; docker kill shop-app-1; ip address del ${ADDRESS}/32 dev lo
! docker start shop-app-1`);
  const cause = `cannot assign requested address (${ADDRESS}:80)`;
  const text = await data.run(1, "ps");
  expect(text).toContain(cause);
  expect(text).toContain("✗ shop/worker has no container");

  const audit = await data.run(1, "audit");
  expect(audit).toMatch(/on n1: shop\/app could not start: cannot assign .*; shop\/worker/);
  expect(await data.run(1, "board")).toContain("app 1 (not running)");
});

it("ps leaves a stopped Docker stopped, and names a stopped unit", async () => {
  await onNode("systemctl stop docker.service rollcall-backup.timer");
  const text = await data.run(1, "ps");
  expect(text).toContain("shop/app Docker is stopped");
  expect(text).toContain("rollcall-backup.timer is stopped");
  expect(await onNode("systemctl show -P ActiveState docker.service")).toBe("inactive");
});

it("a node that does not answer is shown with its last reading", async () => {
  await onNode("systemctl stop ssh.socket ssh.service");
  expect(await data.run(4, "ps")).toMatch(/^n1 no answer; last read /);
  expect(data.printed).not.toContain(PASSWORD);
});
