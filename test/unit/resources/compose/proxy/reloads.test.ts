import { expect, it } from "vitest";
import { loadDesired } from "../../../../../src/desired/load-desired.ts";
import { installed, type Settings } from "../memory-shop.ts";
import { PASSWORD, service, stackFiles } from "../stack-fleet.ts";

const stack = { reload_with: { proxy: { validate: "proxy check", run: ["proxy", "reload"] } } };
const proxy = (more: object = {}) => service("proxy:1", { volumes: ["./conf:/conf:ro"], ...more });
const file = (path: string, content: string, more: object = {}) => ({ type: "file", path, content, ...more });

it("a new mounted file reloads its service, and the plan shows the commands", async () => {
  const shop = await installed({ stack });
  const { outcome, touched, plan, items } = await shop.planned({ conf: "two" });
  expect([outcome, touched, shop.engine.reloads]).toEqual(["converged", [], ["shop/proxy"]]);
  expect(plan.at(-1)).toBe("start compose:shop proxy reloaded; db, app untouched");
  expect(items.at(-1).runs).toEqual([
    { step: "validate", text: "proxy check", as: "the container proxy" },
    { step: "apply", text: '["proxy","reload"]', as: "the container proxy" },
  ]);
  await shop.change();
  expect(shop.engine.reloads).toHaveLength(1);
});

it("a service that gets the key is reloaded once, and recreated only if its files change with that", async () => {
  const [alone, together] = [await installed(), await installed()];
  expect([(await alone.change({ stack })).touched, alone.engine.reloads]).toEqual([[], ["shop/proxy"]]);
  expect((await alone.change({ conf: "two" })).touched).toEqual([]);
  const { touched, plan } = await together.planned({ stack, conf: "two" });
  expect([touched, plan.at(-1)]).toEqual([["proxy"], expect.stringContaining("proxy recreated")]);
});

const following = { depends_on: { app: { condition: "service_started", restart: true } } };
const variables = { volumes: [".:/all:ro"], env_file: "vars" };

it.each<[string, Settings, Settings, string[]]>([
  ["a new definition", {}, { conf: "two", services: { proxy: proxy({ user: "1" }) } }, ["proxy"]],
  [
    "a new env_file that it also mounts",
    { services: { proxy: proxy(variables) }, more: { vars: "A=1" } },
    { more: { vars: "A=2" } },
    ["proxy"],
  ],
  [
    "a dependency that restarts it",
    { services: { proxy: proxy(following) } },
    { conf: "two", env: { TAG: "2" } },
    ["app", "proxy"],
  ],
  [
    "a resource that restarts it",
    {},
    { above: [file("/etc/other", "new", { restarts: ["compose:shop/proxy"] })] },
    ["proxy"],
  ],
  ["a replaced file that it mounts singly", {}, { above: [file("/etc/proxy.key", "new")] }, ["proxy"]],
])("%s needs more than a reload", async (_what, before, after, expected) => {
  const shop = await installed({ stack, ...before });
  const { outcome, touched } = await shop.change(after);
  expect([outcome, touched, shop.engine.reloads]).toEqual(["converged", expected, []]);
});

it.each<[string, Settings, Settings]>([
  ["a file that leaves its directory", { more: { "conf/old": "old" } }, { more: {} }],
  ["a file that another resource puts into its directory", {}, { above: [file("/srv/shop/conf/more", "new")] }],
  ["a resource that reloads it", {}, { above: [file("/etc/other", "new", { reloads: ["compose:shop/proxy"] })] }],
  [
    "a new file, without its dependents",
    { services: { log: service("log:1", { network_mode: "service:proxy" }) } },
    { conf: "two" },
  ],
])("a service is reloaded for %s", async (_what, before, after) => {
  const shop = await installed({ stack, ...before });
  const { outcome, touched } = await shop.change(after);
  expect([outcome, touched, shop.engine.reloads]).toEqual(["converged", [], ["shop/proxy"]]);
});

it("reloads: [compose:shop] restarts the services that have no reload_with", async () => {
  const shop = await installed({ stack });
  const { touched } = await shop.change({ above: [file("/etc/other", "new", { reloads: ["compose:shop"] })] });
  expect([touched, shop.engine.reloads]).toEqual([["app", "db"], ["shop/proxy"]]);
});

it.each([
  ["only a template has it", [], ["app"]],
  ["its environment has it too", ["KEY"], ["app", "proxy"]],
])("a rotated secret recreates a service unless a reload is enough: %s", async (_what, environment, expected) => {
  const shop = await installed({
    role: { vars: { token: PASSWORD } },
    stack: { ...stack, templates: ["conf/site"] },
    services: { proxy: proxy({ environment }) },
    conf: "token {{ token }}",
  });
  shop.secrets["env:PASSWORD"] = "another-long-password";
  const { outcome, touched } = await shop.change();
  expect([outcome, touched, shop.engine.reloads.length]).toEqual(["converged", expected, 2 - expected.length]);
});

it("files that fail the validation are not loaded, and are rolled back", async () => {
  const shop = await installed({ stack });
  shop.world.node("n1").commands.set("proxy check", { exitCode: 1, output: "unknown directive" });
  const { outcome, touched } = await shop.change({ conf: "two" });
  expect([outcome, touched, shop.engine.reloads]).toEqual(["rolled-back", [], []]);
});

it("a stopped service is created with its new files", async () => {
  const shop = await installed({ stack });
  shop.engine.containers = shop.engine.containers.map((one) => ({ ...one, isRunning: one.service !== "proxy" }));
  const { outcome, touched } = await shop.change({ conf: "two" });
  expect([outcome, touched, shop.engine.reloads]).toEqual(["converged", ["proxy"], []]);
});

it.each([
  [{ web: { run: "reload" } }, "the stack has no service web. It has app, migrate."],
  [{ migrate: { run: "reload" } }, "migrate is a job"],
  [{ app: { validate: "check" } }, "run"],
  [{ app: { run: [] } }, ""],
])("reload_with: %j is refused", (reload_with, expected) => {
  const files = { "compose.yaml": { services: { app: service("app:1"), migrate: { image: "app:1" } } } };
  const { diagnostics } = loadDesired(stackFiles({ files, stack: { reload_with, jobs: ["migrate"] } }));
  expect(diagnostics.map(({ message, hint }) => `${message}. ${hint}`)).toEqual([expect.stringContaining(expected)]);
});

it.each([
  ["caddy reload --config /etc/caddy/Caddyfile", ["warning: Add --force."]],
  [["caddy", "reload"], ["warning: Add --force."]],
  ["caddy reload --force --config /etc/caddy/Caddyfile", []],
  ["caddy reload -f", []],
])("the reload %j gets a warning if it would keep an old certificate", (run, expected) => {
  const files = { "compose.yaml": { services: { app: service("app:1") } } };
  const { diagnostics } = loadDesired(stackFiles({ files, stack: { reload_with: { app: { run } } } }));
  expect(diagnostics.map(({ severity, hint }) => `${severity}: ${hint}`)).toEqual(expected);
});

it.each(["compose:shop", "compose:shop/proxy"])(
  "the hook that restarts %s first runs its kept validations",
  async (service) => {
    const certificate = { type: "certificate", name: "shop", domains: ["shop.example.org"], webroot: "/srv/acme" };
    const shop = await installed({ stack });
    await shop.change({ above: [{ ...certificate, restarts: [service] }] });
    const hook = shop.world.node("n1").files.get("/etc/letsencrypt/renewal-hooks/deploy/rollcall-shop");
    expect(new TextDecoder().decode(hook.content.bytes())).toMatch(/validate\/compose:shop:.*docker restart/s);
  },
);
