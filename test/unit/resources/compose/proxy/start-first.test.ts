// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Compose has the same syntax for its variables
import { expect, it } from "vitest";
import { loadDesired } from "../../../../../src/desired/load-desired.ts";
import { nodeWork } from "../../../../../src/engine/node/node-work.ts";
import { observeNode } from "../../../../../src/engine/node/observe-node.ts";
import { stackRecordPath } from "../../../../../src/model/node/stack-facts.ts";
import { MemoryTransport } from "../../../../../src/simulation/adapters/memory-transport.ts";
import { putFile } from "../../../../../src/simulation/files/file-operations.ts";
import { recordLines } from "../../../../../src/simulation/stacks/read-stacks.ts";
import { runContext } from "../../../engine/run-in-memory.ts";
import { installed, type Settings, Shop } from "../memory-shop.ts";
import { service, stackFiles } from "../stack-fleet.ts";

const web = (more: object = {}) =>
  service("app:${TAG:-1}", { ports: ["127.0.0.1:3001:8000"], healthcheck: { test: "check" }, ...more });

function problemsOf(app: object, stack: object = {}, others: object = {}): string[] {
  const files = {
    "compose.yaml": { services: { app: web(app), ...others }, volumes: { data: null }, networks: { own: null } },
  };
  const { diagnostics } = loadDesired(stackFiles({ files, stack: { start_first: ["app"], ...stack } }));
  return diagnostics.map(
    ({ severity, file, message, hint }) => `${severity} ${file.split("/").at(-1)}: ${message}. ${hint}`,
  );
}

it.each<[object, object, object, string]>([
  [{ healthcheck: undefined }, {}, {}, "compose.yaml: app cannot start first, because it has no health check. Give it"],
  [{ healthcheck: { disable: true } }, {}, {}, "it has no health check"],
  [{ healthcheck: { test: ["NONE"] } }, {}, {}, "it has no health check"],
  [
    { healthcheck: { test: "wget -qO- http://app:8000/" } },
    {},
    {},
    "calls app, which is the name of the old container",
  ],
  [{ container_name: "shop", healthcheck: { test: ["CMD", "nc", "-z", "shop", "80"] } }, {}, {}, "calls shop"],
  [{ healthcheck: { test: "curl http://shop-app-1/" } }, {}, {}, "calls shop-app-1"],
  [{ networks: { own: { aliases: ["backend"] } }, healthcheck: { test: "curl Backend:80" } }, {}, {}, "calls backend"],
  [{ ports: undefined, network_mode: "bridge" }, {}, {}, "it has neither a published port nor a network"],
  ...[
    "3001:8000",
    "8000",
    "127.0.0.1::8000",
    "127.0.0.1:3001:8000/udp",
    "127.0.0.1:3001-3002:8000",
    "[::1]:3001:8000",
  ].map((port): [object, object, object, string] => [
    { ports: ["127.0.0.1:3005:80", port] },
    {},
    {},
    "fixed TCP ports on 127.0.0.1",
  ]),
  [{ scale: 2 }, {}, {}, "it has 2 containers"],
  [{ network_mode: "host" }, {}, {}, "it has a network_mode"],
  [{ networks: { own: { ipv4_address: "10.1.0.2" } } }, {}, {}, "its fixed address"],
  [{ mac_address: "02:00:00:00:00:01" }, {}, {}, "its fixed address"],
  [
    {},
    {},
    { vpn: service("vpn:1", { network_mode: "service:app" }) },
    "shop.yaml: app cannot start first, because vpn shares",
  ],
  [{ restart: undefined }, { jobs: ["app"] }, {}, "it is a job"],
  [{}, { holds_data: ["app"] }, {}, "it holds data"],
  [{ volumes: ["/cache"] }, { holds_data: [] }, {}, "would get an empty /cache"],
  [{ volumes: ["data:/up"] }, {}, { db: service("postgres:17") }, "it may hold data in /up. Write holds_data: [db] if"],
  [{}, { start_first: ["ap"] }, {}, "the stack has no service ap"],
])("start_first is refused with %j, %j and %j", (app, stack, others, expected) => {
  const problems = problemsOf(app, stack, others);
  expect(problems).toEqual([expect.stringContaining(expected)]);
  expect(problems[0]).toMatch(/^error /);
});

it.each<[object, object]>([
  [{ ports: [{ host_ip: "127.0.0.1", published: 3001, target: 8000 }, "127.0.0.1:3002:9000/tcp"] }, {}],
  [{ healthcheck: { test: ["CMD", "/bin/app", "health", "http://localhost:8000/app"] } }, {}],
  [{ hostname: "app", healthcheck: { test: "curl app:8000" } }, {}],
  [{ volumes: ["data:/up"], container_name: "shop" }, { holds_data: [] }],
  [{ healthcheck: { interval: "2s" }, deploy: { update_config: { order: "start-first" } } }, {}],
])("start_first is accepted with %j and %j", (app, stack) => expect(problemsOf(app, stack)).toEqual([]));

it("Compose's own key only gets a hint", () => {
  expect(
    problemsOf({ ports: ["80:80"], deploy: { update_config: { order: "start-first" } } }, { start_first: undefined }),
  ).toEqual([expect.stringMatching(/^warning compose.yaml: Compose ignores order: start-first.*start_first: \[app\]/)]);
});

const STARTS_FIRST: Settings = { services: { app: web({ depends_on: ["db"] }) }, stack: { start_first: ["app"] } };
const restarting = (name: string) => ({ above: [{ type: "file", path: "/etc/x", content: "x", restarts: [name] }] });

it.each<[Settings, string]>([
  [
    { env: { TAG: "2" }, stack: { ...STARTS_FIRST.stack, holds_data: ["db"] } },
    "app 1 → 2 without interruption; db, proxy untouched",
  ],
  [
    { services: { app: undefined, web: web() }, stack: { start_first: ["web"] } },
    "web created from app:1 with an interruption, because it takes the port of app; app removed; db, proxy untouched",
  ],
  [restarting("compose:shop/app"), "app restarted without interruption; db, proxy untouched"],
  [restarting("compose:shop"), "db, proxy restarted; app restarted with an interruption, because db stops too"],
  [
    { services: { app: web({ ports: ["127.0.0.1:3002:8000"] }) } },
    "app recreated with an interruption, because its published ports change; db, proxy untouched",
  ],
  [
    { services: { app: web({ ports: ["127.0.0.1:3001:9000"] }) } },
    "app recreated without interruption; db, proxy untouched",
  ],
])("the plan of %j says: %s", async (settings, expected) => {
  const { plan, outcome } = await (await installed(STARTS_FIRST)).planned(settings);
  expect([outcome, plan.at(-1)]).toEqual(["converged", `start compose:shop ${expected}`]);
});

it("the plan names a dependency that is replaced too, even if that starts first", async () => {
  const services = { app: web({ depends_on: ["api"] }), api: web({ ports: ["127.0.0.1:3002:8000"] }) };
  const shop = await installed({ services, stack: { start_first: ["app", "api"] } });
  expect((await shop.planned({ env: { TAG: "2" } })).plan.at(-1)).toContain(
    "app 1 → 2 with an interruption, because api stops too; api 1 → 2 without interruption",
  );
});

const POOLED: Settings = {
  services: { app: web({ depends_on: ["pool"] }), pool: service("pool:1", { volumes: ["/srv/pool:/data"] }) },
  stack: { start_first: ["app"], holds_data: ["db"] },
};

it("a removed service runs on while a release has not become healthy", async () => {
  const shop = await installed(POOLED);
  shop.crashes("app:2");
  const { outcome, touched, plan } = await shop.planned({ env: { TAG: "2" }, services: { app: web() } });
  expect([outcome, touched]).toEqual(["rolled-back", []]);
  expect(plan.at(-1)).toContain("app 1 → 2 without interruption; pool removed");
});

it.each([
  ["a new dependency", { app: web({ depends_on: ["bouncer"] }), bouncer: service("bouncer:1") }],
  ["the service itself", { app: web({ volumes: ["/srv/pool/state:/data"] }) }],
])("a removed service stops first, as the plan says, if %s may replace it", async (_what, services) => {
  const shop = await installed(POOLED);
  shop.crashes("app:2");
  const { touched, plan } = await shop.planned({ env: { TAG: "2" }, services });
  expect(touched).toEqual(["pool"]);
  expect(plan.at(-1)).toContain("app 1 → 2 with an interruption, because pool stops too");
});

it("adding the key touches no container", async () => {
  const shop = await installed({ ...STARTS_FIRST, stack: {} });
  expect(await shop.change(STARTS_FIRST)).toMatchObject({ outcome: "converged", touched: [] });
});

it("a release that never starts touches neither the service nor others with its image, and jobs run before it", async () => {
  const services = { worker: service("app:${TAG:-1}"), app: web(), migrate: { image: "job:${TAG:-1}" } };
  const shop = await installed({
    services,
    stack: { start_first: ["app"], jobs: ["migrate"], rollback_after_jobs: true },
  });
  shop.crashes("app:2");
  expect(await shop.change({ env: { TAG: "2" } })).toMatchObject({ outcome: "rolled-back", touched: ["migrate"] });
  expect(shop.engine.jobRuns).toHaveLength(2);
});

it.each(["app", "gone"])("a leftover of %s is cleared without touching a container", async (name) => {
  const shop = await installed(STARTS_FIRST);
  shop.engine.leftovers = [{ stack: "shop", service: name }];
  expect(await shop.change({ env: { OTHER: "1" } })).toMatchObject({ outcome: "converged", touched: [] });
  expect(shop.engine.leftovers).toEqual([]);
});

const edge = (image: string, more: object = {}) => ({ edge: service(image, { ports: ["443:443"], ...more }) });
const RELOADS = { reload_with: { edge: { run: "nginx -s reload" } } };

it.each<[string, object, object, object, string]>([
  ["Caddy", {}, edge("caddy:2"), {}, "without interruption"],
  ["Traefik", {}, edge("traefik:3"), {}, "without interruption"],
  ["nginx that reloads", {}, edge("nginx:1"), RELOADS, "without interruption"],
  [
    "HAProxy",
    {},
    edge("haproxy:3"),
    {},
    "because shop/edge may remember its address until you reload it, and has no reload_with",
  ],
  ["HAProxy, beside a loopback port", { ports: ["127.0.0.1:3001:8000"] }, edge("haproxy:3"), {}, "has no reload_with"],
  ["HAProxy without a port", {}, edge("haproxy:3", { ports: undefined }), {}, "has no reload_with"],
  ["an image whose tag names Apache", {}, edge("wordpress:6-apache"), {}, "without interruption"],
  ["nginx on another network", {}, edge("nginx:1", { networks: ["own"] }), {}, "without interruption"],
  ["an unknown proxy", { networks: ["own"] }, {}, {}, "because no stack of the node declares its proxy"],
])("the plan of a release behind %s says whether it is protected", async (_what, app, others, stack, expected) => {
  const shop = await installed({
    services: { app: web({ ports: undefined, ...app }), ...others },
    networks: { own: {} },
    stack: { start_first: ["app"], ...stack },
  });
  const { plan, items } = await shop.planned({ env: { TAG: "2" } });
  expect(plan.at(-1)).toContain(expected);
  const reload = { step: "apply", text: "nginx -s reload", as: "the container shop/edge" };
  expect(items.at(-1).runs).toEqual(stack === RELOADS ? [reload] : []);
});

it("a plan warns of the proxy that the node has reported, whatever its image is called", async () => {
  const shop = await installed({ services: { app: web({ ports: undefined }), ...edge("frontend:1") } });
  shop.engine.proxies = new Map([["shop/edge", "nginx"]]);
  await shop.change({ stack: { start_first: ["app"] } });
  const { plan } = await shop.planned({ env: { TAG: "2" } });
  expect(plan.at(-1)).toContain("because shop/edge may remember its address");
});

it.each([
  ["nothing of a container", [], "because the node has not reported what shop/edge runs"],
  ["that an image named nginx runs no proxy", [["shop/edge", null]], "without interruption"],
])("a plan goes by a node that has reported %s", async (_what, reported, expected) => {
  const image = reported.length === 0 ? "frontend:1" : "nginx-log-viewer:1";
  const shop = await installed({ services: { app: web({ ports: undefined }), ...edge(image) } });
  shop.engine.proxies = new Map([["shop/proxy", null], ...reported]);
  await shop.change({ stack: { start_first: ["app"] } });
  const { plan } = await shop.planned({ env: { TAG: "2" } });
  expect(plan.at(-1)).toContain(expected);
});

it("a service stops first if its Traefik labels change, and only then", async () => {
  const labelled = (labels: object) => ({ services: { app: web({ ports: undefined, labels }), ...edge("traefik:3") } });
  const shop = await installed({ ...labelled({ "traefik.enable": "true" }), stack: { start_first: ["app"] } });
  const planOf = async (labels: object) => (await shop.planned(labelled(labels))).plan.at(-1);
  expect(await planOf({ "traefik.enable": "true", other: "1" })).toContain("without interruption");
  expect(await planOf({ "traefik.enable": "false" })).toContain("because its Traefik labels change");
});

const RELOAD_RUN = { step: "apply", text: "nginx -s reload", as: "the container shop/edge" };

it.each<[string, object, object, object[]]>([
  ["nginx is reloaded", edge("nginx:1"), RELOADS, [RELOAD_RUN]],
  ["the image of nginx is reloaded without reload_with", edge("nginx:1"), {}, [RELOAD_RUN]],
  ["nginx under another name is reloaded", edge("own:1"), RELOADS, [RELOAD_RUN]],
  ["Caddy is not reloaded", edge("caddy:2"), { reload_with: { edge: { run: "caddy reload" } } }, []],
])("after a release without start_first, %s", async (_what, others, stack, runs) => {
  const shop = await installed({ services: { app: web({ ports: undefined }), ...others }, stack });
  const { items, touched } = await shop.planned({ env: { TAG: "2" } });
  expect([touched, items.at(-1).runs]).toEqual([["app"], runs]);
});

it("a change that has ended before its reload of nginx is finished without touching a container", async () => {
  const shop = await installed({ services: { app: web({ ports: undefined }), ...edge("nginx:1") }, stack: RELOADS });
  const node = shop.world.node("n1");
  putFile(node, stackRecordPath("shop"), [...recordLines(node, "shop"), "moving app", ""].join("\n"));
  const compare = async () => {
    const work = nodeWork(shop.state, shop.state.nodes[0], null, shop.world.secrets);
    const { observed } = await observeNode(work, runContext(new MemoryTransport(shop.world.nodes)));
    return observed.entries.flatMap(({ finding }) => finding.params.containers);
  };
  expect(await compare()).toMatchObject([{ service: "app", action: "start", reloads: [{ service: "edge" }] }]);
  expect(await shop.change({ env: { OTHER: "1" } })).toMatchObject({ outcome: "converged", touched: [] });
  expect(await compare()).toEqual([]);
});

it("a release promises nothing if nginx gets new files in the same change", async () => {
  const services = { app: web({ ports: undefined }), ...edge("nginx:1", { volumes: ["./conf:/conf:ro"] }) };
  const shop = await installed({ services, stack: { start_first: ["app"], ...RELOADS } });
  const { plan } = await shop.planned({ env: { TAG: "2" }, conf: "two" });
  expect(plan.at(-1)).toContain("because shop/edge may remember its address, and loads its new files only afterwards");
});

it("a release reloads nginx if the stack above it has already loaded its new files", async () => {
  const networks = { web: { external: true } };
  const proxy = edge("nginx:1", { volumes: ["./site:/site:ro"], networks: ["web"] });
  const files = (site: string) => ({ "edge/compose.yaml": { services: proxy, networks }, "edge/site": site });
  const shop = await installed({
    services: { app: web({ ports: undefined, networks: ["web"] }) },
    networks,
    more: files("one"),
    above: [{ type: "compose", name: "edge", source: "shop/edge", ensure_networks: { web: {} }, ...RELOADS }],
    stack: { start_first: ["app"] },
  });
  const { plan, items } = await shop.planned({ env: { TAG: "2" }, more: files("two") });
  expect(plan.at(-1)).toContain("without interruption");
  expect(items.at(-1).runs).toEqual([{ ...RELOAD_RUN, as: "the container edge/edge" }]);
});

it.each([
  ["haproxy:3", "app recreated with an interruption, because edge/edge may remember its address until you reload it"],
  ["caddy:2", "app recreated;"],
])("the plan of a plain release warns if %s in another stack could lose it", async (image, expected) => {
  const networks = { web: { external: true } };
  const shop = await installed({
    services: { app: service("app:1", { environment: ["KEY", "MODE"], networks: ["web"] }) },
    networks,
    env: { MODE: "one" },
    more: { "edge/compose.yaml": { services: edge(image, { networks: ["web"] }), networks } },
    above: [{ type: "compose", name: "edge", source: "shop/edge", ensure_networks: { web: {} } }],
  });
  expect((await shop.planned({ env: { MODE: "two" } })).plan.at(-1)).toContain(expected);
});

it.each([
  ["haproxy:3", true],
  ["haproxy:3.${TAG:-1}", false],
])("it also warns of %s in the same stack, unless that starts anew", async (image, warns) => {
  const shop = await installed({ services: edge(image) });
  const { plan } = await shop.planned({ env: { TAG: "2" } });
  expect(plan.at(-1).includes("shop/edge may remember its address")).toBe(warns);
});

it.each([
  ["haproxy:3", {}, true],
  ["nginx:1", {}, false],
  ["nginx:1", RELOADS, false],
  ["caddy:2", {}, false],
])("a first plan warns that a takeover may cut a service off from %s with %j: %s", async (image, stack, warns) => {
  const shop = new Shop({ services: edge(image), stack });
  const nothing = shop.world.observedState;
  await shop.change();
  const { detail } = (await shop.planFrom(shop.state, nothing)).at(-1);
  const warning = "app created from app:1 (if that replaces a container, shop/edge may remember its address";
  expect(detail.includes(warning), detail).toBe(warns);
  expect(detail).not.toContain("postgres:17 (");
});
