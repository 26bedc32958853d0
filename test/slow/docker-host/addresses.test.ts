// nginx calls the address that a name had when it last loaded its files. These tests give an application another one.
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { sh } from "../compose/support/docker-node.ts";
import { REGISTRY } from "../compose/support/registry.ts";
import { ask } from "../compose/support/requests.ts";
import { KILL_SCRIPT, TRAP } from "../compose/support/trap.ts";
import { DockerHost, NGINX_WORKERS, RELOAD_NGINX } from "./docker-host.ts";
import { edgeProject, PROXIES, wikiProject } from "./projects.ts";

const { file, text, reload } = PROXIES.nginx;
const OBSERVED = { role: { mode: "observe" } };
const ENFORCED = { role: { mode: undefined } };

let host: DockerHost;
let releases = 1;

function release(stack: object = {}) {
  return { stack: { env: { VERSION: String(++releases), DB_PASSWORD: { secret_ref: "env:DB_PASSWORD" } }, ...stack } };
}

/** Moves a container above a free address, and expects that `act` gives it another one. */
async function moving(container: string, act: () => Promise<unknown>): Promise<void> {
  await sh(
    host.node,
    `docker stop ${container}
for name in gone1 gone2; do docker run -d --name $name --network web ${REGISTRY}/app:1; done
docker start ${container}; docker rm -f gone1 gone2
${RELOAD_NGINX}
until docker ps | grep -q '(healthy).*${container}'; do sleep 0.3; done`,
  );
  const address = () => sh(host.node, `docker inspect -f '{{.NetworkSettings.Networks.web.IPAddress}}' ${container}`);
  const old = await address();
  await act();
  expect(await address()).not.toBe(old);
}

async function expectFollowed(act: () => Promise<unknown>): Promise<void> {
  await moving("shop-shop-1", act);
  expect(await ask(host.origin)).toBe(`version=${releases} site=shop`);
}

beforeAll(async () => {
  host = await DockerHost.start("addresses", "nginx");
  await host.takeOver({
    shop: OBSERVED,
    wiki: OBSERVED,
    edge: { ...OBSERVED, stack: { reload_with: { proxy: reload } } },
  });
});
afterAll(() => host?.stop());

it("a takeover is refused if it replaces a container, and the proxy cannot be reloaded", async () => {
  const before = await host.instances();
  await sh(host.node, `echo typo >>/srv/edge/${file}`);
  host.commit({ wiki: { ...ENFORCED, stack: { env: { VERSION: "2" } } } });
  const said = await host.run(1, "reconcile");
  await sh(host.node, `sed -i '$d' /srv/edge/${file}`);
  expect(said).toContain("edge/proxy cannot be reloaded");
  expect(await host.instances()).toBe(before);
});

it("a proxy that is not taken over yet follows a takeover that replaces a container", async () => {
  host.commit({ wiki: { stack: { env: { VERSION: "3" } } } });
  await moving("wiki-wiki-1", () => host.run(0, "reconcile"));
  expect(await ask(host.origin, "/wiki")).toBe("version=3 site=wiki");
});

it("a takeover that replaces a container under start_first loses no request", () =>
  expectFollowed(async () => {
    host.commit({ shop: { ...ENFORCED, ...release({ start_first: ["shop"] }) } });
    await host.losingNothing(() => host.run(0, "reconcile"));
  }));

it("a takeover that keeps its containers neither starts one nor reloads a proxy", async () => {
  await sh(host.node, "rm /var/lib/rollcall/stack-shop");
  const state = async () => [await host.instances(), await sh(host.node, NGINX_WORKERS)];
  const [before, since] = [await state(), await sh(host.node, "date +%s.%N")];
  await host.run(0, "apply", host.node.name);
  expect(await sh(host.node, "cat /var/lib/rollcall/stack-shop")).toContain("service shop ");
  expect(await state()).toEqual(before);
  expect(await sh(host.node, `docker events --since ${since} --until 0s --filter event=create`)).toBe("");
});

it("a proxy that is not taken over yet loses no request in a switch", () =>
  expectFollowed(() => {
    host.commit({ shop: release() });
    return host.losingNothing(() => host.run(0, "reconcile"));
  }));

it.each([
  ["before", { shop: ["edge"], edge: [] }],
  ["after", { shop: [], edge: ["shop"] }],
])("a proxy that gets new files %s a release of the same commit loses no request", async (order, requires) => {
  host.commit({
    shop: { role: { requires: requires.shop } },
    edge: { role: { mode: undefined, requires: requires.edge } },
  });
  await host.run(0, "reconcile");
  await expectFollowed(async () => {
    host.commit({ shop: release(), edge: { files: { [file]: text(order) } } });
    expect(await host.run(0, "plan", "--base", "HEAD~1")).toContain("shop recreated without interruption");
    await host.losingNothing(() => host.run(0, "reconcile"));
  });
  expect(await host.edition()).toBe(order);
});

describe("if the node's script is killed", () => {
  async function killAt(step: string, { words = ["reconcile"], check = async () => {} } = {}): Promise<void> {
    await sh(host.node, `rm -f /run/go /run/trapped; echo '${step}' >/run/trap`);
    const running = host.repository.rollcall(...words);
    await Promise.race([
      sh(host.node, "until [ -s /run/trapped ]; do sleep 0.1; done"),
      running.then(({ stdout, stderr }) => Promise.reject(new Error(`the run ended early: ${stdout}${stderr}`))),
    ]);
    await check();
    await sh(host.node, `${KILL_SCRIPT}; touch /run/go`);
    await running;
  }

  beforeAll(() => sh(host.node, TRAP));

  it.each([
    // A dry run comes first, which has --dry-run before `up`.
    ["before the replacement", "compose *[!n] up --no-start * shop"],
    ["after the start", "+compose * up -d * shop"],
  ])("%s in a takeover under start_first, no request is lost", async (_when, step) => {
    const switches = () => sh(host.node, "find /var/lib/rollcall -name '*.switch-*'");
    await sh(host.node, "rm /var/lib/rollcall/stack-shop");
    host.commit({ shop: release() });
    await host.losingNothing(async () => {
      await killAt(step, { check: async () => expect(await switches()).not.toBe("") });
      await vi.waitFor(async () => expect(await switches()).toBe(""), { timeout: 90_000, interval: 500 });
      await host.run(0, "reconcile");
    });
    expect(await ask(host.origin)).toBe(`version=${releases} site=shop`);
  });

  it.each([
    ["a release", ":", "4"],
    ["a takeover", "rm /var/lib/rollcall/stack-wiki", "5"],
  ])("between the start and the reload of %s, the next run reloads the proxy", async (_what, prepare, VERSION) => {
    await sh(host.node, prepare);
    host.commit({ wiki: { stack: { env: { VERSION } } } });
    await moving("wiki-wiki-1", () => killAt("+compose * up -d *"));
    const before = await host.instances();
    await host.run(0, "reconcile");
    await host.awaitSites();
    expect(await ask(host.origin, "/wiki")).toBe(`version=${VERSION} site=wiki`);
    expect(await host.instances()).toBe(before);
    await host.run(0, "check");
  });

  it("between the start and the reload of a restart, check says so, and the same command finishes it", async () => {
    const words = ["restart", "role:wiki", "--reason", "a leak"];
    await moving("wiki-wiki-1", () => killAt("+compose * up -d *", { words }));
    expect(await host.run(1, "check")).toContain("proxy-not-reloaded");
    await host.run(0, ...words);
    await host.awaitSites();
    await host.run(0, "check");
  });
});

describe("within the proxy's stack", () => {
  function commit(VERSION: string, edition: string, { more = "", start_first = [] } = {}): void {
    const { wiki } = JSON.parse(wikiProject()["compose.yaml"]).services;
    const compose = JSON.parse(edgeProject("nginx", { depends_on: ["blog"] })["compose.yaml"]);
    compose.services.blog = { ...wiki, labels: {} };
    const site = text(edition, `location /blog/ { proxy_pass http://blog:8000; } ${more}`);
    const files = { "compose.yaml": JSON.stringify(compose), [file]: site };
    const stack = { env: { VERSION }, start_first };
    host.commit({ edge: { ...ENFORCED, files, stack } });
  }

  it.each([
    ["a bad release", "bad", {}],
    ["a wrong file", "2", { more: "typo;" }],
    ["a wrong file and a switch", "2", { more: "typo;", start_first: ["blog"] }],
  ])("it follows the rollback of %s", async (_what, VERSION, settings) => {
    commit("1", "blog", { ...settings, more: "" });
    await host.run(0, "reconcile");
    await moving("edge-blog-1", async () => {
      commit(VERSION, "failing", settings);
      expect(await host.run(1, "reconcile")).toContain("[rolled-back]");
    });
    expect([await host.edition(), await ask(host.origin, "/blog")]).toEqual(["blog", "version=1 site=wiki"]);
  });

  it("it keeps running while a takeover replaces what it depends on", async () => {
    commit("1", "blog");
    await host.run(0, "reconcile");
    await sh(host.node, "rm /var/lib/rollcall/stack-edge");
    const proxy = () => sh(host.node, "docker inspect -f '{{.Id}} {{.State.StartedAt}}' edge-proxy-1");
    const before = await proxy();
    commit("3", "blog");
    await moving("edge-blog-1", () => host.run(0, "reconcile"));
    expect([await proxy(), await ask(host.origin, "/blog")]).toEqual([before, "version=3 site=wiki"]);
  });
});
