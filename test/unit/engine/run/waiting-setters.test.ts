import { describe, expect, it } from "vitest";
import { sha256Hex } from "../../../../src/kit/digest.ts";
import { contentText } from "../../../../src/model/text-content.ts";
import { debianNode } from "../../../../src/simulation/adapters/debian-node.ts";
import { putFile } from "../../../../src/simulation/files/file-operations.ts";
import { encrypted } from "../../../invariants/bad-days/site.ts";
import { failsOn } from "../../../support/github/team/shop.ts";
import { FleetDesk } from "../../../support/workspace/fleet-desk.ts";

const AFTER = { rollout: { after: ["role:db"] } };
const LIMITED = { rollout: { max_unavailable: 1, after: ["role:db"] } };
const STAGES = [{ name: "staging", match: ["class:s"] }, { name: "production" }];
const ROLES_OF = { db: ["db"], w1: ["app"], w2: ["app"] };

describe.each(["env", "age"])("with an %s secret", (kind) => {
  const PW = { secret_ref: `${kind}:PW` };
  const holding = (vars = { PW }) => ({ type: "env", path: "/etc/login", vars });
  const command = { type: "command", id: "set", run: "set-password", unless: "test -e /etc/login", env: { PW } };
  const INDEPENDENT = { secrets: { env: ["PW", "B"], independent: [`${kind}:PW`] } };
  const SETTING = { resources: [holding(), command] };

  async function start({ db = {}, app = LIMITED, fleet = {}, others = {}, rolesOf = ROLES_OF } = {}) {
    let generation = 0;
    const role = (name, keys) => ({
      [`host-roles/${name}.yaml`]: JSON.stringify({
        role: name,
        version: generation + 1,
        resources: [holding()],
        ...keys,
      }),
    });
    const node = (name, keys = {}) => ({
      [`roster/nodes/${name}.yaml`]: JSON.stringify({
        name,
        class: name[0],
        address: `${name}.example.org`,
        roles: rolesOf[name],
        ...keys,
      }),
    });
    const desk = new FleetDesk(Object.keys(rolesOf), {});
    desk.secrets = { "env:B": "other-value" };
    const merge = (...files) => {
      const settings = { version: 3, generation: ++generation, secrets: { env: ["PW", "B"] }, ...fleet };
      desk.merge(Object.assign({ "roster/fleet.yaml": JSON.stringify(settings) }, ...files));
    };
    const roles = Object.entries({ db, app, ...others }).map(([name, keys]) => role(name, keys));
    merge(...Object.keys(rolesOf).map((name) => node(name)), ...roles);

    const team = {
      desk,
      merge,
      node,
      store(value) {
        if (kind === "age") merge(encrypted(desk, `${value}-value`, "PW"));
        else desk.secrets["env:PW"] = `${value}-value`;
      },
      rotate(value) {
        team.store(value);
        return desk.reconcile();
      },
      edit: (name, keys) => merge(role(name, keys)),
      status: async (name) => (await desk.status(`role:${name}`)).text.replace(/\s+/g, " "),
      async findings() {
        const { warnings, decisions } = (await desk.plan()).document;
        const own = [...warnings, ...decisions].filter(({ code }) => /^rotation-/.test(code));
        return own.map(({ code, message, text }) => `${code}: ${message ?? text}`);
      },
      values: () =>
        [...desk.nodes.values()].map(
          ({ files }) => /(\w+)-value/.exec(contentText(files.get("/etc/login").content))[1],
        ),
      cutOff(...names) {
        desk.faults = names.map((name) => ({ node: name, fault: "unreachable" }));
      },
      markDown(name) {
        merge(node(name, { down: { reason: "broken", by: "ann", since: "2026-11-01T00:00:00Z", recheck: "never" } }));
      },
      addClient(name, client = "app") {
        desk.nodes.set(name, debianNode({ name }));
        merge(node(name, { roles: [client] }));
      },
      releaseClient() {
        merge(role("app", { ...app, resources: [holding({ PW, TAG: "2" })] }));
        return desk.reconcile();
      },
    };
    const { exit, text } = await team.rotate("old");
    if (!fleet.stages) expect(exit, text).toBe(0);
    return team;
  }

  describe("the role that sets a password waits", () => {
    it("while max_unavailable blocks its client, says why, and goes on once the node is marked down", async () => {
      const team = await start();
      team.cutOff("w2");
      const { exit, text } = await team.rotate("new");
      expect([exit !== 0, team.values()], text).toEqual([true, ["old", "old", "old"]]);
      expect((await team.desk.status("role:db")).text.replace(/\s+/g, " ")).toMatch(
        /role:app, which needs the new value of \w+:PW but waits for w2 to recover.*the old value still works/,
      );

      team.markDown("w2");
      await team.desk.reconcile();
      expect(team.values()).toEqual(["new", "new", "old"]);
    });

    it("and leaves its client to name the lost node and the way out", async () => {
      const team = await start();
      team.cutOff("w2");
      await team.rotate("new");
      expect((await team.desk.status("role:app")).text).toContain("waits for w2 to recover");
    });

    it("while max_unavailable blocks its client, although that can change an earlier stage", async () => {
      const team = await start({ fleet: { stages: STAGES }, rolesOf: { sdb: ["db"], sw: ["app"], ...ROLES_OF } });
      team.cutOff("w2");
      await team.rotate("new");
      expect(team.values()).toEqual(["new", "new", "old", "old", "old"]);
    });

    it("for a client in a stage without its nodes, and prints that client's promotion", async () => {
      const stages = [STAGES[0], { name: "production", approval: "manual" }];
      const team = await start({ app: AFTER, fleet: { stages }, rolesOf: { sdb: ["db"], sw: ["app"], w1: ["app"] } });
      await team.desk.signal("promote", "role:app");
      await team.desk.reconcile();

      await team.rotate("new");
      expect(team.values()).toEqual(["old", "old", "old"]);
      expect(await team.status("db")).toContain('rollcall rollout promote role:app --reason "…"');

      await team.desk.signal("promote", "role:app", { reason: "it shares the database" });
      await team.desk.reconcile();
      expect(team.values()).toEqual(["new", "new", "new"]);
    });

    it("while max_unavailable blocks its client, although that has a node to install", async () => {
      const team = await start();
      team.cutOff("w2");
      team.addClient("w3");
      await team.rotate("new");
      expect(contentText(team.desk.nodes.get("db").files.get("/etc/login").content)).toContain("old-value");
    });

    it.each([
      ["only presents it", {}],
      ["passes it to a command", SETTING],
    ])("although a new node has the new value in a role that %s", async (_, x) => {
      const team = await start({ app: AFTER, others: { x }, rolesOf: { ...ROLES_OF, x0: ["x"] } });
      await team.desk.signal("pause", "role:app");
      await team.rotate("new");
      team.addClient("x1", "x");
      for (const _run of [1, 2]) await team.desk.reconcile();
      expect(team.values().slice(0, 3)).toEqual(["old", "old", "old"]);
    });

    it.each([
      [
        "has had a second release",
        (team) => team.edit("x", { ...AFTER, resources: [command, holding({ TAG: "2" })] }),
        [command, holding({ TAG: "1" })],
      ],
      ["is rebuilt", (team) => team.desk.nodes.set("x1", debianNode({ name: "another" })), SETTING.resources],
    ])("although a client with a command %s", async (_, happen, resources) => {
      const team = await start({
        app: AFTER,
        others: { x: { ...AFTER, resources } },
        rolesOf: { ...ROLES_OF, x1: ["x"] },
      });
      await team.desk.signal("pause", "role:app");
      await team.rotate("new");
      happen(team);
      await team.desk.audit();
      for (const _run of [1, 2]) await team.desk.reconcile();
      expect(contentText(team.desk.nodes.get("db").files.get("/etc/login").content)).toContain("old-value");
    });

    it("although one machine of its paused client is new, and has no value", async () => {
      const team = await start({ app: AFTER });
      team.desk.nodes.set("w2", debianNode({ name: "another" }));
      await team.desk.audit();
      await team.desk.signal("pause", "role:app");
      await team.rotate("new");
      expect(contentText(team.desk.nodes.get("db").files.get("/etc/login").content)).toContain("old-value");
    });

    it("although another role wants to use the new value, without saying how", async () => {
      const others = { x: { resources: [{ type: "file", path: "/etc/other", content: "x" }] } };
      const team = await start({ app: AFTER, others, rolesOf: { ...ROLES_OF, x1: ["x"] } });
      await team.desk.signal("pause", "role:app");
      await team.rotate("new");
      team.edit("x", {});
      expect(await team.desk.reconcile()).toMatchObject({
        exit: 2,
        text: expect.stringContaining("undeclared-sharing"),
      });
      team.edit("x", AFTER);
      for (const _run of [1, 2]) await team.desk.reconcile();
      expect(contentText(team.desk.nodes.get("db").files.get("/etc/login").content)).toContain("old-value");
    });

    it("while its client is paused and taken off its nodes", async () => {
      const team = await start({ app: AFTER });
      await team.desk.signal("pause", "role:app");
      team.merge(team.node("w1", { roles: [] }), team.node("w2", { roles: [] }));
      await team.rotate("new");
      expect(team.values()).toEqual(["old", "old", "old"]);
    });

    it("while its client is known to stop at an error, until a commit corrects that", async () => {
      const team = await start({ app: { ...AFTER, resources: [{ type: "directory", path: "/etc/conf" }, holding()] } });
      putFile(team.desk.nodes.get("w1"), "/etc/conf", "in the way");
      await team.desk.audit();
      await team.rotate("new");
      expect(team.values()).toEqual(["old", "old", "old"]);
      expect(await team.status("db")).toContain("stops at an error on w1");

      team.edit("app", AFTER);
      await team.desk.reconcile();
      expect(team.values()).toEqual(["new", "new", "new"]);
    });

    it("until its client's switch to a second login has reached the nodes", async () => {
      const team = await start({ app: AFTER });
      await team.desk.signal("pause", "role:app");
      team.edit("app", { ...AFTER, resources: [holding({ PW: { secret_ref: "env:B" } })] });
      await team.desk.reconcile();
      await team.rotate("new");
      expect(team.values()).toEqual(["old", "old", "old"]);
      expect(await team.status("db")).toContain(`role:app, which still uses ${kind}:PW but is held`);

      await team.desk.signal("resume", "role:app");
      await team.desk.reconcile();
      expect(team.values()).toEqual(["new", "other", "other"]);
    });

    it("while no node of its client answers", async () => {
      const team = await start({ app: AFTER });
      team.cutOff("w1", "w2");
      await team.rotate("new");
      expect(team.values()).toEqual(["old", "old", "old"]);

      team.cutOff();
      expect((await team.desk.reconcile()).exit).toBe(0);
      expect(team.values()).toEqual(["new", "new", "new"]);
    });

    it("although a role that used the password only once has nothing to change", async () => {
      const seed = { resources: [{ type: "command", run: "seed", creates: "/etc/seeded", env: { PW } }] };
      const team = await start({ app: AFTER, others: { seed }, rolesOf: { ...ROLES_OF, db: ["db", "seed"] } });
      await team.desk.signal("pause", "role:app");
      await team.rotate("new");
      expect(team.values()).toEqual(["old", "old", "old"]);
    });

    it("while a rollback holds its client", async () => {
      const team = await start({ app: AFTER });
      await team.releaseClient();
      expect(await team.desk.rollBack("role:app")).toMatchObject({ exit: 0 });
      await team.rotate("new");
      expect(team.values()[0]).toBe("old");
    });

    it("for a client whose last release has failed, unless the rotation tries that again", async () => {
      const team = await start({ app: AFTER });
      team.desk.faults = [failsOn("w1"), failsOn("w2")];
      await team.releaseClient();
      team.desk.faults = [];
      await team.rotate("new");
      expect(team.values()).toEqual(Array(3).fill(kind === "age" ? "new" : "old"));
    });

    it("while only its own stage has been approved", async () => {
      const stages = [{ name: "production", approval: "manual" }];
      const team = await start({ fleet: { stages } });
      for (const unit of ["role:db", "role:app"]) await team.desk.signal("promote", unit);
      await team.desk.reconcile();

      await team.rotate("new");
      await team.desk.signal("promote", "role:db");
      await team.desk.reconcile();
      expect(team.values()).toEqual(["old", "old", "old"]);

      await team.desk.signal("promote", "role:app");
      await team.desk.reconcile();
      expect(team.values()).toEqual(["new", "new", "new"]);
    });

    it("while its client lacks another secret", async () => {
      const team = await start({ app: { ...AFTER, resources: [holding({ PW, B: { secret_ref: "env:B" } })] } });
      delete team.desk.secrets["env:B"];
      await team.rotate("new");
      expect(team.values()).toEqual(["old", "old", "old"]);
      expect(await team.status("db")).toContain("lacks the secret env:B");

      team.desk.secrets["env:B"] = "other-value";
      await team.desk.reconcile();
      expect(team.values()).toEqual(["new", "new", "new"]);
    });

    it("while its client waits for a third role that is paused", async () => {
      const app = { rollout: { after: ["role:db", "role:queue"] } };
      const queue = (content) => ({ resources: [{ type: "file", path: "/etc/login", content }] });
      const team = await start({ app, others: { queue: queue("one-value") }, rolesOf: { ...ROLES_OF, q: ["queue"] } });
      await team.desk.signal("pause", "role:queue");
      team.edit("queue", queue("two-value"));
      team.edit("app", { ...app, resources: [holding({ PW, TAG: "2" })] });
      await team.rotate("new");
      expect(team.values()).toEqual(["old", "old", "old", "one"]);
      expect(await team.status("db")).toContain("waits for role:queue, which is held");

      await team.desk.signal("resume", "role:queue");
      await team.desk.reconcile();
      expect(team.values()).toEqual(["new", "new", "new", "two"]);
    });

    it("while its client cannot pass staging, whose node is unreachable", async () => {
      const rolesOf = { sw: ["app"], ...ROLES_OF };
      const team = await start({ app: AFTER, fleet: { stages: STAGES }, rolesOf });
      team.cutOff("sw");
      team.edit("app", { ...AFTER, resources: [holding({ PW, TAG: "2" })] });
      await team.rotate("new");
      expect(team.values()).toEqual(["old", "old", "old", "old"]);

      team.cutOff();
      await team.desk.reconcile();
      expect(team.values()).toEqual(["new", "new", "new", "new"]);
    });

    it("and so does a second client", async () => {
      const team = await start({ others: { worker: AFTER }, rolesOf: { ...ROLES_OF, k1: ["worker"] } });
      team.cutOff("w2");
      await team.rotate("new");
      await team.desk.reconcile();
      expect(team.values()).toEqual(["old", "old", "old", "old"]);
      expect(await team.status("worker")).toContain("role:db on db must come first");

      await team.desk.signal("start", "role:db", { reason: "leaked" });
      await team.desk.reconcile();
      expect(team.values()).toEqual(["new", "old", "old", "new"]);
    });

    it("until start gives a reason, which releases that one value", async () => {
      const team = await start();
      team.cutOff("w2");
      await team.rotate("new");
      expect(await team.desk.signal("start", "role:db", { reason: null })).toMatchObject({ exit: 2 });
      expect(await team.desk.signal("start", "role:db", { reason: "leaked" })).toMatchObject({ exit: 0 });
      await team.desk.reconcile();
      expect(team.values()).toEqual(["new", "old", "old"]);

      team.cutOff();
      await team.desk.reconcile();
      team.cutOff("w2");
      await team.rotate("third");
      expect(team.values()).toEqual(["new", "new", "new"]);
    });
  });

  describe("roles that do not say how they share a secret", () => {
    it.each([
      ["neither names the other", { db: SETTING, app: {} }],
      ["a third role names none", { app: AFTER, others: { x: {} }, rolesOf: { db: ["db"], w1: ["app"], x1: ["x"] } }],
    ])("keep the old value if %s, and get both answers", async (_, fleet) => {
      const team = await start(fleet);
      expect([(await team.rotate("new")).exit, team.values()]).toEqual([1, ["old", "old", "old"]]);
      expect(await team.status("db")).toMatch(/name that role in rollout.after.*add \w+:PW to secrets.independent/);
    });

    it("get it once the client names the setter", async () => {
      const team = await start({ app: {} });
      await team.rotate("new");
      team.edit("app", AFTER);
      expect([(await team.desk.reconcile()).exit, team.values()]).toEqual([0, ["new", "new", "new"]]);
    });

    it("all get it once start has released one of them", async () => {
      const team = await start({ app: {} });
      await team.rotate("new");
      await team.desk.signal("start", "role:db", { reason: "leaked" });
      await team.desk.reconcile();
      expect(team.values()).toEqual(["new", "new", "new"]);
    });

    it("are refused by the plan that adds such a role, and only warned of afterwards", async () => {
      const others = { x: { resources: [{ type: "file", path: "/etc/other", content: "x" }] } };
      const team = await start({ app: AFTER, others, rolesOf: { ...ROLES_OF, x1: ["x"] } });
      team.desk.earlier = team.desk.files;
      team.edit("x", {});
      const codes = async (list) => (await team.desk.plan()).document[list].map(({ code }) => code);
      expect(await codes("blocks")).toEqual(["undeclared-sharing"]);

      team.desk.earlier = team.desk.files;
      team.merge();
      expect([await codes("blocks"), await codes("warnings")]).toEqual([
        [],
        expect.arrayContaining(["undeclared-sharing"]),
      ]);
    });
  });

  describe("a role that comes after the database is only a client", () => {
    const rolesOf = { db: ["db"], w1: ["app"], k1: ["worker"] };

    it("and holds nobody while it is marked down", async () => {
      const app = { rollout: { after: ["role:db", "role:worker"] } };
      const team = await start({ app, others: { worker: AFTER }, rolesOf });
      team.markDown("k1");
      await team.rotate("new");
      expect(team.values()).toEqual(["new", "new", "old"]);
    });

    it("so start records no release of a password for it", async () => {
      const team = await start({ app: AFTER, others: { worker: { ...SETTING, ...AFTER } }, rolesOf });
      team.store("new");
      const started = await team.desk.signal("start", "role:worker", { reason: "leaked" });
      expect(started.document.recorded, started.text).not.toBe(true);
    });

    it.each([
      ["has had another release", (team) => team.edit("db", { resources: [holding({ PW, TAG: "2" })] })],
      ["is marked down", (team) => team.markDown("db")],
    ])("and follows a rotated database that %s since", async (_, happen) => {
      const team = await start({ app: AFTER, others: { worker: { ...SETTING, ...AFTER } }, rolesOf });
      await team.desk.signal("pause", "role:app");
      team.cutOff("k1");
      await team.rotate("new");
      await team.desk.signal("start", "role:db", { reason: "leaked" });
      await team.desk.reconcile();
      happen(team);
      await team.desk.reconcile();
      expect(team.values()).toEqual(["new", "old", "old"]);

      team.cutOff();
      await team.desk.reconcile();
      expect(team.values()).toEqual(["new", "old", "new"]);
    });
  });

  it("a client that joins does not end the others' wait for a database that is marked down", async () => {
    const team = await start({ app: AFTER });
    team.markDown("db");
    await team.rotate("new");
    team.addClient("w3");
    await team.desk.reconcile();
    await team.desk.reconcile();
    expect(team.values().slice(0, 3)).toEqual(["old", "old", "old"]);
  });

  it.each(["db", "w1"])(
    "the database waits for a paused client although %s was restored from an image",
    async (name) => {
      const team = await start({ app: AFTER, rolesOf: { db: ["db"], w1: ["app"] } });
      await team.desk.signal("pause", "role:app");
      const fresh = debianNode({ name: "another" });
      const restored = team.desk.nodes.get(name);
      for (const [key, value] of Object.entries(fresh)) if (typeof value === "string") restored[key] = value;
      putFile(restored, "/etc/machine-id", contentText(fresh.files.get("/etc/machine-id").content));
      await team.desk.audit();
      await team.rotate("new");
      expect(team.values()).toEqual(["old", "old"]);
    },
  );

  it.each([
    ["is unreachable", (team) => team.cutOff("db"), (team) => team.cutOff()],
    ["is marked down", (team) => team.markDown("db"), (team) => team.merge(team.node("db"))],
    ["is paused", ({ desk }) => desk.signal("pause", "role:db"), ({ desk }) => desk.signal("resume", "role:db")],
  ])("clients keep the old password while the database that they follow %s", async (_, stop, repair) => {
    const team = await start({ app: AFTER });
    await stop(team);
    await team.rotate("new");
    expect(team.values()).toEqual(["old", "old", "old"]);

    await repair(team);
    expect(await team.desk.reconcile()).toMatchObject({ exit: 0 });
    expect(team.values()).toEqual(["new", "new", "new"]);
  });

  describe("start with a reason", () => {
    it("releases a leaked password that no run has seen, and no later one", async () => {
      const team = await start();
      team.cutOff("w2");
      team.store("new");
      const started = await team.desk.signal("start", "role:db", { reason: "leaked" });
      expect(started, started.text).toMatchObject({ exit: 0, document: { recorded: true } });
      await team.desk.reconcile();
      expect(team.values()).toEqual(["new", "old", "old"]);

      team.cutOff();
      await team.desk.reconcile();
      team.cutOff("w2");
      await team.rotate("third");
      expect(team.values()).toEqual(["new", "new", "new"]);
    });

    it("does not release a rotation that comes days later", async () => {
      const team = await start();
      await team.desk.signal("start", "role:db", { reason: "a false alarm" });
      team.desk.nowMs += 2 * 24 * 3_600_000;
      team.cutOff("w2");
      await team.rotate("new");
      expect(team.values()).toEqual(["old", "old", "old"]);
    });

    it("records nothing for a role that sets no password", async () => {
      const team = await start();
      team.store("new");
      expect((await team.desk.signal("start", "role:app", { reason: "why not" })).document.recorded).not.toBe(true);
    });

    it("only ends the hold if the role is also rolled back", async () => {
      const team = await start();
      team.edit("db", { resources: [holding({ PW, TAG: "2" })] });
      await team.desk.reconcile();
      expect(await team.desk.rollBack("role:db")).toMatchObject({ exit: 0 });
      team.cutOff("w2");
      team.store("new");
      expect((await team.desk.signal("start", "role:db", { reason: "corrected" })).text).toContain("has ended");
      await team.desk.reconcile();
      expect(team.values()).toEqual(["old", "old", "old"]);
    });
  });

  // A plan has no key, so it knows only the rotations that the repository has.
  if (kind === "age")
    describe("the plan of a rotation", () => {
      const GAP = /^rotation-gap: role:app on w1, w2 has the old value of age:PW from when role:db .* about \d+ s$/;

      it("states how long the clients have the wrong password", async () => {
        const team = await start();
        team.store("new");
        expect(await team.findings()).toEqual([expect.stringMatching(GAP)]);
      });

      it("states no gap for the revert of a value that the clients never got", async () => {
        const stages = [STAGES[0], { name: "production", approval: "manual" }];
        const team = await start({ fleet: { stages }, rolesOf: { sdb: ["db"], sw: ["app"], ...ROLES_OF } });
        for (const role of ["role:db", "role:app"]) await team.desk.signal("promote", role);
        await team.desk.reconcile();
        const before = Object.entries(team.desk.files).filter(([path]) => path.endsWith(".age"));
        await team.rotate("new");
        expect(team.values()).toEqual(["new", "new", "old", "old", "old"]);

        team.desk.earlier = team.desk.files;
        team.merge(Object.fromEntries(before));
        expect(await team.findings()).toEqual([expect.stringContaining("role:app on sw has the old value")]);
      });

      it("predicts no wait for clients that only await the same approval", async () => {
        const team = await start({ fleet: { stages: [{ name: "production", approval: "manual" }] } });
        for (const unit of ["role:db", "role:app"]) await team.desk.signal("promote", unit);
        await team.desk.reconcile();
        team.store("new");
        expect(await team.findings()).toEqual([expect.stringMatching(GAP)]);
      });

      it("does not take a client with a command for the database while that is marked down", async () => {
        const rolesOf = { db: ["db"], w1: ["app"], k1: ["worker"] };
        const team = await start({ app: AFTER, others: { worker: { ...SETTING, ...AFTER } }, rolesOf });
        team.markDown("db");
        await team.desk.reconcile();
        team.store("new");
        expect(await team.findings()).toEqual([]);
      });

      it("predicts the wait of roles that do not say how they share it", async () => {
        const team = await start({ app: {} });
        team.store("new");
        expect(await team.findings()).toEqual([expect.stringContaining("until the fleet says how they share it")]);
      });

      it("predicts the wait for a client that cannot follow", async () => {
        const team = await start();
        team.cutOff("w2");
        await team.desk.audit();
        team.store("new");
        expect(await team.findings()).toContain(
          "rotation-waits: role:db waits until role:app can follow, which waits for w2 to recover (max_unavailable of role:app); the old value of age:PW still works",
        );
      });

      it("predicts the wait for a client whose stage has no database and needs an approval", async () => {
        const stages = [STAGES[0], { name: "production", approval: "manual" }];
        const team = await start({ fleet: { stages }, rolesOf: { sdb: ["db"], w1: ["app"] } });
        await team.desk.signal("promote", "role:app");
        await team.desk.reconcile();
        team.store("new");
        expect(await team.findings()).toContainEqual(expect.stringContaining("has not been released to production"));
      });

      it.each([
        ["roles only share a token", { app: {}, fleet: INDEPENDENT }],
        ["both roles are on one node", { rolesOf: { db: ["db", "app"] } }],
        ["the clients use another login", { app: { ...AFTER, resources: [holding({ PW: { secret_ref: "env:B" } })] } }],
      ])("says nothing if %s", async (_, fleet) => {
        const team = await start(fleet);
        team.store("new");
        expect(await team.findings()).toEqual([]);
      });
    });

  if (kind === "age")
    describe("a rekey", () => {
      function rekey({ desk, merge }) {
        const path = "roster/secrets/PW.age";
        const old = sha256Hex(desk.files[path]).slice(0, 12);
        const files = encrypted(desk, "encrypted again", "PW");
        const revision = sha256Hex(files[path]).slice(0, 12);
        desk.secrets[`age:PW@${revision}`] = desk.secrets[`age:PW@${old}`];
        merge(files, { "roster/secrets/rekeyed": `PW ${revision} ${old}\n` });
      }

      it("is planned as no rotation", async () => {
        const team = await start();
        rekey(team);
        expect(await team.findings()).toEqual([]);
      });

      it("needs no approval, unless it comes with another change", async () => {
        const team = await start({ fleet: { stages: [{ name: "production", approval: "manual" }] } });
        for (const unit of ["role:db", "role:app"]) await team.desk.signal("promote", unit);
        await team.desk.reconcile();

        rekey(team);
        team.edit("app", { ...LIMITED, resources: [holding({ PW, TAG: "2" })] });
        const { units } = (await team.desk.reconcile()).document;
        const standings = units.filter(({ targets }) => targets > 0).map(({ unit, standing }) => `${unit} ${standing}`);
        expect(standings).toEqual(["role:db applied", "role:app staged"]);
      });

      it("does not stand in the way of a rollback", async () => {
        const team = await start({ app: AFTER });
        await team.releaseClient();
        rekey(team);
        await team.desk.reconcile();
        const { exit, text } = await team.desk.rollBack("role:app");
        expect(exit, text).toBe(0);
        expect(contentText(team.desk.nodes.get("w1").files.get("/etc/login").content)).not.toContain("TAG");
      });
    });

  describe("a rotation is not delayed", () => {
    it("for a client that follows it through a third role", async () => {
      const app = { rollout: { after: ["role:db", "role:worker"] } };
      const team = await start({ app, others: { worker: AFTER }, rolesOf: { ...ROLES_OF, k1: ["worker"] } });
      expect(await team.rotate("new")).toMatchObject({ exit: 0 });
      expect(team.values()).toEqual(["new", "new", "new", "new"]);
    });

    it("for a paused role that only shares a token", async () => {
      const team = await start({ app: AFTER, fleet: INDEPENDENT });
      await team.desk.signal("pause", "role:app");
      await team.rotate("new");
      expect(team.values()).toEqual(["new", "old", "old"]);
    });

    it.each([
      ["without max_unavailable", AFTER],
      ["that max_unavailable has room for", { rollout: { ...AFTER.rollout, max_unavailable: 2 } }],
    ])("for one unreachable client %s", async (_, app) => {
      const team = await start({ app });
      team.cutOff("w2");
      await team.rotate("new");
      expect(team.values()).toEqual(["new", "new", "old"]);
    });

    it("for a blocked client that uses the other of two logins", async () => {
      const team = await start({ app: { ...LIMITED, resources: [holding({ PW: { secret_ref: "env:B" } })] } });
      team.cutOff("w2");
      await team.rotate("new");
      expect(team.values()).toEqual(["new", "other", "other"]);
    });

    it.each([
      ["has drifted", (team) => putFile(team.desk.nodes.get("db"), "/etc/other", "by hand")],
      ["no longer answers", (team) => team.cutOff("db")],
    ])("for a client with a command, once the database has the new value and %s", async (_, happen) => {
      const db = { resources: [holding(), command, { type: "file", path: "/etc/other", content: "declared" }] };
      const rolesOf = { db: ["db"], w1: ["app"], k1: ["worker"] };
      const team = await start({ db, app: AFTER, others: { worker: { ...SETTING, ...AFTER } }, rolesOf });
      for (const unit of ["role:app", "role:worker"]) await team.desk.signal("pause", unit);
      await team.rotate("new");
      await team.desk.signal("start", "role:db", { reason: "leaked" });
      await team.desk.reconcile();

      happen(team);
      await team.desk.signal("resume", "role:worker");
      await team.desk.reconcile();
      expect(team.values()).toEqual(["new", "old", "new"]);
    });
  });
});
