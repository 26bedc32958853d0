import { describe, expect, it } from "vitest";
import { contentText } from "../../../../src/model/text-content.ts";
import { unplanned } from "../../../invariants/laws/foresight.ts";
import { flat } from "../../../support/units/upgrade-desk.ts";
import { FleetDesk } from "../../../support/workspace/fleet-desk.ts";

const NAMES = ["n1", "n2", "n3"];
const port = (role, value) => ({ type: "file", path: `/etc/${role}`, content: value });
const password = (role) => ({ type: "env", path: `/etc/${role}`, vars: { PW: { secret_ref: "env:PW" } } });
const COMMAND = { type: "command", id: "migrate", run: "migrate", creates: "/srv/migrated" };

/** Nodes with the role `db`, and with clients whose health checks pass only if their file equals the database's. */
class Shop {
  generation = 0;
  failedChecks = 0;

  constructor(clients = ["app"], fleet = {}) {
    this.roles = ["db", ...clients];
    this.fleet = fleet;
    const node = (name) => JSON.stringify({ name, class: "server", address: `${name}.example.org`, roles: this.roles });
    this.desk = new FleetDesk(
      NAMES,
      Object.fromEntries(NAMES.map((name) => [`roster/nodes/${name}.yaml`, node(name)])),
    );
    this.desk.secrets = { "env:PW": "first" };
    for (const [name, machine] of this.desk.nodes)
      machine.program = (_node, run) => {
        const own = this.text(name, run.replace("pg_isready -d ", ""));
        const isHealthy = !run.startsWith("pg_isready") || (own === this.text(name, "db") && /first|second/.test(own));
        if (!isHealthy) this.failedChecks += 1;
        return { exitCode: isHealthy ? 0 : 1, output: "" };
      };
  }

  text(node, role) {
    const entry = this.desk.nodes.get(node).files.get(`/etc/${role}`);
    return entry === undefined ? "" : contentText(entry.content);
  }

  get values() {
    return NAMES.map((node) => this.roles.map((role) => /first|second|wrong/.exec(this.text(node, role))).join("/"));
  }

  merge(resourcesOf, client = { rollout: { after: ["role:db"] } }) {
    const version = String(++this.generation);
    const manifest = (role) => ({
      ...{ role, version, description: "Test.", resources: resourcesOf(role) },
      ...(role !== "db" && { health: [`pg_isready -d ${role}`], ...client }),
    });
    this.desk.merge({
      "roster/fleet.yaml": JSON.stringify({
        version: "3",
        generation: version,
        secrets: { env: ["PW"] },
        ...this.fleet,
      }),
      ...Object.fromEntries(this.roles.map((role) => [`host-roles/${role}.yaml`, JSON.stringify(manifest(role))])),
    });
    return this;
  }
}

const everywhere = (values) => NAMES.map(() => values);

it.each([
  ["one client", ["web"], undefined],
  ["two clients", ["web", "worker"], undefined],
  ["a client that is not ordered after the database", ["web"], {}],
])("a change of a database and %s is applied in one run, as the plan says", async (_what, clients, client) => {
  const shop = new Shop(clients);
  await shop.merge((role) => [port(role, "first")], client).desk.reconcile();
  const plan = await shop.merge((role) => [port(role, "second")], client).desk.plan();
  expect(flat(plan.text)).toContain(
    `on n1, n2, n3, ${clients.map((one) => `role:${one}`).join(" or ")} follows at once if this breaks its health check`,
  );
  shop.desk.sent.length = 0;
  expect(await shop.desk.reconcile()).toMatchObject({ exit: 0 });
  expect(shop.values).toEqual(everywhere(shop.roles.map(() => "second").join("/")));
  expect([unplanned(plan.document, shop.desk.sent), (await shop.desk.board()).exit]).toEqual([[], 0]);
});

it("a client that runs before its database brings the database along when their shared secret is rotated", async () => {
  const shop = new Shop(["app"], { secrets: { env: ["PW"], independent: ["env:PW"] } });
  await shop.merge((role) => [password(role)]).desk.reconcile();
  await shop.merge((role) => [password(role)], {}).desk.reconcile();
  shop.desk.secrets = { "env:PW": "second" };
  expect(await shop.desk.reconcile()).toMatchObject({ exit: 0 });
  expect(shop.values).toEqual(everywhere("second/second"));
});

describe("a client follows its database", () => {
  const UNIT = { type: "file", path: "/etc/systemd/system/db.service", content: "[Service]\nExecStart=/bin/db\n" };
  const service = [UNIT, { type: "systemd_unit", name: "db.service", state: "started", restart_on: ["env:/etc/db"] }];

  async function rotate(more, always = (_role) => []) {
    const shop = new Shop(["app", "worker"]);
    await shop.merge((role) => [password(role), ...always(role)]).desk.reconcile();
    shop.merge((role) => [password(role), ...always(role), port(`${role}.note`, "new"), ...more(role)]);
    shop.desk.secrets = { "env:PW": "second" };
    shop.failedChecks = 0;
    return shop;
  }

  it.each([
    ["if both can be rolled back", ""],
    ["even if the database cannot be rolled back", "db"],
  ])("without a wait %s", async (_what, migrating) => {
    const shop = await rotate((role) => (role === migrating ? [COMMAND] : []));
    expect(flat((await shop.desk.plan()).text)).toContain("at once if a secret of both changes");
    expect(await shop.desk.reconcile()).toMatchObject({ exit: 0 });
    expect(shop.values).toEqual(everywhere("second/second/second"));
    expect(shop.failedChecks).toBeLessThan(30);
  });

  it("only after the wait if it cannot be rolled back itself, and the plan says how long", async () => {
    const shop = await rotate((role) => (role === "app" ? [COMMAND] : []));
    expect(flat((await shop.desk.plan()).text)).toContain("role:app follows after up to 70 s");
    expect(await shop.desk.reconcile()).toMatchObject({ exit: 0 });
    expect(shop.failedChecks).toBeGreaterThan(60);
  });

  it("and is rolled back with it, if the database crashes during their common wait", async () => {
    const shop = await rotate(
      () => [],
      (role) => (role === "db" ? service : []),
    );
    const where = () => shop.text("n1", "db").includes("second");
    shop.desk.nodes.get("n1").crashing.set("db.service", { afterMs: 4000, says: "corrupt page", where });
    const { exit, text } = await shop.desk.reconcile();
    expect([exit, shop.values], text).toEqual([1, everywhere("first/first/first")]);
    expect(flat(text)).toMatch(/role:db failed .*was rolled back: db.service did not (start or )?stay up/);
    expect(flat(text)).not.toMatch(/role:(app|worker) failed|failed-rollback/);
  });

  it("for a check that recovers by itself, and its own failure then leaves the database's change alone", async () => {
    const shop = new Shop();
    await shop.merge((role) => [port(role, "first")]).desk.reconcile();
    const machine = shop.desk.nodes.get("n1");
    const { program } = machine;
    let attempts = 0;
    const isRestarting = () => machine.files.get("/etc/db.new") !== undefined && attempts++ < 2;
    machine.program = (node, run) => (isRestarting() ? { exitCode: 1, output: "" } : program(node, run));
    shop.merge((role) => (role === "db" ? [port("db", "first"), port("db.new", "")] : [port("app", "wrong")]));
    await shop.desk.reconcile();
    expect(attempts).toBeGreaterThan(2);
    expect(shop.values).toEqual(everywhere("first/first"));
    expect(NAMES.map((node) => shop.desk.nodes.get(node).files.get("/etc/db.new")?.type)).toEqual(everywhere("file"));
  });
});

it("all roles are rolled back if the checks still fail, and no further node is changed", async () => {
  const shop = new Shop(["web", "worker"]);
  await shop.merge((role) => [port(role, "first")]).desk.reconcile();
  const { exit, text } = await shop.merge((role) => [port(role, "wrong")]).desk.reconcile();
  expect([exit, shop.values], text).toEqual([1, everywhere("first/first/first")]);
  expect(flat(text)).toContain("applying role:web as well did not help");
});

it.each([
  ["db", "not rolled back, because `migrate` ran and has no undo"],
  ["app", "not rolled back, because the change of role:app stays on the node"],
])("both roles stay if %s has run a command without undo, and the result says why", async (migrating, why) => {
  const shop = new Shop();
  await shop.merge((role) => [port(role, "first")]).desk.reconcile();
  shop.merge((role) => [port(role, "wrong"), ...(role === migrating ? [COMMAND] : [])]);
  expect(flat((await shop.desk.reconcile()).text)).toContain(why);
  expect(shop.values).toEqual(["wrong/wrong", "first/first", "first/first"]);
});

it("apply of the canary alone applies both roles there", async () => {
  const shop = new Shop();
  await shop.merge((role) => [port(role, "first")]).desk.reconcile();
  await shop.merge((role) => [port(role, "second")]).desk.apply({ nodes: ["n1"] });
  expect(shop.values).toEqual(["second/second", "first/first", "first/first"]);
});

it("a paused role is not applied, and a rotation that it shares waits until it is resumed", async () => {
  const shop = new Shop();
  await shop.merge((role) => [password(role)]).desk.reconcile();
  shop.merge((role) => [password(role)]);
  expect(await shop.desk.signal("pause", "role:app", { reason: "night" })).toMatchObject({ exit: 0 });
  shop.desk.secrets = { "env:PW": "second" };
  shop.desk.sent.length = 0;
  expect(flat((await shop.desk.reconcile()).text)).toContain(
    "waits for the change of role:app, which needs the same new value of env:PW",
  );
  expect((await shop.desk.board()).next).toEqual(["rollcall rollout resume role:app"]);
  expect(shop.desk.sent).toEqual([]);
  await shop.desk.signal("resume", "role:app");
  expect(await shop.desk.reconcile()).toMatchObject({ exit: 0 });
});

it("a shared rotation reaches a stage only once both roles are promoted", async () => {
  const shop = new Shop();
  await shop.merge((role) => [password(role)]).desk.reconcile();
  shop.fleet = {
    stages: [
      { name: "staging", match: ["n1"] },
      { name: "production", approval: "manual" },
    ],
  };
  shop.desk.secrets = { "env:PW": "second" };
  await shop.merge((role) => [password(role)]).desk.reconcile();
  await shop.desk.signal("promote", "role:db");
  expect((await shop.desk.reconcile()).document.outcomes).toEqual([]);
  expect(await shop.desk.signal("promote", "role:app")).toMatchObject({ exit: 0 });
  await shop.desk.reconcile();
  expect(shop.values).toEqual(everywhere("second/second"));
});

it.each([
  ["repairs drift", [], "not rolled back, because it repairs what was changed on the node"],
  ["removes an account", [{ type: "user", name: "old", state: "absent" }], "because `user:old` removes an account"],
])("a failed change that %s says why it is not rolled back", async (_what, more, why) => {
  const shop = new Shop([]);
  await shop.merge(() => [{ type: "user", name: "old" }, port("db", "first")]).desk.reconcile();
  const node = shop.desk.nodes.get("n1");
  if (more.length > 0) shop.merge(() => [...more, port("db", "second")]);
  else
    node.files.put("/etc/db", {
      ...node.files.get("/etc/db"),
      mode: "0644",
      content: node.files.get("/etc/machine-id").content,
    });
  shop.desk.faults = [
    {
      node: "n1",
      fault: "effect-fails",
      step: more.length,
      operation: 0,
      code: "write-failed",
      detail: "",
      done: false,
    },
  ];
  expect(flat((await shop.desk.apply({ nodes: ["n1"] })).text)).toContain(why);
});

it("a migration that is only ordered after an unhealthy role does not run, and that role is rolled back", async () => {
  const shop = new Shop();
  const client = { rollout: { after: ["role:db"] }, health: [] };
  const merge = (value, more) => {
    shop.merge((role) => [port(role, role === "db" ? value : "first"), ...(role === "app" ? more : [])], client);
    const db = JSON.parse(shop.desk.files["host-roles/db.yaml"]);
    shop.desk.merge({ "host-roles/db.yaml": JSON.stringify({ ...db, health: ["pg_isready -d db"] }) });
  };
  merge("first", []);
  await shop.desk.reconcile();
  merge("wrong", [COMMAND]);

  const { exit, text } = await shop.desk.reconcile();
  expect([exit, shop.values], text).toEqual([1, everywhere("first/first")]);
  expect(shop.desk.nodes.get("n1").files.get("/srv/migrated")).toBeUndefined();
});

it("the plan promises no rollback that a later role's migration can prevent", async () => {
  const shop = new Shop();
  await shop.merge((role) => [port(role, "first")]).desk.reconcile();
  shop.merge((role) => [port(role, "wrong"), ...(role === "app" ? [COMMAND] : [])]);
  const { statements } = (await shop.desk.plan()).document;
  expect(statements.filter(({ kind, unit }) => kind === "rolls-back" && unit === "role:db")).toMatchObject([
    { certainty: "possible", subject: "migrate" },
  ]);
});
