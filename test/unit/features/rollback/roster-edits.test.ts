import { describe, expect, it } from "vitest";
import { file, Staged } from "../../engine/run/staged-fleet.ts";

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

describe("a file that another role had", () => {
  const [PROXY, OTHER] = [file("/etc/proxy", "conf"), file("/etc/other", "other")];

  /** The other role gets the file only after web's earlier release. */
  async function withProxy() {
    const fleet = flat();
    await ship(fleet, site(fleet, "one"));
    await ship(fleet, { ...role("proxy", 1, [PROXY, OTHER]), ...web(fleet, { roles: ["web", "proxy"] }) });
    return fleet;
  }

  it.each([
    ["that role left the nodes", (fleet) => [{ ...site(fleet, "two", PROXY), ...web(fleet, {}) }]],
    ["it was dropped there first", (fleet) => [role("proxy", 2, [OTHER]), site(fleet, "two", PROXY)]],
    ["it was added to web first", (fleet) => [site(fleet, "two", PROXY), role("proxy", 2, [OTHER])]],
  ])("is not removed by a rollback, if %s", async (_, commits) => {
    const fleet = await withProxy();
    for (const files of commits(fleet)) fleet.merge(files);
    await fleet.desk.reconcile();
    const { exit, text } = await fleet.desk.rollBack(WEB);
    expect(text).toContain("resources have moved between role:web and another role");
    expect([exit, texts(fleet, undefined, "/etc/proxy")]).toEqual([2, "conf conf conf"]);
  });

  it("is removed, if an earlier run had already taken it off the nodes", async () => {
    const fleet = await withProxy();
    await ship(fleet, role("proxy", 2, [OTHER]));
    await ship(fleet, site(fleet, "one", PROXY));
    await rollBack(fleet);
    expect(texts(fleet, undefined, "/etc/proxy")).toBe("null null null");
  });

  it("is removed, if that role had it on other nodes", async () => {
    const fleet = flat();
    fleet.install("d1");
    const d1 = fleet.nodeFiles({ roles: ["proxy"] }, ["d1"]);
    await ship(fleet, { ...site(fleet, "one"), ...role("proxy", 1, [PROXY, OTHER]), ...d1 });
    await ship(fleet, { ...role("proxy", 2, [OTHER]), ...site(fleet, "two", PROXY) });
    await rollBack(fleet);
    expect(texts(fleet, undefined, "/etc/proxy")).toBe("null null null");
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

  it("while no node has the label of a resource that was rolled back, although the rest is reverted", async () => {
    const fleet = flat();
    const both = (text, own) => site(fleet, text, file("/etc/x", own, { only: ["label:env=primary"] }));
    await ship(fleet, { ...both("good", "good"), ...label(fleet, "primary", ["p2"]) });
    await ship(fleet, both("bad", "bad"));
    await rollBack(fleet);
    await ship(fleet, label(fleet, "replica", ["p2"]));
    await ship(fleet, both("good", "bad"));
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

it("a hold ends with a revert that also takes the label of its resource off the last node", async () => {
  const fleet = flat();
  await ship(fleet, site(fleet, "one"));
  const trial = file("/etc/x", "bad", { only: ["label:env=canary"] });
  await ship(fleet, { ...site(fleet, "one", trial), ...label(fleet, "canary", ["p2"]) });
  await rollBack(fleet);
  await ship(fleet, { ...site(fleet, "one"), ...web(fleet, {}, ["p2"]) });
  await ship(fleet, site(fleet, "next"));
  expect(texts(fleet)).toBe("next next next");
});

it("a node with a new address goes back to its earlier variables", async () => {
  const fleet = flat();
  await ship(fleet, { ...site(fleet, "good@{{ db }}"), ...web(fleet, { vars: { db: "live" } }) });
  await ship(fleet, { ...site(fleet, "bad@{{ database }}"), ...web(fleet, { vars: { database: "live" } }) });
  await ship(fleet, web(fleet, { address: "p2-new.example.org", vars: { database: "live" } }, ["p2"]));
  await rollBack(fleet);
  expect(texts(fleet)).toBe("good@live good@live good@live");
});

it("a stage that replaces staging inherits none of its releases", async () => {
  const fleet = new Staged({ stages: STAGES });
  await fleet.release({ ...site(fleet, "one"), ...label(fleet, "staging", ["s"]) });
  await fleet.stage(site(fleet, "untested"));
  fleet.fleet.stages = [{ name: "canary", match: ["p1"], approval: "manual" }, STAGES[1]];
  await ship(fleet, site(fleet, "three"), "roster/nodes/s.yaml");
  for (const _ of fleet.fleet.stages) {
    await fleet.desk.signal("promote", WEB);
    await fleet.desk.reconcile();
  }
  await rollBack(fleet);
  expect(texts(fleet, ["p1", "p2"])).toBe("one one");
});

describe("a new machine makes no release", () => {
  const LIVE = { match: ["label:env=live"] };

  async function withBadRelease() {
    const fleet = flat();
    await ship(fleet, { ...site(fleet, "good@{{ db }}"), ...label(fleet, "live"), ...group("live", LIVE, "live") });
    fleet.install("d1");
    await ship(fleet, { ...site(fleet, "bad@{{ db }}"), ...fleet.nodeFiles({ roles: [] }, ["d1"]) });
    return fleet;
  }

  it("if it brings a group, which it keeps although a node of another role is in it too", async () => {
    const fleet = await withBadRelease();
    fleet.install("p3");
    await ship(fleet, { ...web(fleet, {}, ["p3"]), ...group("us", { nodes: ["p3", "d1"] }, "us") });
    await rollBack(fleet);
    expect(texts(fleet, ["p1", "p3"])).toBe("good@live good@us");
  });

  it.each([LIVE, { nodes: ["s", "p1", "p2", "p3"] }])("if it joins a group that was renamed: %j", async (members) => {
    const fleet = await withBadRelease();
    fleet.install("p3");
    const files = { ...label(fleet, "live", ["p3"]), ...group("production", members, "live") };
    await ship(fleet, files, "roster/groups/live.yaml");
    await rollBack(fleet);
    expect(texts(fleet, ["p1", "p3"])).toBe("good@live good@live");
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
  ["selects a role whose nodes have gone, and main does not", "pg", []],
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

it.each([
  ["has left", (fleet) => ship(fleet, {}, "roster/nodes/s.yaml")],
  ["has lost the role", (fleet) => ship(fleet, fleet.nodeFiles({ roles: [] }, ["s"]))],
])("a release that failed only on a node that %s is verified once the others have it", async (_, giveUp) => {
  const fleet = flat();
  const blocked = file("/etc/blocked", "x");
  await ship(fleet, site(fleet, "one"));
  fleet.edit("s", "/etc/blocked/inner");
  await ship(fleet, site(fleet, "two", blocked));
  await giveUp(fleet);
  await ship(fleet, site(fleet, "three", blocked));
  await rollBack(fleet);
  expect(texts(fleet, ["p1", "p2"])).toBe("two two");
});

describe("the earlier template gets its peers", () => {
  const PEERS = '{% for one in nodes("role:db") %}{{ one.name }}{{ one.labels.zone }}{% endfor %}';
  const d1 = (fleet, roles, labels) => fleet.nodeFiles({ roles, labels }, ["d1"]);

  async function withPeer() {
    const fleet = flat();
    for (const name of ["d1", "other"]) fleet.install(name);
    await ship(fleet, { ...site(fleet, `good:${PEERS}`), ...role("db", 1), ...d1(fleet, ["db"], { zone: "a" }) });
    return fleet;
  }

  it.each([
    ["their role was replaced, and its manifest stays", ["pg"], { zone: "a" }],
    ["their label was renamed", ["db"], { az: "a" }],
  ])("if %s, although an unrelated node has joined", async (_, roles, labels) => {
    const fleet = await withPeer();
    await ship(fleet, { ...site(fleet, "bad"), ...role("pg", 1), ...d1(fleet, roles, labels) });
    await ship(fleet, fleet.nodeFiles({ roles: [] }, ["other"]));
    await rollBack(fleet);
    expect(texts(fleet, ["p1"])).toBe("good:d1a");
  });

  it("as an empty list, if main has the same empty list", async () => {
    const fleet = await withPeer();
    await ship(fleet, { ...site(fleet, `bad:${PEERS}`), ...d1(fleet, [], {}) });
    await rollBack(fleet);
    expect(texts(fleet, ["p1"])).toBe("good:");
  });
});

describe("a node that gets another machine", () => {
  async function withBadRelease() {
    const fleet = flat();
    await ship(fleet, { ...site(fleet, "good@{{ db }}"), ...web(fleet, { vars: { db: "old" } }, ["p2"]) });
    await ship(fleet, site(fleet, "bad@{{ db }}"));
    return fleet;
  }

  it.each([true, false])("never gets the variables of the earlier one; it left in between: %s", async (hasLeft) => {
    const fleet = await withBadRelease();
    if (hasLeft) await ship(fleet, {}, "roster/nodes/p2.yaml");
    fleet.install("p2");
    await ship(fleet, web(fleet, { vars: { db: "new" } }, ["p2"]));
    for (const asked of [{}, { to: "v1" }]) {
      const { exit, text } = await fleet.desk.rollBack(WEB, asked);
      expect([exit, texts(fleet, ["p2"])], text).toEqual([2, "bad@new"]);
      expect(text).toContain("p2 is another machine now");
    }
  });

  it("keeps a variable that was corrected for it afterwards", async () => {
    const fleet = await withBadRelease();
    fleet.install("p2");
    await fleet.desk.audit();
    await fleet.desk.reconcile();
    await ship(fleet, web(fleet, { vars: { db: "new" } }, ["p2"]));
    expect((await fleet.desk.rollBack(WEB, { to: "v1" })).text).toContain("p2 is another machine now");
  });

  it.each([
    ["a new value that the role reads", { db: "new" }, ["null", true]],
    ["a variable that the role does not read", { db: "old", rack: "2" }, ["good@old", false]],
  ])("during a hold never gets an outdated variable: %s", async (_, vars, expected) => {
    const fleet = await withBadRelease();
    await rollBack(fleet);
    fleet.install("p2");
    fleet.merge(web(fleet, { vars }, ["p2"]));
    await fleet.desk.audit();
    const { text } = await fleet.desk.reconcile();
    const isNamed = text.replace(/\s+/g, " ").includes("would get the earlier one's vars.db");
    expect([texts(fleet, ["p2"]), isNamed], text).toEqual(expected);
  });

  it("does not block a rollback by changing its stage, because it keeps today's variables", async () => {
    const fleet = new Staged({ stages: [STAGES[0], { name: "production" }] });
    const live = group("live", { match: ["label:env=production"] }, "live");
    const labels = { ...label(fleet, "staging", ["s"]), ...label(fleet, "production", ["p1", "p2"]) };
    await ship(fleet, { ...site(fleet, "good@{{ db }}"), ...labels, ...live });
    fleet.install("p2");
    await fleet.desk.audit();
    await ship(fleet, site(fleet, "bad@{{ db }}"));
    await ship(fleet, label(fleet, "staging", ["p2"]));
    await rollBack(fleet, { to: "v1" });
    expect(texts(fleet)).toBe("good@dev good@live good@dev");
  });

  it("goes back to its earlier variables, if those changed on the earlier machine", async () => {
    const fleet = await withBadRelease();
    await ship(fleet, web(fleet, { vars: { db: "wrong" } }, ["p2"]));
    fleet.install("p2");
    await fleet.desk.audit();
    await fleet.desk.reconcile();
    await rollBack(fleet);
    expect(texts(fleet, ["p2"])).toBe("bad@old");
  });
});

describe("a peer without the role stays as it is today", () => {
  const db = (fleet, name, more) => fleet.nodeFiles({ roles: ["db"], ...more }, [name]);
  const primary = (name) => group("primary", { nodes: [name] }, "x");
  const PEERS = '{% for one in nodes("group:primary") %}{{ one.name }} {{ one.vars.ip }}{% endfor %}';

  async function withBadRelease() {
    const fleet = flat();
    for (const name of ["d1", "d2"]) fleet.install(name);
    const nodes = { ...db(fleet, "d1", { vars: { ip: "old" } }), ...db(fleet, "d2", { vars: { ip: "spare" } }) };
    await ship(fleet, { ...site(fleet, `good ${PEERS}`), ...role("db", 1), ...nodes, ...primary("d1") });
    await ship(fleet, site(fleet, `bad ${PEERS}`));
    return fleet;
  }

  it.each([
    ["its variable", (fleet) => db(fleet, "d1", { vars: { ip: "new" } }), "good d1 new"],
    ["its group", () => primary("d2"), "good d2 spare"],
  ])("with %s, whose change is no release", async (_, edit, expected) => {
    const fleet = await withBadRelease();
    await ship(fleet, edit(fleet));
    expect((await fleet.desk.rollBack(WEB)).text).toContain("which is no release and would stay");
    await rollBack(fleet, { to: "v1" });
    expect(texts(fleet, ["p1"])).toBe(expected);
  });

  it("and its change during a hold does not keep a revert from ending that", async () => {
    const fleet = await withBadRelease();
    await rollBack(fleet);
    await ship(fleet, db(fleet, "d1", { vars: { ip: "new" } }));
    await ship(fleet, site(fleet, `good ${PEERS}`));
    expect(texts(fleet, ["p1"])).toBe("good d1 new");
  });
});

describe("after the nodes' own variable was renamed, a new node", () => {
  async function withNewNode(valueOn) {
    const fleet = flat();
    const nodes = (key) =>
      Object.assign({}, ...["s", "p1", "p2"].map((name) => web(fleet, { vars: { [key]: valueOn(name) } }, [name])));
    await ship(fleet, { ...site(fleet, "good@{{ db }}"), ...nodes("db") });
    await ship(fleet, { ...site(fleet, "good@{{ database }}"), ...nodes("database") });
    await ship(fleet, site(fleet, "bad@{{ database }}"));
    fleet.install("p3");
    await ship(fleet, web(fleet, { vars: { database: valueOn("p3") } }, ["p3"]));
    return fleet;
  }

  it("goes back with the value that all others had", async () => {
    const fleet = await withNewNode(() => "live");
    await rollBack(fleet);
    expect(texts(fleet, ["p1", "p3"])).toBe("good@live good@live");
  });

  it("never gets the role's default, if each had its own value", async () => {
    const fleet = await withNewNode((name) => name);
    expect((await fleet.desk.rollBack(WEB)).text).toContain("cannot be rendered with today's nodes");
    expect(texts(fleet, ["p1", "p3"])).toBe("bad@p1 bad@p3");
  });
});

it("a rollback never falls back to the peers of its time", async () => {
  const fleet = flat();
  const peers = (value) => `{% for one in nodes("label:env=${value}") %}{{ one.name }}{% endfor %}`;
  await ship(fleet, { ...site(fleet, `good ${peers("master")}`), ...label(fleet, "master", ["p1"]) });
  await ship(fleet, {
    ...site(fleet, `bad ${peers("primary")}`),
    ...label(fleet, "replica", ["p1"]),
    ...label(fleet, "primary", ["p2"]),
  });
  expect((await fleet.desk.rollBack(WEB)).text).toContain("cannot be rendered with today's nodes");
});

it("a later rollback does not name the revert of an earlier one as undone", async () => {
  const fleet = flat();
  for (const text of ["good", "bad"]) await ship(fleet, site(fleet, text));
  await rollBack(fleet);
  await ship(fleet, site(fleet, "good"));
  await ship(fleet, site(fleet, "good", file("/etc/x", "worse")));
  expect((await rollBack(fleet)).document.units[0].undoes).toHaveLength(1);
});

it("the rollback of a production variable leaves an earlier change of a staging variable", async () => {
  const fleet = new Staged();
  await fleet.release({
    ...site(fleet, "{{ db }}"),
    ...group("staging", { nodes: ["s"] }, "a"),
    ...group("live", { nodes: ["p1", "p2"] }, "good"),
  });
  await fleet.stage(group("staging", { nodes: ["s"] }, "b"));
  await fleet.release(group("live", { nodes: ["p1", "p2"] }, "bad"));
  await rollBack(fleet);
  expect(texts(fleet)).toBe("b good good");
});

it.each([
  ["no peer has joined", [], [0, "good d1"]],
  ["a peer has joined under the new name", ["d2"], [2, "bad d1,d2"]],
])("a rollback across a renamed role of peers loses none of them: %s", async (_, joining, expected) => {
  const fleet = flat();
  const peers = (name) => `{{ nodes("role:${name}") | map(attribute="name") | join(",") }}`;
  const member = (name, node) => fleet.nodeFiles({ roles: [name] }, [node]);
  fleet.install("d1");
  await ship(fleet, { ...site(fleet, `good ${peers("db")}`), ...role("db", 1), ...member("db", "d1") });
  const renamed = { ...site(fleet, `bad ${peers("pg")}`), ...role("pg", 1), ...member("pg", "d1") };
  await ship(fleet, renamed, "host-roles/db.yaml");
  for (const name of joining) {
    fleet.install(name);
    await ship(fleet, member("pg", name));
  }
  const { exit, text } = await fleet.desk.rollBack(WEB, { to: "v1" });
  expect([exit, texts(fleet, ["p1"])], text).toEqual(expected);
});

it("a release that was rolled back is not offered again for the nodes on which it changed nothing", async () => {
  const fleet = flat();
  const text = '{{ db }} {{ nodes("role:web") | length }}';
  await ship(fleet, site(fleet, `first ${text}`));
  await ship(fleet, site(fleet, `second ${text}`));
  fleet.install("p3");
  await ship(fleet, { ...web(fleet, { vars: { db: "wrong" } }, ["p2"]), ...web(fleet, {}, ["p3"]) });
  await rollBack(fleet);
  const { text: repeated } = await rollBack(fleet);
  expect(repeated.match(/--to \S+/g), repeated).toEqual(["--to v1"]);
});
