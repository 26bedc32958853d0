import { describe, expect, it } from "vitest";
import { loadDesired } from "../../../src/desired/load-desired.ts";
import { nodeWork } from "../../../src/engine/node/node-work.ts";
import { auditJson } from "../../../src/features/audit/audit-json.ts";
import { audit } from "../../../src/features/audit/findings/audit-fleet.ts";
import { auditSections } from "../../../src/features/audit/report/audit-sections.ts";
import { auditTitle, needsAuditIssue } from "../../../src/features/github/audit/audit-issue.ts";
import { planRehearsal } from "../../../src/features/rehearsal/plan/plan-rehearsal.ts";
import { renderBoardAndMetricsFiles } from "../../../src/features/rollouts/observed-pages.ts";
import { unitKey } from "../../../src/model/node/node-query.ts";
import { BOARD_FILE, METRICS_FILE } from "../../../src/model/observed/observed-layout.ts";
import { contentText } from "../../../src/model/text-content.ts";
import { certificateOrder } from "../../../src/resources/certificate/certificate-order.ts";
import { orderOf } from "../../../src/resources/certificate/certificate-spec.ts";
import { deployHook } from "../../../src/resources/certificate/deploy-hook.ts";
import { answerQueries } from "../../../src/simulation/adapters/answers.ts";
import { MemoryTransport } from "../../../src/simulation/adapters/memory-transport.ts";
import { MemoryStore } from "../../../src/simulation/adapters/observed/memory-store.ts";
import { reviewed, SETTLED } from "../../invariants/promises/planned.ts";
import { textFiles } from "../../support/desired/text-files.ts";
import { declare } from "../../support/resources/resource-case.ts";
import { desiredFleet, file, killed, World } from "../engine/run/reconcile-world.ts";
import { runContext } from "../engine/run-in-memory.ts";

const UNIT = "/etc/systemd/system/web.service";
const DAY = 86_400;
const ONE = ["a.example.org"];
const TWO = ["a.example.org", "b.example.org"];

const certificate = (domains: readonly string[], more: object = {}) => ({
  type: "certificate",
  name: "shop",
  domains,
  webroot: "/var/www/acme",
  reloads: ["web.service"],
  ...more,
});

const SERVER = [
  file(
    UNIT,
    "[Service]\nType=notify\nExecStart=/bin/web\nExecReload=/bin/web -r\n[Install]\nWantedBy=multi-user.target\n",
  ),
  { type: "systemd_unit", name: "web.service", state: "started", enabled: "true", unit_file: UNIT },
];

function site(domains: readonly string[], version = 1, more: object = {}, fleet: Record<string, unknown> = {}) {
  const resources = [
    { type: "package", name: "tool" },
    certificate(domains),
    file("/etc/site", `${version}`),
    ...SERVER,
  ];
  return desiredFleet({
    fleet,
    nodes: { n1: { roles: ["web"] } },
    roles: { web: { version: `${version}`, resources, ...more } },
  });
}

/** A node whose authority issues for 90 days from the world's time, and records each order. */
function authorityWorld() {
  const world = new World(["n1"]);
  const node = world.node("n1");
  const authority = { orders: [] as string[], refuses: false };
  node.program = (_node, run) => {
    if (run === "test -e /srv/never") return { exitCode: 1, output: "" };
    if (!run.startsWith("certbot ")) return undefined;
    authority.orders.push(run.split(" ").at(-1) ?? "");
    const now = world.nowMs / 1000;
    return authority.refuses
      ? { exitCode: 1, output: "no DNS" }
      : { exitCode: 0, output: `valid ${now} ${now + 90 * DAY}` };
  };
  const current = () => (node.files.get("/etc/ssl/rollcall/shop/current") as { target?: string } | undefined)?.target;
  const outcome = async (...args: Parameters<World["reconcile"]>) =>
    (await world.reconcile(...args)).result.outcomes.map((one) => one.outcome).join();
  return { world, node, authority, current, outcome };
}

const UNHEALTHY = { health: ["test -e /srv/never"] };

describe("a certificate on a node", () => {
  it("never counts as applied with its placeholder, and a failed order is repeated neither by runs nor by healing", async () => {
    const { world, authority, current, outcome } = authorityWorld();
    authority.refuses = true;
    const state = site(ONE, 1, { rollout: { on_failure: "print" } }, { drift: { heal: "true" } });
    expect(await outcome(state)).toBe("failed");
    expect(current()).toBe("placeholder");
    await world.reconcile(state);
    expect(world.observedState.states.get("n1")?.markers.map(({ result }) => result)).toEqual(["differs"]);
    expect(authority.orders).toHaveLength(1);
  });

  it("is ordered once, although its first apply is rolled back and then corrected", async () => {
    const { node, authority, current, outcome } = authorityWorld();
    expect(await outcome(site(ONE, 1, UNHEALTHY))).toBe("rolled-back");
    expect(node.files.get("/etc/ssl/rollcall/shop")).toBeUndefined();
    expect(await outcome(site(ONE, 2))).toBe("converged");
    expect(current()).toMatch(/^issued-/);
    expect(authority.orders).toEqual(ONE);
  });

  it("is ordered after the service of another role has read the site's new file", async () => {
    const { world, node } = authorityWorld();
    const fleet = (resources: readonly object[]) =>
      desiredFleet({
        nodes: { n1: { roles: ["server", "site"] } },
        roles: {
          server: { resources: SERVER },
          site: { version: `${resources.length}`, requires: ["server"], resources },
        },
      });
    await world.reconcile(fleet([file("/etc/other", "")]));
    node.journal = [];
    await world.reconcile(fleet([certificate(ONE), file("/etc/site", "", { reloads: ["web.service"] })]));
    const done = node.journal.map(({ operation }) => (operation.do === "own" ? operation.name : operation.do));
    expect(done.filter((name) => /reload-unit|-certificate|hook/.test(name))).toEqual([
      "place-certificate",
      "reload-unit",
      "obtain-certificate",
      "run-deploy-hook",
    ]);
  });

  // Step 0 writes the site's file. The others prepare, order and deploy.
  it.each([1, 2, 3].flatMap((step) => [0, 1, 2].map((operation) => ({ step, operation }))))(
    "gets an added name with one order, if the run is killed at %j",
    async (at) => {
      const { world, authority, current, outcome } = authorityWorld();
      await world.reconcile(site(ONE));
      const before = current();
      const fault = { node: "n1", fault: "controller-killed", at, orphan: "dies" } as const;
      await killed(world.reconcile(site(TWO, 2), { faults: [fault] }));
      expect(await outcome(site(TWO, 2))).toBe("converged");
      expect(current()).not.toBe(before);
      expect(authority.orders).toEqual([ONE.join(), TWO.join()]);
    },
  );
});

describe("a certificate that is not renewed", () => {
  async function auditAfter(world: World, days: number) {
    world.nowMs += days * DAY * 1000;
    const state = site(ONE);
    const works = state.nodes.map((one) => nodeWork(state, one, null, world.secrets));
    const run = { ...runContext(new MemoryTransport(world.nodes)), clock: world.clock };
    const scope = { state, secrets: world.secrets, store: new MemoryStore(world.refs, world.clock), commits: null };
    const result = await audit(works, run, { ...scope, main: { is: false, why: "a test" } });
    return { ...result, unread: [], nothing: null };
  }

  it("is reported by the audit once a quarter of its life is left, and is no drift", async () => {
    const { world } = authorityWorld();
    await world.reconcile(site(ONE));
    expect(needsAuditIssue(await auditAfter(world, 67))).toBe(false);
    const late = await auditAfter(world, 1);
    expect([needsAuditIssue(late), auditTitle(late), late.corrective]).toEqual([
      true,
      "Audit: 1 certificate not renewed",
      [],
    ]);
  });

  it("has a section in the audit and its issue, and an entry in its JSON", async () => {
    const { world } = authorityWorld();
    const listed = (result) => auditJson(result, { nodes: [], roles: [] }).certificates;
    expect(listed(await auditAfter(world, 0))).toEqual([]);
    await world.reconcile(site(ONE));
    const late = await auditAfter(world, 68);
    expect(listed(late)).toEqual([
      { node: "n1", unit: "role:web", name: "shop", expires_at: expect.stringMatching(/^2027-03-01T/), overdue: true },
    ]);
    expect(JSON.stringify(auditSections(late))).toMatch(/certificates not renewed.*certbot renew --cert-name shop/);
  });

  it("is not reported before an older certbot would renew it, even if it lives for a year", async () => {
    const { world, node } = authorityWorld();
    const now = world.nowMs / 1000;
    const issued = { exitCode: 0, output: `valid ${now} ${now + 365 * DAY}` };
    node.program = (_node, run) => (run.startsWith("certbot ") ? issued : undefined);
    await world.reconcile(site(ONE));
    expect((await auditAfter(world, 335)).aging).toMatchObject([{ overdue: false }]);
    expect((await auditAfter(world, 10)).aging).toMatchObject([{ overdue: true }]);
  });

  it("has its date on the board and in the metrics", async () => {
    const { world } = authorityWorld();
    await world.reconcile(site(ONE));
    const pages = (at: string) =>
      renderBoardAndMetricsFiles(
        { state: site(ONE), branch: "main", commit: "c".repeat(40) },
        world.observedState,
        new Date(at),
      );
    expect(pages("2026-12-02").get(BOARD_FILE)).toContain(
      "**expiry** certificate shop on n1 is valid until 2027-03-01 10:00 UTC\n",
    );
    expect(pages("2027-02-20").get(BOARD_FILE)).toMatch(/\*\*warning\*\* certificate shop .* was not renewed in time/);
    expect(pages("2026-12-02").get(METRICS_FILE)).toContain(
      `rollcall_certificate_expiry_timestamp_seconds{unit="role:web",node="n1",name="shop"} ${Date.parse("2027-03-01T10:00Z") / 1000}\n`,
    );
  });

  it("is still reported while a service has failed to load its successor", async () => {
    const { world, node, current, outcome } = authorityWorld();
    await world.reconcile(site(ONE));
    const before = current();
    world.nowMs += 68 * DAY * 1000;
    node.crashing.set(unitKey({ name: "web.service", user: null }), { afterMs: 0, says: "" });
    const resources = [certificate(TWO, { reloads: undefined, restarts: ["web.service"] }), ...SERVER];
    expect(await outcome(site(TWO, 2, { resources, rollout: { on_failure: "print" } }))).toBe("failed");
    expect(current()).not.toBe(before);
    expect((await auditAfter(world, 0)).aging).toMatchObject([{ overdue: true }]);
  });

  it("neither fails another change of its role, nor is ordered by it", async () => {
    const { world, authority, outcome } = authorityWorld();
    await world.reconcile(site(ONE));
    authority.refuses = true;
    await auditAfter(world, 100);
    expect(await outcome(site(ONE, 2))).toBe("converged");
    expect(authority.orders).toEqual(ONE);
  });
});

const roleText = (resources: readonly object[], version = "2", more: object = {}) =>
  JSON.stringify({ role: "web", version, description: "The web.", resources, ...more }, null, 1);

describe("the plan", () => {
  const only = { only: ["web-01"] };
  const settled = { ...SETTLED, "host-roles/web.yaml": roleText([certificate(TWO, only), ...SERVER], "1") };

  it("shows added and removed names, the authority, the reload and a new reader of the key", async () => {
    const changed = certificate(["a.example.org", "c.example.org"], { ...only, group: "mail" });
    const { comment, terminal, document } = await reviewed(
      { "host-roles/web.yaml": roleText([changed, ...SERVER]) },
      settled,
    );
    for (const text of [comment, terminal].map((one) => one.replace(/\\|\u200b/g, "").replace(/\s+/g, " "))) {
      expect(text).toContain(
        "+c.example.org -b.example.org; orders from acme-v02.api.letsencrypt.org, and accepts its terms",
      );
      expect(text).toMatch(
        /certificate:shop`? domains: `?a.example.org b.example.org`? → `?a.example.org c.example.org/,
      );
      expect(text).toContain("group mail reads its private key");
    }
    expect(document.units[0]?.rollback).toMatchObject({ automatic: true });
  });

  it("orders nothing for an unrelated change, or for the same names in another order", async () => {
    const resources = [certificate(TWO.toReversed(), only), file("/etc/new", ""), ...SERVER];
    const { document } = await reviewed({ "host-roles/web.yaml": roleText(resources) }, settled);
    const items = document.units.flatMap(({ groups }) => groups.flatMap((group) => group.items));
    expect(new Set(items.map(({ resource }) => resource))).toEqual(new Set(["file:/etc/new"]));
  });
});

describe("validation", () => {
  function diagnosticsOf(resources: readonly object[], nodes = 1, more: object = {}) {
    const roster = Array.from({ length: nodes }, (_, at) => [
      `roster/nodes/n${at}.yaml`,
      `{ name: n${at}, class: server, address: 192.0.2.${at + 1}, roles: [web] }`,
    ]);
    const files = {
      "roster/fleet.yaml": "version: 3\ngeneration: 1\n",
      "host-roles/web.yaml": roleText([...resources, ...SERVER], "1", more),
      ...Object.fromEntries(roster),
    };
    return loadDesired(textFiles(files))
      .diagnostics.filter((one) => one.file === "host-roles/web.yaml")
      .map(({ severity, key, message }) => `${severity} ${key}: ${message}`);
  }
  const DNS = { webroot: undefined, dns: { plugin: "rfc2136" } };

  it.each([
    "shop",
    "a.example.org.",
    "a.example.org b.example.org",
    "https://a.example.org",
    "a_b.example.org",
    "-a.example.org",
    "bücher.example.org",
    "192.0.2.1",
    "a.*.example.org",
    "*.org",
  ])("refuses the name %s at its place", (name) => {
    expect(diagnosticsOf([certificate(["ok.example.org", name], DNS)])).toEqual([
      expect.stringMatching(/^error resources\.0\.domains\.1: .*must be one DNS name/),
    ]);
  });

  it.each([
    [[certificate(["*.example.org"])], 1, /^error resources.0.domains.0: .* only a DNS record can prove/],
    [[certificate(["A.example.org", "a.example.org"])], 1, /^error resources.0.domains.1: .* listed twice/],
    [[certificate(["*.example.org", "a.example.org"], DNS)], 1, /^error resources.0.domains.1: .* already covers/],
    [[certificate(ONE, { dns: DNS.dns })], 1, /^error resources.0.dns: webroot and dns exclude/],
    [[certificate(ONE, { webroot: undefined })], 1, /^error resources.0: .* needs webroot or dns/],
    [[certificate(ONE, { name: "../shop" })], 1, /^error resources.0.name: /],
    [[certificate(ONE, { reloads: undefined })], 1, /^warning resources.0: no service is reloaded/],
    [
      [certificate(ONE), { type: "command", run: "x", run_on: ["certificate:shop"] }],
      1,
      /^error .* a renewal does not trigger/,
    ],
    [[certificate(ONE), file("/etc/ssl/rollcall/shop/privkey.pem", "")], 1, /^error resources.1: .* already declared/],
    [[certificate(ONE)], 2, /^warning resources.0.webroot: n0, n1 each order a.example.org/],
    [[certificate(ONE, DNS)], 6, /^warning resources.0.domains: 6 nodes order the same names/],
    [
      [{ type: "package", name: "certbot", state: "absent", purge: "true" }],
      1,
      /^warning resources.0.purge: .* every certificate/,
    ],
  ])("reports %j on %i nodes", (resources, nodes, expected) => {
    expect(diagnosticsOf(resources, nodes)).toEqual([expect.stringMatching(expected)]);
  });

  it("warns of a shared name only if the rendered names of two nodes overlap", () => {
    const own = "{{ node.name }}.example.org";
    expect(diagnosticsOf([certificate([own])], 2, {})).toEqual([]);
    expect(diagnosticsOf([certificate([own, ...ONE])], 2, {})).toEqual([
      expect.stringContaining("each order a.example.org"),
    ]);
  });
});

it("a rehearsal converges with the placeholder, contacts no authority, and says so", async () => {
  const head = site(ONE);
  const plan = planRehearsal({ base: null, head, real: head, main: null, named: new Set(), now: new Date(0) });
  const { authority, current, outcome } = authorityWorld();
  expect(await outcome(plan.head)).toBe("converged");
  expect([current(), authority.orders, plan.network.allowed]).toEqual(["placeholder", [], []]);
  expect(plan.notes).toEqual(["No certificate was ordered. Services had a self-signed placeholder."]);
});

describe("the hook of a service with validate", () => {
  const path = "/etc/letsencrypt/renewal-hooks/deploy/rollcall-shop";
  const validated = (version: number) =>
    site(
      ONE,
      version,
      { resources: [certificate(ONE), SERVER[0], { ...SERVER[1], validate: "web -t" }, file("/etc/n", `${version}`)] },
      { drift: { heal: "true" } },
    );

  function putEarlierHook(node): void {
    const services = [{ name: "web.service", user: null, how: "reload", isUnvalidated: true } as const];
    const { content } = deployHook(orderOf(declare(certificate(ONE)).spec), services);
    node.files.put(path, { ...node.files.get(path), content });
  }

  it("is left as an earlier release wrote it until the role changes, and is then replaced without a reload", async () => {
    const { world, node, outcome } = authorityWorld();
    const hook = () => contentText(node.files.get(path).content);
    await world.reconcile(site(ONE));
    await world.reconcile(validated(2));
    expect(hook()).toContain("/validate/");
    putEarlierHook(node);
    const state = validated(2);
    const works = state.nodes.map((one) => nodeWork(state, one, null, world.secrets));
    const run = { ...runContext(new MemoryTransport(world.nodes)), clock: world.clock };
    const scope = { state, secrets: world.secrets, store: new MemoryStore(world.refs, world.clock), commits: null };
    const audited = await audit(works, run, { ...scope, main: { is: false, why: "a test" } });
    expect(JSON.stringify(audited)).toContain("hook-unvalidated");
    expect(needsAuditIssue({ ...audited, unread: [], nothing: null })).toBe(false);
    await world.reconcile(state);
    expect(hook()).not.toContain("/validate/");
    node.journal = [];
    expect(await outcome(validated(3))).toBe("converged");
    expect(hook()).toContain("/validate/");
    expect(JSON.stringify(node.journal.map(({ operation }) => operation.name))).not.toContain("run-deploy-hook");
  });

  it.each([
    [false, "web -t", null],
    [false, "web --test", null],
    [true, undefined, null],
    [true, "web -t", "warn"],
  ])("is no drift of another role's edit (earlier hook: %s, validate: %s)", async (isEarlier, validate, severity) => {
    const { world, node } = authorityWorld();
    await world.reconcile(site(ONE));
    if (isEarlier) putEarlierHook(node);
    const [work] = site(ONE).nodes.map((one) => nodeWork(site(ONE), one, null, world.secrets));
    const own = work.roles.flatMap(({ resources }) => resources);
    const order = own.find(({ spec }) => spec.type === "certificate_order");
    const other = declare({
      type: "systemd_unit",
      name: "web.service",
      state: "started",
      ...(validate && { validate }),
    });
    const context = { everyResource: [...own, other], siblings: own, changing: new Set(), isApplied: true };
    const finding = certificateOrder.compare(order, answerQueries(node, work.queries), context);
    expect(finding?.severity ?? null).toBe(severity);
  });
});

it("the text of the hook is unchanged, because upgrading rollcall must not be drift", () => {
  const order = orderOf(declare(certificate(TWO)).spec);
  expect(
    deployHook(order, [{ name: "web.service", user: null, how: "reload", isUnvalidated: true }]).content?.sha256,
  ).toMatchInlineSnapshot(`"09c7a499789b79dee8e1304b93610d46e42ee388d12d0a08b61dcac47ae619a4"`);
});

it("so is the text of its validations", () => {
  const order = orderOf(declare(certificate(TWO)).spec);
  const services = ["web.service", "compose:edge/web"].map((name) => ({ name, user: null, how: "reload" }) as const);
  expect(deployHook(order, services).content?.sha256).toMatchInlineSnapshot(
    `"0078b6b47899659f761fda9a71e3df46c9c8978f649f3169abb762e917963ba0"`,
  );
});

it.each([
  ["route53", ["resources.0.dns.wait"]],
  ["cloudflare", []],
])("a new wait for the plugin %s is refused at %j", (plugin, keys) => {
  const resources = [certificate(ONE, { webroot: undefined, dns: { plugin, wait: "60s" }, reloads: [] })];
  const { state, diagnostics } = loadDesired(
    textFiles({
      "roster/fleet.yaml": "version: 3\ngeneration: 1\n",
      "host-roles/web.yaml": JSON.stringify({ role: "web", version: 1, description: "Test.", resources }),
    }),
  );
  expect(diagnostics.flatMap(({ key, isErrorIfNew }) => (isErrorIfNew ? key : []))).toEqual(keys);
  expect(state).not.toBeNull();
});
