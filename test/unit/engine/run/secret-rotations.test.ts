import { describe, expect, it } from "vitest";
import { flat } from "../../../support/units/upgrade-desk.ts";
import { file, Staged } from "./staged-fleet.ts";

const ALL = ["s", "p1", "p2"];
const NO_STAGES = { stages: undefined };
const env = (id) => ({ type: "env", id, path: `/etc/${id}`, vars: { PW: { secret_ref: "env:PW" } } });
const ignoring = (host, resource) => ({ ignore: [{ host, resource, reason: "maintenance", until: "2999-01-01" }] });
const valueOn = (staged, node, id = "login") => /(\w+)-value/.exec(staged.text(node, `/etc/${id}`))?.[1];

function reconcileWith({ desk }, value) {
  desk.secrets = { "env:PW": `${value}-value` };
  return desk.reconcile();
}

function setHealth({ desk }, isHealthy) {
  for (const [name, node] of desk.nodes) node.program = () => ({ exitCode: isHealthy(name) ? 0 : 1, output: "" });
}

async function released(fleet, drifted = []) {
  const staged = new Staged({ drift: {}, ...fleet });
  staged.desk.secrets = { "env:PW": "first-value" };
  const role = staged.role([env("login"), file("/etc/a", "a")], { health: ["pg_isready"] });
  await (staged.fleet.stages ? staged.release(role) : staged.stage(role));
  for (const node of drifted) staged.edit(node, "/etc/a");
  await staged.desk.audit();
  return staged;
}

describe("a secret's new value waits for approval", () => {
  async function expectWaitUntilPromotion(staged) {
    expect(ALL.map((node) => valueOn(staged, node))).toEqual(["second", "first", "first"]);
    await staged.desk.signal("promote", "role:web");
    const { exit, text } = await staged.desk.reconcile();
    expect([exit, ...ALL.map((node) => valueOn(staged, node))], text).toEqual([0, "second", "second", "second"]);
  }

  it("on a node that gets another address", async () => {
    const staged = await released({});
    await reconcileWith(staged, "second");
    await staged.stage(staged.nodeFiles({ roles: ["web"], address: "new.example.org" }, ["p1"]));
    await expectWaitUntilPromotion(staged);
  });

  it("on a node that is healed", async () => {
    const staged = await released({ drift: { heal: true } }, ["p1"]);
    await reconcileWith(staged, "second");
    await expectWaitUntilPromotion(staged);
  });

  it("on a node whose repair was killed", async () => {
    const staged = await released({ drift: { heal: true } }, ["p1"]);
    const { desk } = staged;
    desk.faults = [{ node: "p1", on: { kind: "change" }, fault: "controller-killed", at: "begin", orphan: "dies" }];
    await expect(desk.reconcile()).rejects.toThrow();
    desk.faults = [];
    desk.nowMs += 7_200_000;
    await reconcileWith(staged, "second");
    await expectWaitUntilPromotion(staged);
  });
});

describe("a value that is withdrawn", () => {
  it("resets no drift on a node that never got it", async () => {
    const staged = await released(NO_STAGES, ["p2"]);
    setHealth(staged, (node) => valueOn(staged, node) !== "bad");
    expect(await reconcileWith(staged, "bad")).toMatchObject({ exit: 1 });
    await staged.desk.signal("retry", "role:web");
    await reconcileWith(staged, "first");
    expect(staged.text("p2", "/etc/a")).toBe("by hand");
  });

  it("needs no approval", async () => {
    const staged = await released({});
    await staged.desk.freeze("an incident");
    await reconcileWith(staged, "second");
    await staged.desk.unfreeze();
    await reconcileWith(staged, "first");
    expect(await staged.desk.board()).toMatchObject({ exit: 0 });
  });
});

it("a run does not look for new values on a drifted node that declines the role", async () => {
  const staged = await released(NO_STAGES, ["p1"]);
  const declines = [{ unit: "role:web", reason: "retired", by: "ops", at: "2026-11-30T10:00:00Z" }];
  await staged.stage(staged.nodeFiles({ roles: ["web"], declines }, ["p1"]));
  staged.desk.faults = [{ node: "p1", fault: "unreachable" }];
  expect(await staged.desk.reconcile()).toMatchObject({ exit: 0 });
});

it.each([
  ["is drift", {}, "manual", 1],
  ["can be ignored", ignoring("p1", "login"), "manual", 0],
  ["is healed", { heal: true }, "first", 0],
])("a secret variable that was edited on the node %s", async (_what, drift, value, auditExit) => {
  const staged = await released({ ...NO_STAGES, drift });
  staged.edit("p1", "/etc/login", staged.text("p1", "/etc/login").replace("first-value", "manual-value"));
  const [run, audit] = [await staged.desk.reconcile(), await staged.desk.audit()];
  expect([run.exit, valueOn(staged, "p1"), audit.exit]).toEqual([0, value, auditExit]);
  expect(run.text + audit.text).not.toContain("manual-value");
});

describe.each(["login", "users"])("if a role comes after another with its secret, and p2 ignores %s", (id) => {
  it.each(["apply", "removal of the entry"])("the whole stage waits for the %s", async (way) => {
    const stages = [{ name: "staging", match: ["s"] }, { name: "production" }];
    const staged = new Staged({ stages, drift: ignoring("p2", id) }, { roles: ["db", "web"] });
    const values = () => ALL.map((node) => `${valueOn(staged, node, "users")} ${valueOn(staged, node)}`);
    staged.desk.secrets = { "env:PW": "first-value" };
    await staged.stage({
      ...staged.role([env("login")], { health: ["pg_isready"], rollout: { after: ["role:db"] } }),
      "host-roles/db.yaml": JSON.stringify({ role: "db", version: "1", description: "Db.", resources: [env("users")] }),
    });
    setHealth(staged, (node) => valueOn(staged, node) === valueOn(staged, node, "users"));

    const { text } = await reconcileWith(staged, "second");
    expect(values(), text).toEqual(["second second", "first first", "first first"]);
    expect(flat(text)).toContain(`removal of ${id} on p2 from drift.ignore`);

    if (way !== "apply") staged.fleet.drift = {};
    const last = await (way === "apply" ? staged.desk.apply() : staged.stage({}));
    expect(values(), last.text).toEqual(ALL.map(() => "second second"));
  });
});

it.each([
  ["a chain", ["role:api"]],
  ["one of two clients", ["role:db"]],
])("an ignored file of %s holds all three roles on every node", async (_what, after) => {
  const staged = new Staged({ ...NO_STAGES, drift: ignoring("p2", "web") }, { roles: ["db", "api", "web"] });
  const role = (name, earlier) => ({
    [`host-roles/${name}.yaml`]: JSON.stringify({
      role: name,
      version: "1",
      description: "A role.",
      resources: [env(name)],
      health: [`ask-${name}`],
      rollout: { after: earlier },
    }),
  });
  const values = () => ALL.flatMap((node) => ["db", "api", "web"].map((id) => valueOn(staged, node, id)));
  staged.desk.secrets = { "env:PW": "first-value" };
  await staged.stage({ ...role("db", []), ...role("api", ["role:db"]), ...role("web", after) });
  const { text } = await reconcileWith(staged, "second");
  expect(new Set(values()), text).toEqual(new Set(["first"]));
  staged.fleet.drift = {};
  await staged.stage({});
  expect(new Set(values())).toEqual(new Set(["second"]));
});

it("a new value for a file that rollcall has never written does not pass an earlier approval", async () => {
  const staged = new Staged({ drift: {} });
  const role = (text) => staged.role([{ ...env("login"), mode: "0644" }, file("/etc/a", text)]);
  staged.desk.secrets = { "env:PW": "first-value" };
  for (const node of ALL) staged.edit(node, "/etc/login", "PW=first-value\n");
  await staged.release(role("a"));
  await staged.stage(role("b"));
  await staged.desk.signal("promote", "role:web");
  expect((await reconcileWith(staged, "second")).text).toContain("env:PW");
  expect(ALL.map((node) => valueOn(staged, node))).toEqual(["second", "first", "first"]);
});

it("a repair does not report the new value that it withholds", async () => {
  const staged = await released({ drift: { heal: true } });
  await staged.stage(staged.role([env("login"), file("/etc/a", "b")]));
  staged.edit("p1", "/etc/a");
  await staged.desk.audit();
  const text = flat((await reconcileWith(staged, "second")).text);
  expect([staged.text("p1", "/etc/a"), valueOn(staged, "p1")]).toEqual(["a", "first"]);
  expect(text).toMatch(/restored version 1 of role:web \(commit \w+\); not restored/);
});

it("an apply of one node does not contact another that has drifted", async () => {
  const { desk } = await released(NO_STAGES, ["p1", "p2"]);
  desk.faults = [{ node: "p1", fault: "unreachable" }];
  expect(await desk.apply({ nodes: ["p2"] })).toMatchObject({ exit: 0 });
  expect((await desk.board()).text).not.toContain("unreachable");
});
