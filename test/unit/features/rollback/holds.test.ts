import { describe, expect, it } from "vitest";
import { file, Staged } from "../../engine/run/staged-fleet.ts";

const JINJA = {};
const TEMPLATE = { template: "true" };
const site = (content, ...more) => [file("/etc/site", content), ...more];
const texts = (fleet, path = "/etc/site") => [...fleet.desk.nodes.keys()].map((name) => fleet.text(name, path));
const group = (vars) => ({ "roster/groups/all.yaml": JSON.stringify({ match: ["all"], vars }) });

/** Releases each version on a fleet without stages, and rolls the last one back. */
async function rolledBack(versions, more = {}, fleet = new Staged({ stages: undefined })) {
  for (const version of versions) await fleet.stage(Array.isArray(version) ? fleet.role(version, more) : version);
  const { exit, text } = await fleet.desk.rollBack("role:web");
  expect(exit, text).toBe(0);
  fleet.desk.sent.length = 0;
  return fleet;
}

async function expectHold(fleet, files) {
  const { exit, text } = await fleet.stage(files);
  expect([exit, fleet.desk.sent.flatMap(({ steps }) => steps)], text).toEqual([1, []]);
  expect(text).toContain("Held by the rollback of");
}

async function expectRelease(fleet, files, content) {
  const { exit, text } = await fleet.stage(files);
  expect([exit, new Set(texts(fleet))], text).toEqual([0, new Set([content])]);
}

describe("the hold stays if", () => {
  it.each([
    ["another line changes", "tag=1\nwait=1\n", "tag=2\nwait=1\n", "tag=2\nwait=2\n"],
    ["a comment is added", "tag=1\n", "tag=2\n", "# the tag\ntag=2\n"],
    ["the bad line is indented", "tag=1\n", "tag=2\n", "  tag=2\n"],
    ["the bad line gets a comment", "tag=1\n", "tag=2\n", "tag=2 # new\n"],
    ["one-line JSON changes elsewhere", '{"tag":1,"wait":1}', '{"tag":2,"wait":1}', '{"tag":2,"wait":2}'],
    ["a command line gets an option", "ExecStart=app -t 1", "ExecStart=app -t 2", "ExecStart=app -v -t 2"],
    ["a line was deleted", "a\nb\nc\n", "a\nc\n", "a\nc\nd\n"],
    ["a deleted line occurs elsewhere", "[a]\non\n[b]\non\n", "[a]\n[b]\non\n", "[a]\n[b]\non\nx\n"],
    ["two lines were swapped", "allow x\ndeny all\n", "deny all\nallow x\n", "deny all\nallow y\n"],
    ["a value is corrected, and a deleted line is not", "tag=1\nguard\n", "tag=2\n", "tag=3\n"],
    ["only one of two values is corrected", "tag=1 pool=1", "tag=2 pool=2", "tag=3 pool=2"],
    ["the bad word changes its case", "debug=false", "debug=true", "debug=True"],
    ["the next tag comes with another edit", "tag=1 pool=1", "tag=2 pool=1", "tag=3 pool=2"],
  ])("%s", async (_, good, bad, next) => {
    const fleet = await rolledBack([site(good), site(bad)]);
    await expectHold(fleet, fleet.role(site(next)));
  });

  it("another service of the stack gets a new tag", async () => {
    const fleet = new Staged({ stages: undefined });
    const stack = (app, proxy) => ({
      ...fleet.role([{ type: "compose", name: "shop", source: "shop", path: "/opt/shop" }]),
      "host-roles/web/files/shop/compose.yaml": `services:\n  app: { image: "app:${app}" }\n  proxy: { image: "proxy:${proxy}" }\n`,
    });
    await rolledBack([stack(1, 1), stack(2, 1)], {}, fleet);
    await expectHold(fleet, stack(2, 2));
    await expectHold(fleet, stack(3, 2));
    expect(await fleet.stage(stack(3, 1))).toMatchObject({ exit: 0 });
    expect(fleet.text("p1", "/opt/shop/compose.yaml")).toContain("app:3");
  });

  it("a peer joins a list on the bad line, and ends with the revert after that", async () => {
    const peers = (tag) => [file("/etc/site", `${tag} {{ nodes("role:web") | length }}`, TEMPLATE)];
    const fleet = await rolledBack([peers("good"), peers("bad")], JINJA);
    fleet.install("p3");
    await fleet.stage(fleet.nodeFiles({ roles: ["web"] }, ["p3"]));
    expect(texts(fleet)).toEqual(["good 3", "good 3", "good 3", "good 4"]);
    await expectRelease(fleet, fleet.role(peers("good"), JINJA), "good 4");
  });

  it("the role leaves its last node, and comes back", async () => {
    const fleet = await rolledBack([site("good"), site("bad")]);
    for (const roles of [[], ["web"]]) await fleet.stage(fleet.nodeFiles({ roles }, ["s", "p1", "p2"]));
    expect(texts(fleet)).toEqual(["good", "good", "good"]);
  });

  it("the file is renamed", async () => {
    const fleet = await rolledBack([site("good"), site("bad")]);
    await expectHold(fleet, fleet.role([file("/etc/site2", "bad")]));
  });

  it("a binary is rebuilt", async () => {
    const fleet = new Staged({ stages: undefined });
    const binary = (build) => ({
      ...fleet.role([{ type: "file", path: "/etc/site", source: "app" }]),
      "host-roles/web/files/app": `${build}${"\0".repeat(300_000)}`,
    });
    await rolledBack([binary("a"), binary("b")], {}, fleet);
    await expectHold(fleet, binary("c"));
  });

  it("a file that the release added is renamed and edited", async () => {
    const fleet = await rolledBack([site("good"), site("good", file("/etc/limit", "0"))]);
    await expectHold(fleet, fleet.role(site("good", file("/etc/10-limit", "0 # none"))));
  });

  it("only the order of the resources was released, and another file changes", async () => {
    const [a, b] = [file("/etc/a", "a"), file("/etc/b", "b")];
    const fleet = await rolledBack([site("1", a, b), site("1", b, a)]);
    await expectHold(fleet, fleet.role(site("2", b, a)));
  });

  it("a failed fix is rolled back too, and then reverted to the first bad release", async () => {
    const fleet = await rolledBack([site("tag=1"), site("tag=2")]);
    await rolledBack([site("tag=3")], {}, fleet);
    expect(texts(fleet)).toEqual(["tag=1", "tag=1", "tag=1"]);
    await expectHold(fleet, fleet.role(site("tag=2")));
    await expectRelease(fleet, fleet.role(site("tag=4")), "tag=4");
  });

  it("main returns to a release that an earlier incident has rolled back", async () => {
    const fleet = await rolledBack([site("tag=1"), site("tag=2")]);
    await rolledBack([site("tag=3"), site("tag=4")], {}, fleet);
    await expectHold(fleet, fleet.role(site("tag=2")));
  });

  it("the next tag was merged before the rollback", async () => {
    const fleet = new Staged({ stages: undefined });
    for (const tag of [1, 2]) await fleet.stage(fleet.role(site(`tag=${tag}`)));
    fleet.merge(fleet.role(site("tag=3")));
    await rolledBack([], {}, fleet);
    await expectHold(fleet, fleet.role(site("tag=3", file("/etc/other", "1"))));
  });

  it.each([
    ["the role is renamed", "/etc/site", []],
    ["the role and its file are renamed", "/etc/site2", []],
    ["the file moves to another role", "/etc/site", ["web"]],
  ])("%s, and holds that role too until start", async (_, path, kept) => {
    const fleet = await rolledBack([site("good", file("/etc/own", "1")), site("bad", file("/etc/own", "1"))]);
    const heir = { role: "shop", version: "1", description: "Shop.", resources: [file(path, "bad")] };
    const web = fleet.role([file("/etc/own", "1")]);
    await expectHold(fleet, {
      ...web,
      ...fleet.nodeFiles({ roles: [...kept, "shop"] }),
      "host-roles/shop.yaml": JSON.stringify(heir),
    });
    expect(await fleet.desk.signal("start", "role:web")).toMatchObject({ exit: 0 });
    expect(await fleet.desk.reconcile()).toMatchObject({ exit: 0 });
    expect(fleet.text("p1", path)).toBe("bad");
  });
});

describe("the hold ends with", () => {
  it.each([
    ["the next tag", "image: app:1.4.0", "image: app:1.5.0", "image: app:1.5.1"],
    ["the next tag and digest", "app:1@sha256:aa", "app:2@sha256:bb", "app:3@sha256:cc"],
    ["a value that also occurs elsewhere", "a=1 b=3", "a=2 b=3", "a=3 b=3"],
    ["one value as before and one new", "a=1 b=1", "a=2 b=2", "a=1 b=3"],
    ["the deleted line", "a\nb\n", "a\n", "a\nb\n"],
  ])("%s", async (_, good, bad, next) => {
    const fleet = await rolledBack([site(good), site(bad)]);
    await expectRelease(fleet, fleet.role(site(next)), next);
  });

  it("the correction of a group's variable", async () => {
    const fleet = new Staged({ stages: undefined });
    const role = fleet.role([file("/etc/site", "pool={{ pool }}", TEMPLATE)], JINJA);
    await rolledBack([{ ...role, ...group({ pool: "good" }) }, group({ pool: "bad" })], {}, fleet);
    await expectHold(fleet, group({ pool: "bad", other: "1" }));
    await expectRelease(fleet, group({ pool: "fixed" }), "pool=fixed");
  });

  it("a correction after all nodes were replaced", async () => {
    const fleet = await rolledBack([site("tag=1"), site("tag=2")]);
    fleet.install("n1");
    await fleet.stage(fleet.nodeFiles({ roles: ["web"] }, ["n1"]));
    fleet.merge({});
    const gone = ["s", "p1", "p2"];
    for (const name of gone) fleet.desk.nodes.delete(name);
    const files = Object.entries(fleet.desk.files).filter(
      ([path]) => !gone.some((one) => path.endsWith(`/${one}.yaml`)),
    );
    fleet.desk.files = Object.fromEntries(files);
    await fleet.desk.reconcile();
    expect(texts(fleet)).toEqual(["tag=1"]);
    await expectRelease(fleet, fleet.role(site("tag=3")), "tag=3");
  });

  it("a revert that keeps the release's offboarding", async () => {
    const eve = { type: "user", name: "eve" };
    const fleet = await rolledBack([site("good", eve), site("bad", { ...eve, state: "absent" })]);
    await expectRelease(fleet, fleet.role(site("good", { ...eve, state: "absent" })), "good");
  });

  it("a correction for good, also if the old value is used again later", async () => {
    const fleet = await rolledBack([site("tag=1"), site("tag=2")]);
    for (const tag of [3, 4, 2]) await expectRelease(fleet, fleet.role(site(`tag=${tag}`)), `tag=${tag}`);
  });
});
