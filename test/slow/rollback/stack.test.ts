import { afterAll, beforeAll, beforeEach, expect, it } from "vitest";
import { type ComposeFleet, startComposeFleet } from "../compose/support/compose-fleet.ts";
import { listContainers, sh } from "../compose/support/docker-node.ts";
import { logIn, REGISTRY, serveRegistry } from "../compose/support/registry.ts";
import { BalancedFleet, ROLLBACK } from "./balanced-fleet.ts";

let fleet: ComposeFleet;
let web: BalancedFleet;

const STACK = { type: "compose", name: "shop", source: "shop", env: { TOKEN: { secret_ref: "age:token" } } };
const SERVER = { ports: ["80:8000"], environment: { GREETING: "$TOKEN" } };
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

  expect(await web.run(1, ...ROLLBACK)).toMatch(/n2: failed.*the previous image of app is no longer on the node/);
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
  await release(version("1"), jobs);
  await fleet.registry.pushApp("edge", { version: "after" });
  await release({ ...version("2"), worker: service("2", { command: ["app", "worker"] }) }, jobs);
  await rotate("zq-second");
  await stopRegistry();

  expect(await web.run(0, ...ROLLBACK, "--dry-run")).toMatch(/shop\/app from \S+:1\n.*remove compose:shop\/worker/s);
  const answers = await web.answersDuring(() => web.run(0, ...ROLLBACK));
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
  await release(version("3", "17.1"));
  await release(version("4", "17.1"));
  await query("create table invoices as select 7 as id");
  const running = await databases();
  await web.run(0, ...ROLLBACK);
  expect([await web.pages(), await databases()]).toEqual([Array(2).fill(page("3", "zq-second")), running]);

  await release(version("5", "17.2"));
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
