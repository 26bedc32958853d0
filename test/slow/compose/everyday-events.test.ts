import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { restartStackCommand } from "../../../src/shell/compose/release/restart-stack.ts";
import type { FleetNode } from "../../fleet/fleet-node.ts";
import { isDeep } from "../../tiers.ts";
import { type ComposeFleet, startComposeFleet } from "./support/compose-fleet.ts";
import { listContainers, sh } from "./support/docker-node.ts";
import { LOGIN, REGISTRY } from "./support/registry.ts";
import { DB_PASSWORD, pageOf, Shop, touchedBy } from "./support/shop.ts";

// One stack on one node lives through these events in order.
let fleet: ComposeFleet;
let node: FleetNode;
let shop: Shop;

beforeAll(async () => {
  fleet = await startComposeFleet("compose-events", 1);
  [node] = fleet.nodes;
  shop = new Shop(fleet);
  await fleet.registry.pushPostgres("17");
  for (const tag of ["1.0", "1.1"]) await fleet.registry.pushApp(tag);
  for (const mode of ["crash", "sick"] as const) await fleet.registry.pushApp(mode, { mode });
  await fleet.registry.pushApp("late", { mode: "late", crashAfterSeconds: 8 });
});
afterAll(async () => {
  shop?.repository.remove();
  await fleet?.stop();
});

const inStack = (command: string) => sh(node, `cd /srv/shop; ${command} 2>&1`);
const imageOf = async (name: string) =>
  (await listContainers(node, "shop")).find(({ service }) => service === name)?.imageId;

describe("a change", () => {
  it("installs the stack, and neither a second run nor Compose by hand changes a container", async () => {
    // A check in every second would take a tenth of a core for the whole file. Older engines lack start_interval.
    await shop.change(0, { intervals: "interval: 30s, start_interval: 1s" });
    await inStack(`docker compose exec -T db psql -U postgres -c 'insert into orders default values'`);
    expect(await pageOf(node)).toBe("version=1.0 greeting=hello file=one rows=1");
    const again = async () => [await shop.run(0, "apply", "n1"), await inStack("docker compose up -d")];
    expect(await touchedBy(node, again)).toEqual([]);
    await shop.run(0, "audit");
  });

  it("of the tag is planned with the image, and leaves the database alone", async () => {
    shop.commit({ tag: "1.1" });
    expect(await shop.run(0, "plan")).toContain("shop: app, worker 1.0 → 1.1 on 1 node · db untouched");
    expect(await touchedBy(node, () => shop.run(0, "reconcile"))).toEqual(["app", "worker"]);
    expect(await pageOf(node)).toMatch(/^version=1\.1 /);
  });

  it.each([
    ["one variable", { greeting: "hi" }, "greeting=hi"],
    ["one mounted file", { message: "two" }, "file=two"],
  ])("of %s recreates only the service that uses it", async (_what, settings, expected) => {
    expect(await touchedBy(node, () => shop.change(0, settings))).toEqual(["app"]);
    expect(await pageOf(node)).toContain(expected);
  });

  it("renames a service that keeps its container's name, and gives that name back in a rollback", async () => {
    const renamed = (command: string) => ({
      services: `  queue: { <<: *app, command: [${command}], container_name: worker, network_mode: "service:app" }\n`,
    });
    const owner = () => sh(node, `docker inspect -f '{{.State.Status}} {{.Config.Labels}}' worker`);
    expect(await shop.change(1, renamed("missing-program"))).toMatch(/rolled.back.*missing-program/);
    expect(await owner()).toMatch(/^running .*service:worker/);
    await shop.change(0, renamed("app, worker"));
    expect(await owner()).toMatch(/^running .*service:queue/);
  });

  it("by the hook of a certificate restarts one service, and those that share its network", async () => {
    expect(await touchedBy(node, () => sh(node, restartStackCommand("shop/app")))).toEqual(["app", "queue"]);
    expect(await sh(node, "docker exec worker wget -qO- 127.0.0.1:8000")).toContain("rows=1");
  });

  if (isDeep)
    it("that swaps the names of two containers is rolled back, also if one shares a network", async () => {
      const named = (first: string, second: string, command: string) => ({
        services: `  queue: { <<: *app, command: [${command}], container_name: ${first}, network_mode: "service:app" }
  mailer: { <<: *app, command: [app, worker], container_name: ${second} }\n`,
      });
      await shop.change(0, named("worker", "mailer", "app, worker"));
      expect(await shop.change(1, named("mailer", "worker", "missing-program"))).toMatch(/rolled.back/);
      const owners = `docker inspect -f '{{.State.Status}} {{index .Config.Labels "com.docker.compose.service"}}'`;
      expect((await sh(node, `${owners} worker mailer`)).trim()).toBe("running queue\nrunning mailer");
    });

  it("to a worker that ends on purpose is applied, and passes the audit after its exit", async () => {
    await shop.change(0, { services: `  queue: { <<: *app, command: [sleep, "2.2"] }\n` });
    await sh(node, "until [ $(docker inspect -f '{{.RestartCount}}' shop-queue-1) != 0 ]; do sleep 0.2; done");
    expect(await shop.run(0, "audit")).not.toContain("crash");
  });

  it("removes the container of a service that is gone", async () => {
    expect(await touchedBy(node, () => shop.change(0, { services: "" }))).toEqual(["queue"]);
  });

  it.each([
    ["crashes at its start", "crash", /app keeps crashing; its log ends with: .*fatal: cannot load module payments/],
    ["fails the health check", "sick", /unhealthy/],
  ])("to an image that %s is rolled back", async (_what, tag, cause) => {
    const touched = await touchedBy(node, async () => expect(await shop.change(1, { tag })).toMatch(cause));
    expect(touched).toEqual(["app"]);
    expect(await pageOf(node)).toBe("version=1.1 greeting=hi file=two rows=1");
    expect(await inStack("cat .env")).toContain("TAG=1.1");
  });

  it("to an image that crashes after the wait is found by the next audit", async () => {
    await shop.change(0, { tag: "late" });
    const restarts = async () => (await listContainers(node, "shop"))[0].restarts;
    await expect.poll(restarts, { timeout: 60_000, interval: 500 }).toBeGreaterThan(0);
    expect(await shop.run(1, "audit")).toContain("app keeps crashing");
  });

  it("returns to the old image id after the tag has moved, also if the run was killed", async () => {
    const good = await fleet.registry.pushApp("stable", { version: "2.0" });
    await shop.change(0, { tag: "stable", app: "pull_policy: always" });
    const bad = await fleet.registry.pushApp("stable", { mode: "sick" });
    shop.commit({ greeting: "moved" });
    const run = shop.repository.start(join(shop.repository.directory, ".git/pid"), "reconcile");
    await expect.poll(() => imageOf("app").catch(() => ""), { timeout: 60_000, interval: 200 }).toBe(bad.id);
    run.process.kill("SIGKILL");
    await run.ended;
    expect(await shop.run(1, "reconcile", "--take-over-lock", "--reason", "the run was killed")).toMatch(/rolled.back/);
    expect(await imageOf("app")).toBe(good.id);
    expect(await pageOf(node)).toMatch(/^version=2\.0 greeting=hi /);
  });

  it("removes the images that it pulled and no longer needs, and no other", async () => {
    await sh(node, `docker tag ${REGISTRY}/postgres:17 own:1`);
    await shop.change(0, { tag: "1.1", app: "" });
    const images = await sh(node, "docker images --format '{{.Repository}}:{{.Tag}}' | sort");
    expect(images.replaceAll(`${REGISTRY}/`, "").split("\n")).toEqual([
      "own:1",
      "app:1.1",
      // Images are pruned before a change, when this was still the one to roll back to.
      "app:late",
      "app:stable",
      "postgres:17",
    ]);
  });
});

describe("a change by hand", () => {
  const replace = "GREETING=other docker compose up -d --no-deps app";
  const extra = `docker run -d --label com.docker.compose.project=shop ${REGISTRY}/app:1.1 app worker`;

  it.each([
    ["a stopped container", "docker compose stop app", "has a stopped container"],
    ["a removed container", "docker compose rm -sf app", "has lost a container"],
    ["a replaced container", replace, "that someone replaced"],
    ["an extra container of the project", extra, "that someone added"],
  ])("such as %s is drift, which apply repairs", async (_what, command, reason) => {
    await inStack(command);
    expect(await shop.run(1, "audit")).toContain(reason);
    expect(await touchedBy(node, () => shop.run(0, "apply", "n1"))).not.toContain("db");
    expect(await pageOf(node)).toMatch(/^version=1\.1 /);
    expect((await listContainers(node, "shop")).map(({ service }) => service)).toEqual(["app", "db"]);
  });

  it("outside the project is left alone", async () => {
    await sh(node, `docker run -d --name foreign --restart always ${REGISTRY}/app:1.1 app worker`);
    await shop.run(0, "audit");
  });
});

describe("the stack", () => {
  it("runs a job only when it changes, so that a job can give the database its new password", async () => {
    const services = `  password:
    image: ${REGISTRY}/postgres:17
    environment: [DB_PASSWORD]
    depends_on: { db: { condition: service_healthy } }
    volumes: [socket:/var/run/postgresql]
    command:
      - sh
      - -c
      - echo "alter user postgres password :'new'" | psql -U postgres -v ON_ERROR_STOP=1 -c '\\getenv new DB_PASSWORD' -f -
`;
    expect(await touchedBy(node, () => shop.change(0, { services, stack: "jobs: [password]" }))).toEqual(["password"]);
    expect(await touchedBy(node, () => shop.change(0, { greeting: "again" }))).toEqual(["app"]);
    shop.secrets.DB_PASSWORD = "the second password";
    expect(await touchedBy(node, () => shop.run(0, "apply", "n1"))).toEqual(["app", "db", "password"]);
    expect(await pageOf(node)).toMatch(/rows=1$/);
  });

  it("is restarted by restart, and comes back after a reboot", async () => {
    expect(await touchedBy(node, () => shop.run(0, "restart", "role:shop"))).toEqual(["app", "db"]);
    expect(await touchedBy(node, () => shop.run(0, "restart", "role:shop", "--service", "db"))).toEqual(["db"]);
    await shop.run(0, "reboot", "n1");
    await shop.run(0, "audit");
    expect(await pageOf(node)).toMatch(/rows=1$/);
  });

  it("shows no secret in a label, in observed state or in any output", async () => {
    const labels = await sh(node, "docker ps -aq | xargs docker inspect -f '{{json .Config.Labels}}'");
    const hash = /config-hash":"(\w+)/.exec(labels)?.[1] ?? "";
    const stored = shop.repository.git("log", "-p", "observed", "observed-live");
    for (const secret of [
      DB_PASSWORD,
      "first pa",
      shop.secrets.DB_PASSWORD,
      LOGIN.password,
      btoa(`${LOGIN.user}:${LOGIN.password}`),
    ])
      expect(labels + stored + shop.output).not.toContain(secret);
    expect(stored + shop.output).not.toContain(hash);
    expect(
      await sh(
        node,
        `grep -rlF -e ${LOGIN.password} -e ${btoa(`${LOGIN.user}:${LOGIN.password}`)} /var/lib/rollcall /root /srv || :`,
      ),
    ).toBe("");
  });

  it("is removed with its files, but its volume and a foreign container stay", async () => {
    await shop.change(0, { isDeclared: false });
    expect(
      await sh(
        node,
        "docker ps -a --format '{{.Names}}'; docker volume ls -qf name=shop; ls /srv | grep shop || :; docker network ls -qf name=shop",
      ),
    ).toBe("foreign\nshop_data\nshop_socket");
  });
});
