import { describe, expect, it } from "vitest";
import { file, Staged } from "../run/staged-fleet.ts";

const WEB = "role:web";
const STAGES = [
  { name: "staging", match: ["label:env=staging"] },
  { name: "production", approval: "manual" },
];
const flat = () => new Staged({ stages: undefined });
const texts = (fleet, names = ["s", "p1", "p2"], path = "/etc/site") =>
  names.map((name) => String(fleet.text(name, path))).join(" ");
const site = (fleet, text, ...more) =>
  fleet.role([file("/etc/site", text, { template: "true" }), ...more], {
    syntax: "jinja",
    on_release: "remove",
    vars: { db: "dev" },
  });
const role = (name, version, resources = []) => ({
  [`host-roles/${name}.yaml`]: JSON.stringify({
    role: name,
    version: String(version),
    description: "Another role.",
    resources,
    on_release: "remove",
  }),
});
const group = (name, members, db) => ({
  [`roster/groups/${name}.yaml`]: JSON.stringify({ ...members, vars: { db } }),
});
const web = (fleet, more, names) => fleet.nodeFiles({ roles: ["web"], ...more }, names);
const label = (fleet, env, names) => web(fleet, { labels: { env } }, names);

function ship(fleet, files, ...deleted) {
  fleet.merge(files);
  fleet.desk.files = Object.fromEntries(Object.entries(fleet.desk.files).filter(([path]) => !deleted.includes(path)));
  return fleet.desk.reconcile();
}

async function rollBack({ desk }, more = {}) {
  const answer = await desk.rollBack(WEB, more);
  expect(answer.exit, answer.text).toBe(0);
  return answer;
}

describe("a file that web has taken over from another role", () => {
  const [PROXY, OTHER] = [file("/etc/proxy", "conf"), file("/etc/other", "other")];
  const first = (fleet) => ({
    ...site(fleet, "one"),
    ...role("proxy", 1, [PROXY, OTHER]),
    ...web(fleet, { roles: ["web", "proxy"] }),
  });

  it.each([
    ["that role left the nodes", (fleet) => [{ ...site(fleet, "two", PROXY), ...web(fleet, {}) }]],
    ["it was dropped there first", (fleet) => [role("proxy", 2, [OTHER]), site(fleet, "two", PROXY)]],
    ["it was added to web first", (fleet) => [site(fleet, "two", PROXY), role("proxy", 2, [OTHER])]],
  ])("stays and is named, if %s", async (_, commits) => {
    const fleet = flat();
    await ship(fleet, first(fleet));
    for (const files of commits(fleet)) fleet.merge(files);
    await fleet.desk.reconcile();
    expect((await rollBack(fleet)).text).toContain("file:/etc/proxy is not removed");
    expect([texts(fleet), texts(fleet, undefined, "/etc/proxy")]).toEqual(["one one one", "conf conf conf"]);
  });

  it("does not keep that role from removing its other files during the hold", async () => {
    const fleet = flat();
    await ship(fleet, first(fleet));
    await ship(fleet, site(fleet, "two"));
    await rollBack(fleet);
    await ship(fleet, role("proxy", 2, [PROXY]));
    expect(texts(fleet, undefined, "/etc/other")).toBe("null null null");
  });
});

it.each([
  ["healed", (fleet) => fleet.edit("p2", "/etc/site")],
  ["rebuilt", (fleet) => fleet.install("p2")],
])("production gets no release that a node has brought from staging, after that node was %s", async (_, damage) => {
  const fleet = new Staged({ stages: STAGES });
  await fleet.release({ ...site(fleet, "one"), ...label(fleet, "live"), ...label(fleet, "staging", ["s", "p2"]) });
  await fleet.stage(site(fleet, "two"));
  await fleet.stage(label(fleet, "live", ["p2"]));
  damage(fleet);
  await fleet.desk.audit();
  await fleet.desk.reconcile();
  await fleet.release(site(fleet, "three"));
  await rollBack(fleet);
  expect(texts(fleet)).toBe("two one one");
});

describe("a hold continues", () => {
  it("when the node whose variable was rolled back changes its stage", async () => {
    const fleet = new Staged({ stages: STAGES });
    const p2 = (env, db) => web(fleet, { labels: { env }, vars: { db } }, ["p2"]);
    await fleet.release({ ...site(fleet, "{{ db }}"), ...label(fleet, "staging", ["s"]), ...p2("live", "good") });
    await fleet.release(p2("live", "bad"));
    await rollBack(fleet);
    expect((await ship(fleet, p2("staging", "bad"))).text).toContain("Held by the rollback");
    expect(texts(fleet, ["p2"])).toBe("good");
  });

  it("while no node has the label of the resource that was rolled back", async () => {
    const fleet = flat();
    const primary = (text) => site(fleet, "same", file("/etc/x", text, { only: ["label:env=primary"] }));
    await ship(fleet, { ...primary("good"), ...label(fleet, "primary", ["p2"]) });
    await ship(fleet, primary("bad"));
    await rollBack(fleet);
    await ship(fleet, label(fleet, "replica", ["p2"]));
    expect((await ship(fleet, label(fleet, "primary", ["p1"]))).text).toContain("Held by the rollback");
    expect(texts(fleet, ["p1"], "/etc/x")).not.toBe("bad");
  });

  it("when its stage is renamed, and a repeated rollback goes no further", async () => {
    const fleet = new Staged({ stages: STAGES });
    await fleet.release({ ...site(fleet, "one"), ...label(fleet, "staging", ["s"]) });
    await fleet.stage(site(fleet, "two"));
    await fleet.stage(site(fleet, "three"));
    await rollBack(fleet, { stage: "staging" });
    fleet.fleet.stages = [{ ...STAGES[0], name: "test" }, STAGES[1]];
    await fleet.stage({});
    await rollBack(fleet, { stage: "test" });
    expect(texts(fleet)).toBe("two one one");
  });
});

describe("a new machine makes no release", () => {
  const LIVE = { match: ["label:env=live"] };

  async function withBadRelease() {
    const fleet = flat();
    await ship(fleet, { ...site(fleet, "good@{{ db }}"), ...label(fleet, "live"), ...group("live", LIVE, "live") });
    await ship(fleet, site(fleet, "bad@{{ db }}"));
    return fleet;
  }

  it("if it brings a group, which it keeps", async () => {
    const fleet = await withBadRelease();
    fleet.install("p3");
    await ship(fleet, { ...web(fleet, {}, ["p3"]), ...group("us", { nodes: ["p3"] }, "us") });
    await rollBack(fleet);
    expect(texts(fleet, ["p1", "p3"])).toBe("good@live good@us");
  });

  it("if it joins a group that was renamed", async () => {
    const fleet = await withBadRelease();
    await ship(fleet, group("production", LIVE, "live"), "roster/groups/live.yaml");
    fleet.install("p3");
    await ship(fleet, label(fleet, "live", ["p3"]));
    await rollBack(fleet);
    expect(texts(fleet, ["p1", "p3"])).toBe("good@live good@live");
  });

  it("if it has the name of an earlier one, with another address and other variables", async () => {
    const fleet = await withBadRelease();
    await ship(fleet, {}, "roster/nodes/p2.yaml");
    fleet.install("p2");
    await ship(fleet, web(fleet, { address: "p2-new.example.org", vars: { db: "new" } }, ["p2"]));
    expect((await fleet.desk.rollBack(WEB)).text).toContain("which is no release and would stay");
    await rollBack(fleet, { to: "v1" });
    expect(texts(fleet, ["p1", "p2"])).toBe("good@live good@new");
  });
});

it("a new machine does not keep a new group of the whole fleet that is rolled back", async () => {
  const fleet = flat();
  await ship(fleet, { ...site(fleet, "{{ db }}"), ...label(fleet, "live") });
  await ship(fleet, group("live", { match: ["label:env=live"] }, "bad"));
  fleet.install("p3");
  await ship(fleet, label(fleet, "live", ["p3"]));
  await rollBack(fleet);
  expect(texts(fleet, ["p1", "p3"])).toBe("dev dev");
});

it.each([
  ["selects a role that has gone with its nodes", "pg", ["host-roles/db.yaml"]],
  ["reads a label that its new peer lacks", "db", []],
])("a rollback is refused if the earlier template %s", async (_, peerRole, deleted) => {
  const fleet = flat();
  fleet.install("d1");
  fleet.install("d2");
  await ship(fleet, {
    ...site(fleet, '{% for one in nodes("role:db") %}{{ one.labels.zone }}{% endfor %}'),
    ...role("db", 1),
    ...fleet.nodeFiles({ roles: ["db"], labels: { zone: "a" } }, ["d1"]),
  });
  const files = { ...site(fleet, "bad"), ...role(peerRole, 1), ...fleet.nodeFiles({ roles: [peerRole] }, ["d2"]) };
  await ship(fleet, files, "roster/nodes/d1.yaml", ...deleted);
  const { exit, text } = await fleet.desk.rollBack(WEB);
  expect(text).toContain("cannot be rendered with today's nodes");
  expect([exit, texts(fleet)]).toEqual([2, "bad bad bad"]);
});

it("a release that failed only on a node that has left is verified once the others have it", async () => {
  const fleet = flat();
  const blocked = file("/etc/blocked", "x");
  await ship(fleet, site(fleet, "one"));
  fleet.edit("s", "/etc/blocked/inner");
  await ship(fleet, site(fleet, "two", blocked));
  await ship(fleet, {}, "roster/nodes/s.yaml");
  await ship(fleet, site(fleet, "three", blocked));
  await rollBack(fleet);
  expect(texts(fleet, ["p1", "p2"])).toBe("two two");
});
