import { describe, expect, it } from "vitest";
import { debianNode } from "../../../../src/adapters/memory/debian-node.ts";
import { contentText } from "../../../../src/model/text-content.ts";
import { putFile } from "../../../../src/simulation/files/file-operations.ts";
import { encrypted } from "../../../invariants/bad-days/site.ts";
import { failsOn } from "../../../support/github/team/shop.ts";
import { FleetDesk } from "../../../support/workspace/fleet-desk.ts";

const AFTER = { rollout: { after: ["role:db"] } };
const LIMITED = { rollout: { max_unavailable: 1, after: ["role:db"] } };
const ROLES_OF = { db: ["db"], w1: ["app"], w2: ["app"] };

describe.each(["env", "age"])("with an %s secret", (kind) => {
  const PW = { secret_ref: `${kind}:PW` };
  const holding = (vars = { PW }) => ({ type: "env", path: "/etc/login", vars });
  const command = { type: "command", id: "set", run: "set-password", unless: "test -e /etc/login", env: { PW } };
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
      const settings = { version: 2, generation: ++generation, secrets: { env: ["PW", "B"] }, ...fleet };
      desk.merge(Object.assign({ "roster/fleet.yaml": JSON.stringify(settings) }, ...files));
    };
    const roles = Object.entries({ db, app, ...others }).map(([name, keys]) => role(name, keys));
    merge(...Object.keys(rolesOf).map((name) => node(name)), ...roles);

    const team = {
      desk,
      rotate(value) {
        if (kind === "age") merge(encrypted(desk, `${value}-value`, "PW"));
        else desk.secrets["env:PW"] = `${value}-value`;
        return desk.reconcile();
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
      addClient(name) {
        desk.nodes.set(name, debianNode({ name }));
        merge(node(name, { roles: ["app"] }));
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
      const fleet = { stages: [{ name: "staging", match: ["class:s"] }, { name: "production" }] };
      const team = await start({ fleet, rolesOf: { sdb: ["db"], sw: ["app"], ...ROLES_OF } });
      team.cutOff("w2");
      await team.rotate("new");
      expect(team.values()).toEqual(["new", "new", "old", "old", "old"]);
    });

    it("while max_unavailable blocks its client, although that has a node to install", async () => {
      const team = await start();
      team.cutOff("w2");
      team.addClient("w3");
      await team.rotate("new");
      expect(contentText(team.desk.nodes.get("db").files.get("/etc/login").content)).toContain("old-value");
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

    it("while its client is paused, if it passes the password to a command", async () => {
      const team = await start({ db: SETTING, app: {} });
      await team.desk.signal("pause", "role:app");
      await team.rotate("new");
      expect(team.values()).toEqual(["old", "old", "old"]);

      await team.desk.signal("resume", "role:app");
      await team.desk.reconcile();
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

  describe("a rotation is not delayed", () => {
    it("for a paused role that only shares a token", async () => {
      const team = await start({ app: {} });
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

    it("once a client has the new value", async () => {
      const team = await start({ db: SETTING, app: {} });
      await team.desk.signal("pause", "role:db");
      team.cutOff("w2");
      await team.rotate("new");
      await team.desk.signal("pause", "role:app");
      await team.desk.signal("resume", "role:db");
      await team.desk.reconcile();
      expect(team.values()).toEqual(["new", "new", "old"]);
    });

    it.each([
      ["has drifted", (team) => putFile(team.desk.nodes.get("db"), "/etc/other", "by hand")],
      ["no longer answers", (team) => team.cutOff("db")],
    ])("for a client with a command, once the database has the new value and %s", async (_, happen) => {
      const db = { resources: [holding(), command, { type: "file", path: "/etc/other", content: "declared" }] };
      const rolesOf = { db: ["db"], w1: ["app"], k1: ["worker"] };
      const team = await start({ db, app: {}, others: { worker: SETTING }, rolesOf });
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
