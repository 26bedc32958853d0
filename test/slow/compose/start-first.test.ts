import { afterAll, beforeAll, expect, it } from "vitest";
import { isDeep } from "../../tiers.ts";
import { sh, useCompose } from "./support/docker-node.ts";
import { REGISTRY } from "./support/registry.ts";
import { ask, underLoad } from "./support/requests.ts";
import { touchedBy } from "./support/shop.ts";
import { Site, webService } from "./support/site.ts";

let site: Site;

beforeAll(async () => {
  site = await Site.start("start-first");
  site.commit({
    services: { worker: webService(0, { ports: [], command: ["app", "worker"], healthcheck: undefined }) },
  });
  await site.run(0, "reconcile");
});
afterAll(() => site?.stop());

/** Expects that no request fails and nothing is left, and returns the versions that have answered. */
async function losingNothing(act: () => Promise<unknown>, paths?: string[]): Promise<string[]> {
  const { failures, bodies, count } = await underLoad(site.node.address, act, paths);
  expect(failures).toEqual([]);
  expect(count).toBeGreaterThan(3);
  await site.expectClean();
  return [...new Set(bodies.map((body) => /^version=(\S+)/.exec(body)?.[1]))];
}

const version = async () => /^version=(\S+)/.exec(await ask(site.node.address))?.[1];

it("a good release loses no request, as its plan says", async () => {
  const tag = await site.commitRelease();
  expect(await site.run(0, "plan", "--base", "HEAD~1")).toContain(`app 1 → ${tag} without interruption`);
  expect(await losingNothing(() => site.run(0, "reconcile"))).toEqual(["1", tag]);
});

it("a rollback loses no request, as its dry run says", async () => {
  expect(await site.run(0, "rollback", "role:shop", "--dry-run")).toContain("app:1 without interruption");
  await losingNothing(() => site.run(0, "rollback", "role:shop", "--reason", "wrong prices"));
  expect(await version()).toBe("1");
});

it("a release that never becomes healthy gets no request, and touches no container", async () => {
  const before = await version();
  await site.commitRelease({}, { mode: "sick" });
  const failed = async () => expect(await site.run(1, "reconcile")).toMatch(/app is unhealthy.*starting version/);
  expect(await touchedBy(site.node, () => losingNothing(failed))).toEqual([]);
  expect(await version()).toBe(before);
});

it("a release that listens only on its container's loopback address gets no request", async () => {
  await site.commitRelease({ app: { command: "httpd -f -p 127.0.0.1:8000 -h /www", init: true } });
  const failed = async () => expect(await site.run(1, "reconcile")).toContain("let it listen there on 0.0.0.0");
  expect(await touchedBy(site.node, () => losingNothing(failed))).toEqual([]);
});

it("a release that fails the role's health check is rolled back without a lost request", async () => {
  const before = await version();
  const tag = await site.commitRelease({
    app: {},
    role: { health: [`curl -s 127.0.0.1:3001 | grep -q 'version=${before} '`] },
  });
  expect(await losingNothing(() => site.run(1, "reconcile"))).toEqual([before, tag]);
  expect(await version()).toBe(before);
});

// After a rotation, the second of two failed releases withholds its output, so this comes after them.
it("a restart and the rotation of a secret lose no request", async () => {
  site.commit({ tag: "1", role: {} });
  await site.run(0, "reconcile");
  const restart = () => losingNothing(() => site.run(0, "restart", "role:shop", "--reason", "a leak"));
  expect(await touchedBy(site.node, restart)).toEqual(["app", "worker"]);
  site.secrets.GREETING = "second-greeting";
  await losingNothing(() => site.run(0, "reconcile"));
  expect(await ask(site.node.address)).toContain("greeting=second-greeting");
});

it("a release runs its job first, and stops a removed service last", async () => {
  const migrate = { image: `${REGISTRY}/app:1`, command: ["app", "job"], restart: "no" };
  await site.commitRelease({ services: { migrate }, stack: { jobs: ["migrate"] } });
  await sh(
    site.node,
    `systemd-run -qu events -p StandardOutput=file:/run/events docker events -f event=start -f event=die --format '{{.Action}} {{.Actor.Attributes.name}}'`,
  );
  const { failures } = await underLoad(site.node.address, () => site.run(0, "reconcile"));
  expect(failures).toEqual([]);
  expect(await sh(site.node, "systemctl stop events; cat /run/events")).toMatch(
    /^start shop-migrate-1\ndie shop-migrate-1\n.*start shop-app-1\n.*die shop-worker-1$/s,
  );
});

if (isDeep) {
  it("a stack can drop its job", async () => {
    site.commit({ services: {}, stack: {} });
    await losingNothing(() => site.run(0, "reconcile"));
    expect(await sh(site.node, "docker ps -aq -f name=migrate")).toBe("");
  });

  it("a rollback pulls the old image again if it was pruned during the release", async () => {
    const before = await version();
    await site.commitRelease({ role: { health: [`curl -s 127.0.0.1:3001 | grep -q 'version=${before} '`] } });
    const prune = `while docker ps -a | grep -q 'app:${before} '; do sleep 0.2; done; docker image prune -af`;
    const [, pruned] = await Promise.all([site.run(1, "reconcile"), sh(site.node, prune)]);
    expect(pruned).toContain(`app:${before}`);
    expect(await version()).toBe(before);
  });

  it("a longer stop_grace_period protects the requests of the release that brings it", async () => {
    await site.commitRelease({ app: { stop_grace_period: "30s" }, role: {} });
    const release = site.run(0, "reconcile");
    await sh(site.node, "until docker ps | grep -q temporary; do sleep 0.2; done");
    expect(await ask(site.node.address, "", { method: "GET", query: "?slower" })).toContain("version=");
    await release;
  });

  it("a release that times out while the old container ignores SIGTERM returns to the old version", async () => {
    const app = { command: "httpd -f -p 8000 -h /www", stop_grace_period: "25s" };
    const before = await site.commitRelease({ app });
    await site.run(0, "reconcile");
    await site.commitRelease({ stack: { timeout: "15s" } });
    const failed = async () => expect(await site.run(1, "reconcile")).toMatch(/rolled back.*give the stack a timeout/);
    await losingNothing(failed);
    expect(await version()).toBe(before);
    await site.commitRelease({ app: {}, stack: {} });
    await site.run(0, "reconcile");
  });

  it("a tag that is always pulled is released after the job, with the stack's own login", async () => {
    await site.fleet.registry.pushApp("latest", { version: "newest" });
    await sh(site.node, "mv /root/.docker /root/.docker.off");
    site.secrets.LOGIN = "test-login";
    const registries = { [REGISTRY]: { user: "ci", password: { secret_ref: "env:LOGIN" } } };
    const migrate = { image: `${REGISTRY}/app:latest`, command: ["app", "job"] };
    site.commit({
      tag: "latest",
      app: { pull_policy: "always", container_name: "shop" },
      services: { migrate },
      stack: { registries, jobs: ["migrate"] },
    });
    const { failures } = await underLoad(site.node.address, () => site.run(0, "reconcile"));
    expect([failures, await version(), await site.leftovers()]).toEqual([[], "newest", ""]);
    const started = await sh(site.node, "docker inspect -f '{{.State.StartedAt}}' shop-migrate-1 shop");
    expect(started.split("\n").sort().join("\n")).toBe(started);
    await sh(site.node, "mv /root/.docker.off /root/.docker");
  });

  it("two services are released beside ufw, which is reloaded meanwhile", async () => {
    await site.commitRelease({ app: {}, services: { api: webService(3002) }, stack: { start_first: ["app", "api"] } });
    await site.run(0, "reconcile");
    await sh(site.node, "ufw allow 22/tcp; ufw allow 443/tcp; ufw --force enable");
    const tag = await site.commitRelease();
    const reload = "until iptables -t nat -S OUTPUT | grep -q REDIRECT; do sleep 0.2; done; ufw reload";
    await losingNothing(() => Promise.all([site.run(0, "reconcile"), sh(site.node, reload)]), ["", "/api"]);
    expect(await ask(site.node.address, "/api")).toContain(`version=${tag} `);
    await sh(site.node, "ufw disable");
  });

  it("a release works beside the library's firewall, and with Compose 5", async () => {
    await site.run(0, "vendor", "add", "--role", "firewall");
    site.repository.writeFleet({}, () => ({
      roles: ["firewall", "shop"],
      vars: { firewall_tcp_ports: [22, 443], firewall_close_unlisted: true },
    }));
    site.commit({ services: {}, stack: {} });
    await site.run(0, "reconcile");
    expect(await sh(site.node, "nft list ruleset")).toContain("policy drop");
    await useCompose(site.node, "5.5.1");
    const tag = await site.commitRelease();
    const reload = "until iptables -t nat -S OUTPUT | grep -q REDIRECT; do sleep 0.2; done; systemctl reload firewall";
    expect(await losingNothing(() => Promise.all([site.run(0, "reconcile"), sh(site.node, reload)]))).toContain(tag);
  });

  it("a redirect that a firewall flushes comes back while the service's own container starts", async () => {
    const tag = await site.commitRelease({ startSeconds: 7 });
    const flush = `until docker ps | grep -q 'app:${tag} .*health: starting.*shop-app-1$'; do sleep 0.2; done
iptables -t nat -F OUTPUT
timeout 5 sh -c 'until iptables -t nat -S OUTPUT | grep -q REDIRECT; do sleep 0.1; done'`;
    const flushed = sh(site.node, flush).then(() => losingNothing(() => release));
    const release = site.run(0, "reconcile");
    expect(await flushed).toEqual([tag]);
    site.commit({ startSeconds: 5 });
  });

  it("a dependency outlasts the container that needs it, in a release and in its rollback", async () => {
    const pool = { image: `${REGISTRY}/app:1`, restart: "unless-stopped" };
    // The application answers only while it can reach its dependency.
    const page = "printf '%s\\n' '#!/bin/sh' 'wget -T 2 -qO /dev/null pool:8000 && exec app' >/www/cgi-bin/index.cgi";
    const command = ["sh", "-c", `rm /www/cgi-bin/index.cgi; ${page}; chmod +x /www/cgi-bin/index.cgi; exec app`];
    const pooled = { app: { depends_on: ["pool"], entrypoint: command }, services: { pool } };
    const direct = { app: {}, services: {}, role: {} };
    const pools = () => sh(site.node, "docker ps -a --format '{{.Names}}' --filter name=pool");
    await site.commitRelease({ ...pooled, role: { health: ["! docker ps | grep -q pool"] } });
    expect(await losingNothing(() => site.run(1, "reconcile"))).toHaveLength(2);
    expect(await pools()).toBe("");
    await site.commitRelease({ ...pooled, role: {} });
    await site.run(0, "reconcile");
    await site.commitRelease(direct, { mode: "sick" });
    expect(await touchedBy(site.node, () => losingNothing(() => site.run(1, "reconcile")))).toEqual([]);
    await site.commitRelease(direct);
    await losingNothing(() => site.run(0, "reconcile"));
    expect(await pools()).toBe("");
  });

  it("a rollback returns a port that a new dependency has taken", async () => {
    const plain = { image: `${REGISTRY}/app:1`, restart: "unless-stopped" };
    const published = { ...plain, ports: ["127.0.0.1:3002:8000"] };
    site.commit({ services: { api: published } });
    await site.run(0, "reconcile");
    await site.commitRelease({
      app: { depends_on: ["api", "pool"] },
      services: { api: plain, pool: published },
      role: { health: ["! docker ps | grep -q pool"] },
    });
    expect(await site.run(1, "reconcile")).toContain("[rolled-back]");
    expect(await sh(site.node, "docker ps -a --format '{{.Names}}' --filter publish=3002")).toBe("shop-api-1");
    await site.commitRelease({ app: {}, services: {}, role: {} });
    await site.run(0, "reconcile");
  });

  it("a changed port is replaced with an interruption, as the plan says", async () => {
    site.commit({ app: { ports: ["127.0.0.1:3001:8000", "127.0.0.1:3003:8000"] } });
    expect(await site.run(0, "plan", "--base", "HEAD~1")).toContain(
      "with an interruption, because its published ports change",
    );
    await site.run(0, "reconcile");
    await site.commitRelease();
    await losingNothing(() => site.run(0, "reconcile"));
  });

  const listening = (...addresses: string[]) => ({
    ports: ["127.0.0.1:3001:8000", "127.0.0.1:3003:9100"],
    command: ["sh", "-c", `${addresses.map((one) => `httpd -p ${one} -h /www`).join("; ")}; exec app worker`],
    healthcheck: { test: "true", interval: "1s" },
  });

  it.each([
    ["moves to the loopback address", ["127.0.0.1:8000", "9100"]],
    ["closes", ["9100"]],
  ])("a release in which the site's port %s gets no request, although another is open", async (_what, addresses) => {
    await site.commitRelease({ app: listening("8000", "9100") });
    await site.run(0, "reconcile");
    await site.commitRelease({ app: listening(...addresses) });
    const failed = async () => expect(await site.run(1, "reconcile")).toContain("its port 8000 cannot be reached");
    expect(await touchedBy(site.node, () => losingNothing(failed))).toEqual([]);
  });

  it("a release may close a port that nobody uses, and a rollback any", async () => {
    await site.commitRelease({ app: listening("8000") });
    await losingNothing(() => site.run(0, "reconcile"));
    await site.commitRelease({ app: listening("8000", "9100") });
    await site.run(0, "reconcile");
    await sh(site.node, "curl -fs 127.0.0.1:3003/cgi-bin/index.cgi");
    await losingNothing(() => site.run(0, "rollback", "role:shop", "--reason", "wrong metrics"));
    await site.commitRelease({ app: { ports: ["127.0.0.1:3001:8000", "127.0.0.1:3003:8000"] } });
    await site.run(0, "rollout", "start", "role:shop", "--reason", "the metrics are gone");
    await site.run(0, "reconcile");
  });

  it.each([
    [
      "an image with a volume",
      { image: `${REGISTRY}/postgres:own` },
      ":",
      ":",
      "anonymous volume /var/lib/postgresql/data",
    ],
    [
      "a node without iptables",
      {},
      "ln -s /bin/false /usr/local/sbin/iptables",
      "rm /usr/local/sbin/iptables",
      "needs iptables",
    ],
    [
      "a kernel without the target of the redirect",
      {},
      `printf '#!/bin/sh\\nexec /usr/sbin/iptables $(echo "$@" | sed s/REDIRECT/MISSING/)' >/usr/local/sbin/iptables; chmod +x /usr/local/sbin/iptables`,
      "rm /usr/local/sbin/iptables",
      "cannot add its iptables rule",
    ],
    [
      "an engine without docker-proxy",
      {},
      `sed -i 's/^{/{"userland-proxy": false, /' /etc/docker/daemon.json; systemctl restart docker; until docker ps | grep -q '(healthy)'; do sleep 1; done`,
      ":",
      "needs docker-proxy on port 3001",
    ],
  ])("%s is refused before any change", async (_what, app, before, after, expected) => {
    await site.fleet.registry.pushPostgres("own");
    await sh(site.node, before);
    const files = await sh(site.node, "cat /srv/shop/.env /srv/shop/compose.yaml");
    const ports = ["127.0.0.1:3001:8000", "127.0.0.1:3003:8000"];
    await site.commitRelease({ app: { ports, ...app }, stack: { holds_data: [] } });
    expect(await touchedBy(site.node, async () => expect(await site.run(1, "reconcile")).toContain(expected))).toEqual(
      [],
    );
    expect(await sh(site.node, `${after}; cat /srv/shop/.env /srv/shop/compose.yaml`)).toBe(files);
  });
}
