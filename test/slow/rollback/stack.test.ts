import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { type ComposeFleet, startComposeFleet } from "../compose/support/compose-fleet.ts";
import { listContainers, sh } from "../compose/support/docker-node.ts";
import { logIn, REGISTRY, serveRegistry } from "../compose/support/registry.ts";
import { BalancedFleet, ROLLBACK } from "./balanced-fleet.ts";

let fleet: ComposeFleet;
let web: BalancedFleet;

const STACK = { type: "compose", name: "shop", source: "shop", env: { TOKEN: { secret_ref: "age:token" } } };
const SERVER = { ports: ["80:8000"], environment: { GREETING: "$TOKEN" } };
const HOLDS_DATA = { holds_data: ["db"] };

const service = (tag: string, more: object) => ({ image: `${REGISTRY}/app:${tag}`, restart: "always", ...more });
const page = (version: string, token: string) => `version=${version} greeting=${token} file=`;
const stopRegistry = () => sh(fleet.registryNode, "systemctl stop docker-registry");

/** The worker's definition is the same in every version. */
const movingTag = (note: string) => ({
  app: service("stable", { ...SERVER, pull_policy: "always", labels: { note } }),
  worker: service("stable", { command: ["app", "worker"], pull_policy: "always" }),
});

function merge(services: object, stack: object = {}): void {
  web.merge([{ ...STACK, ...stack }], { "host-roles/web/files/shop/compose.yaml": JSON.stringify({ services }) });
}

function release(services: object, stack: object = {}, code = 0): Promise<string> {
  merge(services, stack);
  return web.run(code, "reconcile");
}

/** Releases a version that has nothing in common with the rolled-back one, so that only a person can end the hold. */
async function releaseAfterHold(services: object, stack: object = {}): Promise<void> {
  merge(services, stack);
  await web.run(0, "rollout", "start", "role:web");
  await web.run(0, "reconcile");
}

async function rotate(token: string): Promise<void> {
  web.repository.pipe(token, "secret", "set", "token");
  web.repository.commit();
  await web.run(0, "reconcile");
}

async function expectImages(expected: Record<string, string>): Promise<void> {
  for (const node of web.servers) {
    const containers = await listContainers(node, "shop");
    expect(Object.fromEntries(containers.map(({ service, imageId }) => [service, imageId]))).toEqual(expected);
  }
}

beforeAll(async () => {
  fleet = await startComposeFleet("rollback-stack", 2);
  web = new BalancedFleet(fleet, fleet.registryNode);
  await Promise.all([web.startBalancer(), ...fleet.nodes.map(logIn)]);
  await web.run(0, "secret", "keygen", "--output", `${fleet.keyFile}.age`);
  web.repository.pipe("zq-first", "secret", "set", "token");
});
beforeEach(() => serveRegistry(fleet.registryNode));
afterAll(async () => {
  web?.repository.remove();
  await fleet?.stop();
});

// This comes first, because 0.4.0 cannot read a fleet that has been rolled back.
it("a moving tag returns to the image that 0.4.0 deployed, after a failed correction, and fails while that is pruned", async () => {
  const good = await fleet.registry.pushApp("stable", { version: "good" });
  merge(movingTag("good"));
  await web.reconcileWithRelease("0.4.0", 0);
  await fleet.registry.pushApp("stable", { version: "bad" });
  await release(movingTag("bad"));
  await fleet.registry.pushApp("stable", { mode: "crash" });
  await release(movingTag("correction"), {}, 1);
  await sh(web.servers[1], "docker image prune -af");

  expect((await web.repository.rollcall(...ROLLBACK)).code).toBe(2);
  expect(await web.run(1, ...ROLLBACK, "--to", "v1")).toMatch(
    /n2: failed.*the previous image of app is no longer on the node/,
  );
  expect(await web.pages()).toEqual([page("good", "zq-first"), page("bad", "zq-first")]);
  await sh(web.servers[1], `docker pull ${REGISTRY}/app@${good.digest}`);
  await stopRegistry();
  await web.run(0, ...ROLLBACK);
  await expectImages({ app: good.id, worker: good.id });
});

it("a stack goes back without its registry, keeps a rotated secret, runs no job and loses an added service", async () => {
  const [good] = [await fleet.registry.pushApp("1"), await fleet.registry.pushApp("2")];
  await web.onServers("mkdir /srv/jobs");
  const job = { restart: "no", command: ["sh", "-c", "echo $$VERSION >>/jobs/runs"], volumes: ["/srv/jobs:/jobs"] };
  const moving = { command: ["app", "worker"], pull_policy: "always", env_file: ".env" };
  const version = (tag: string) => ({
    app: service(tag, { ...SERVER, depends_on: { migrate: { condition: "service_completed_successfully" } } }),
    migrate: service(tag, job),
    mailer: service("edge", { ...moving, labels: { tag } }),
    queue: service("edge", moving),
  });
  const jobs = { jobs: ["migrate"], rollback_after_jobs: true, holds_data: [] };
  const edge = await fleet.registry.pushApp("edge", { version: "before" });
  const images = { app: good.id, migrate: good.id, mailer: edge.id, queue: edge.id };
  await releaseAfterHold(version("1"), jobs);
  await fleet.registry.pushApp("edge", { version: "after" });
  await release({ ...version("2"), worker: service("2", { command: ["app", "worker"] }) }, jobs);
  await rotate("zq-second");
  await stopRegistry();

  await web.run(2, ...ROLLBACK);
  expect(await web.run(0, ...ROLLBACK, "--to", "v4", "--dry-run")).toMatch(
    /shop\/app from \S+:1 with an interruption\n.*remove compose:shop\/worker/s,
  );
  const answers = await web.answersDuring(() => web.run(0, ...ROLLBACK, "--to", "v4"));
  expect(answers).toEqual([page("2", "zq-second"), page("1", "zq-second")]);
  await expectImages(images);

  await sh(web.servers[0], "docker rm -f shop-app-1");
  await web.repository.rollcall("apply", "n1");
  await expectImages(images);
  expect(await web.pages()).toEqual(Array(2).fill(page("1", "zq-second")));
  expect(await web.onServers("cat /srv/jobs/runs")).toEqual(["1\n2", "1\n2"]);
});

it("a database keeps running while its application goes back, and gets its earlier image only when asked", async () => {
  const [earlier, later] = [await fleet.registry.pushPostgres("17.1"), await fleet.registry.pushPostgres("17.2")];
  await Promise.all(["3", "4", "5"].map((tag) => fleet.registry.pushApp(tag)));
  const version = (app: string, postgres: string) => ({
    app: service(app, SERVER),
    db: {
      image: `${REGISTRY}/postgres:${postgres}`,
      restart: "always",
      environment: { POSTGRES_PASSWORD: "$TOKEN" },
      healthcheck: { test: "pg_isready -h 127.0.0.1", interval: "1s", start_period: "60s" },
      volumes: ["/srv/invoices:/var/lib/postgresql/data"],
    },
  });
  const query = (sql: string) => web.onServers(`docker exec shop-db-1 psql -U postgres -Atqc '${sql}'`);
  const databases = () => web.onServers("docker inspect -f '{{.Image}} {{.State.StartedAt}}' shop-db-1");
  web.repository.pipe("zq-second", "secret", "set", "token");
  await releaseAfterHold(version("3", "17.1"), HOLDS_DATA);
  await release(version("4", "17.1"), HOLDS_DATA);
  await query("create table invoices as select 7 as id");
  const running = await databases();
  await web.run(0, ...ROLLBACK);
  expect([await web.pages(), await databases()]).toEqual([Array(2).fill(page("3", "zq-second")), running]);

  await releaseAfterHold(version("5", "17.2"), HOLDS_DATA);
  const upgraded = await databases();
  expect(upgraded[0]).toContain(later.id);
  const refused = await web.repository.rollcall(...ROLLBACK);
  expect([refused.code, refused.stdout + refused.stderr]).toEqual([2, expect.stringContaining("--allow-irreversible")]);
  await web.run(0, "reconcile");
  expect([await web.pages(), await databases()]).toEqual([Array(2).fill(page("5", "zq-second")), upgraded]);

  await stopRegistry();
  await web.run(0, ...ROLLBACK, "--allow-irreversible");
  expect(await databases()).toEqual(Array(2).fill(expect.stringContaining(earlier.id)));
  expect(await query("select id from invoices")).toEqual(["7", "7"]);
});

describe("the hold of a stack", () => {
  const version = (app: string, worker: string) => ({
    app: service(app, SERVER),
    worker: service(worker, { command: ["app", "worker"] }),
  });
  const expectPages = async (tag: string) => expect(await web.pages()).toEqual(Array(2).fill(page(tag, "zq-second")));

  it("outlasts another service's tag, and ends with the next tag of its own", async () => {
    await Promise.all(["11", "12", "13", "14", "15", "16"].map((tag) => fleet.registry.pushApp(tag)));
    await releaseAfterHold(version("11", "11"));
    await release(version("12", "11"));
    await web.run(0, ...ROLLBACK);
    expect(await release(version("12", "13"), {}, 1)).toContain("Held by the rollback of");
    await expectPages("11");
    await release(version("13", "11"));
    await expectPages("13");
  });

  it("covers every release that --to has undone, whose older image is pulled before anything stops", async () => {
    const target = web.repository.git("rev-parse", "HEAD").trim();
    for (const tag of ["14", "15"]) await release(version(tag, "11"));
    await web.onServers(`docker image rm -f ${REGISTRY}/app:13`);
    const answers = await web.answersDuring(() => web.run(0, ...ROLLBACK, "--to", target));
    expect(answers).toEqual([page("15", "zq-second"), page("13", "zq-second")]);
    await release(version("14", "11"), {}, 1);
    await expectPages("13");
    await release(version("16", "11"));
    await expectPages("16");
  });
});
