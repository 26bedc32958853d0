import { describe, expect, it } from "vitest";
import { contentText } from "../../../../src/model/text-content.ts";
import { FleetDesk } from "../../../support/workspace/fleet-desk.ts";

const holding = (secret = "PW") => ({ type: "env", path: "/etc/login", vars: { PW: { secret_ref: `env:${secret}` } } });
const LIMITED = { rollout: { max_unavailable: 1, after: ["role:db"] } };
const ROLES_OF = { db: ["db"], w1: ["app"], w2: ["app"] };

async function start({ db = {}, app = LIMITED, fleet = {} } = {}) {
  const role = (name, keys) => JSON.stringify({ role: name, version: 1, resources: [holding()], ...keys });
  const node = (name, keys = {}) =>
    JSON.stringify({ name, class: name[0], address: `${name}.example.org`, roles: ROLES_OF[name], ...keys });
  const fleetFile = (generation) => JSON.stringify({ version: 2, generation, secrets: { env: ["PW", "B"] }, ...fleet });
  const desk = new FleetDesk(Object.keys(ROLES_OF), {
    "roster/fleet.yaml": fleetFile(1),
    ...Object.fromEntries(Object.keys(ROLES_OF).map((name) => [`roster/nodes/${name}.yaml`, node(name)])),
    "host-roles/db.yaml": role("db", db),
    "host-roles/app.yaml": role("app", app),
  });

  const team = {
    desk,
    rotate(value) {
      desk.secrets = { "env:PW": `${value}-value`, "env:B": "other-value" };
      return desk.reconcile();
    },
    values: () =>
      [...desk.nodes.values()].map(({ files }) => /(\w+)-value/.exec(contentText(files.get("/etc/login").content))[1]),
    cutOff(...names) {
      desk.faults = names.map((name) => ({ node: name, fault: "unreachable" }));
    },
    markDown(name) {
      const down = { reason: "broken", by: "ann", since: "2026-11-01T00:00:00Z", recheck: "never" };
      desk.merge({ "roster/fleet.yaml": fleetFile(2), [`roster/nodes/${name}.yaml`]: node(name, { down }) });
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
      /role:app, which needs the new value of env:PW but waits for w2 to recover.*the old value still works/,
    );

    team.markDown("w2");
    await team.rotate("new");
    expect(team.values()).toEqual(["new", "new", "old"]);
  });

  it("while no node of its client answers", async () => {
    const team = await start({ app: { rollout: { after: ["role:db"] } } });
    team.cutOff("w1", "w2");
    await team.rotate("new");
    expect(team.values()).toEqual(["old", "old", "old"]);

    team.cutOff();
    expect((await team.rotate("new")).exit).toBe(0);
    expect(team.values()).toEqual(["new", "new", "new"]);
  });

  it("while its client is paused, if it passes the password to a command", async () => {
    const env = { PW: { secret_ref: "env:PW" } };
    const command = { type: "command", id: "set", run: "set-password", unless: "test -e /etc/login", env };
    const team = await start({ db: { resources: [holding(), command] }, app: {} });
    await team.desk.signal("pause", "role:app");
    await team.rotate("new");
    expect(team.values()).toEqual(["old", "old", "old"]);

    await team.desk.signal("resume", "role:app");
    await team.rotate("new");
    expect(team.values()).toEqual(["new", "new", "new"]);
  });

  it("while only its own stage has been approved", async () => {
    const stages = [{ name: "production", approval: "manual" }];
    const team = await start({ fleet: { stages } });
    for (const unit of ["role:db", "role:app"]) await team.desk.signal("promote", unit);
    await team.rotate("old");

    await team.rotate("new");
    await team.desk.signal("promote", "role:db");
    await team.rotate("new");
    expect(team.values()).toEqual(["old", "old", "old"]);

    await team.desk.signal("promote", "role:app");
    await team.rotate("new");
    expect(team.values()).toEqual(["new", "new", "new"]);
  });

  it("until start gives a reason, which releases that one value", async () => {
    const team = await start();
    team.cutOff("w2");
    await team.rotate("new");
    expect(await team.desk.signal("start", "role:db", { reason: null })).toMatchObject({ exit: 2 });
    expect(await team.desk.signal("start", "role:db", { reason: "leaked" })).toMatchObject({ exit: 0 });
    await team.rotate("new");
    expect(team.values()).toEqual(["new", "old", "old"]);

    team.cutOff();
    await team.rotate("new");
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

  it("for one unreachable client without max_unavailable", async () => {
    const team = await start({ app: { rollout: { after: ["role:db"] } } });
    team.cutOff("w2");
    await team.rotate("new");
    expect(team.values()).toEqual(["new", "new", "old"]);
  });

  it("for a blocked client that uses the other of two logins", async () => {
    const team = await start({ app: { ...LIMITED, resources: [holding("B")] } });
    team.cutOff("w2");
    await team.rotate("new");
    expect(team.values()).toEqual(["new", "other", "other"]);
  });

  it("once a client has the new value", async () => {
    const env = { PW: { secret_ref: "env:PW" } };
    const command = { type: "command", id: "set", run: "set-password", unless: "test -e /etc/login", env };
    const team = await start({ db: { resources: [holding(), command] }, app: {} });
    await team.desk.signal("pause", "role:db");
    team.cutOff("w2");
    await team.rotate("new");
    await team.desk.signal("pause", "role:app");
    await team.desk.signal("resume", "role:db");
    await team.rotate("new");
    expect(team.values()).toEqual(["new", "new", "old"]);
  });
});
