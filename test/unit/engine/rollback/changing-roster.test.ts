import { describe, expect, it } from "vitest";
import { file, Staged } from "../run/staged-fleet.ts";

const WEB = "role:web";
const TEMPLATE = { template: "true" };
const JINJA = { syntax: "jinja", on_release: "remove" };
const sites = (fleet, names = ["s", "p1", "p2"]) => names.map((name) => fleet.text(name, "/etc/site")).join(" ");
const site = (fleet, text, ...more) => fleet.role([file("/etc/site", text, TEMPLATE), ...more], JINJA);

function remove({ desk }, path) {
  desk.files = Object.fromEntries(Object.entries(desk.files).filter(([one]) => one !== path));
}

async function leave(fleet, name, files = {}) {
  fleet.merge(files);
  remove(fleet, `roster/nodes/${name}.yaml`);
  return fleet.desk.reconcile();
}

async function withSpareNode() {
  const fleet = new Staged({ stages: undefined });
  fleet.install("spare");
  await fleet.stage({ ...site(fleet, "good"), ...fleet.nodeFiles({ roles: [] }, ["spare"]) });
  return fleet;
}

async function rollBack({ desk }, more = {}) {
  const answer = await desk.rollBack(WEB, more);
  expect(answer.exit, answer.text).toBe(0);
  return answer;
}

describe("after a node has left the roster", () => {
  it("a rollback restores a Jinja role", async () => {
    const fleet = await withSpareNode();
    await leave(fleet, "spare");
    await fleet.stage(site(fleet, "bad"));
    await rollBack(fleet);
    expect([sites(fleet), (await fleet.desk.audit()).exit]).toEqual(["good good good", 0]);
  });

  it("a hold continues, and repairs and new machines get the earlier release", async () => {
    const fleet = await withSpareNode();
    await fleet.stage(site(fleet, "bad"));
    await rollBack(fleet);
    expect((await leave(fleet, "spare")).text).toContain("Held by the rollback");
    fleet.edit("p1", "/etc/site");
    fleet.install("p2");
    fleet.install("p3");
    expect((await fleet.desk.audit()).exit).toBe(1);
    await fleet.stage(fleet.nodeFiles({ roles: ["web"] }, ["p3"]));
    expect(sites(fleet, ["s", "p1", "p2", "p3"])).toBe("good good good good");
  });

  it("the earlier release loses it as a peer, although that release names it as its canary", async () => {
    const fleet = new Staged({ stages: undefined });
    const peers = (tag, more = {}) =>
      fleet.role([file("/etc/site", `${tag}:{{ nodes("role:web") | length }}`, TEMPLATE)], { ...JINJA, ...more });
    await fleet.stage(peers("good", { rollout: { canary: "p2" } }));
    await leave(fleet, "p2", peers("bad"));
    await rollBack(fleet);
    expect(sites(fleet, ["s", "p1"])).toBe("good:2 good:2");
  });
});

it("a rollback finds the peers that it selects by a role which was renamed since", async () => {
  const fleet = new Staged({ stages: undefined });
  const database = (role) => ({
    [`host-roles/${role}.yaml`]: JSON.stringify({ role, version: "1", description: "Data.", resources: [] }),
    ...fleet.nodeFiles({ roles: ["web", role] }, ["p1"]),
    ...site(fleet, `${role}={{ nodes("role:${role}") | map(attribute="name") | join }}`),
  });
  await fleet.stage(database("db"));
  fleet.merge(database("pg"));
  remove(fleet, "host-roles/db.yaml");
  await fleet.desk.reconcile();
  await rollBack(fleet);
  expect(sites(fleet)).toBe("db=p1 db=p1 db=p1");
});

it.each([
  ["is removed on release", "/etc/extra", []],
  ["is in a purged directory", "/etc/parts/extra", [{ type: "directory", path: "/etc/parts", purge: "true" }]],
])(
  "a rollback keeps and names a file that its target declared with its own roster, and that %s",
  async (_, path, more) => {
    const fleet = await withSpareNode();
    await fleet.stage(site(fleet, "good", ...more, file(path, "x", { when: 'nodes("all") | length == 4' })));
    await leave(fleet, "spare", site(fleet, "bad", ...more, file(path, "x")));
    const { text } = await rollBack(fleet);
    expect(text).toContain(`file:${path} is not removed`);
    await fleet.desk.audit();
    await fleet.desk.reconcile();
    expect([sites(fleet), fleet.text("p1", path)]).toEqual(["good good good", "x"]);
  },
);
