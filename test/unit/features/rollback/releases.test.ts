import { describe, expect, it } from "vitest";
import { sha256Hex } from "../../../../src/kit/digest.ts";
import { failsOn } from "../../../support/github/team/shop.ts";
import { file, Staged } from "../../engine/run/staged-fleet.ts";

const WEB = "role:web";
const JINJA = {};
const TEMPLATE = { template: "true" };
const BROKEN = file("/etc/broken", "x", { owner: "nosuch" });
const site = (content, ...more) => [file("/etc/site", content), ...more];
const sites = (fleet) => [...fleet.desk.nodes.keys()].map((name) => fleet.text(name, "/etc/site")).join(" ");
const offline = (node) => [{ node, fault: "unreachable" }];

async function merged(...versions) {
  const fleet = new Staged({ stages: undefined });
  for (const resources of versions) await fleet.stage(fleet.role(resources));
  return fleet;
}

async function staged(...versions) {
  const fleet = new Staged();
  for (const resources of versions) await fleet.release(fleet.role(resources));
  return fleet;
}

async function rollBack({ desk }, more = {}, exit = 0) {
  const answer = await desk.rollBack(WEB, more);
  expect(answer.exit, answer.text).toBe(exit);
  return answer;
}

async function expectRefusal(fleet, code, more = {}) {
  const { observed } = fleet.desk.refs;
  fleet.desk.sent.length = 0;
  const { document, text } = await rollBack(fleet, more, 2);
  expect([document.error.code, fleet.desk.sent, fleet.desk.refs.observed === observed], text).toEqual([code, [], true]);
  return text;
}

function rotate(fleet, name, value) {
  const text = `-----BEGIN AGE ENCRYPTED FILE-----\n${btoa(`age-encryption.org/v1\n${value}`)}\n-----END AGE ENCRYPTED FILE-----\n`;
  fleet.desk.secrets = { ...fleet.desk.secrets, [`age:${name}@${sha256Hex(text).slice(0, 12)}`]: value };
  return { [`roster/secrets/${name}.age`]: text };
}

describe("the list of releases", () => {
  it("has each release of each stage once, and neither peers nor rotations", async () => {
    const fleet = new Staged();
    const version = (tag, ...more) =>
      fleet.role([file("/etc/site", `${tag} {{ nodes("all") | length }} {{ pw }}`, TEMPLATE), ...more], {
        ...JINJA,
        vars: { pw: { secret_ref: "age:pw" } },
      });
    await fleet.release({ ...version("a"), ...rotate(fleet, "pw", "first-password") });
    await fleet.release(version("b"));
    fleet.install("p3");
    await fleet.release(fleet.nodeFiles({ roles: ["web"] }, ["p3"]));
    await fleet.release(rotate(fleet, "pw", "second-password"));
    await fleet.stage(version("c", BROKEN));
    const { releases } = (await fleet.desk.log(WEB)).document;
    expect(releases.map(({ stage, version, state, nodes }) => `${stage} v${version} ${state} ${nodes}`)).toEqual([
      "staging v3 failed ",
      "staging v2 verified s",
      "staging v1 verified ",
      "production v2 verified p1,p2,p3",
      "production v1 verified ",
    ]);
    await rollBack(fleet, { to: "v1" });
    expect(new Set(sites(fleet).match(/\w \d \S+/g))).toEqual(new Set(["a 4 second-password"]));
    expect(await fleet.desk.audit()).toMatchObject({ exit: 0 });
  });
});

describe("without --to, a rollback", () => {
  it("changes nothing after a release that failed on its canary, and offers the release before", async () => {
    const fleet = await merged(site("old"), site("good"), site("failed", BROKEN));
    const text = await expectRefusal(fleet, "ambiguous-rollback");
    expect(text).toMatch(/version 3 .* failed, and the fleet still runs version 2 /);
    expect(text).toContain('rollcall rollback role:web --to v1 --reason "…" (undoes commit');
    await rollBack(fleet, { to: "v1" });
    await rollBack(fleet);
    expect(sites(fleet)).toBe("old old old");
  });

  it("returns the canary of a release that failed on the second node", async () => {
    const fleet = await merged(site("old"), site("good"));
    fleet.desk.faults = [failsOn("p2"), failsOn("s")];
    await fleet.stage(fleet.role(site("bad")));
    fleet.desk.faults = [];
    expect(sites(fleet)).toContain("bad");
    await rollBack(fleet);
    expect(sites(fleet)).toBe("good good good");
  });

  it("skips a release that was canceled after its canary", async () => {
    const fleet = await merged(site("good"));
    fleet.desk.afterVisit = () => fleet.desk.signal("cancel", WEB);
    await fleet.stage(fleet.role(site("doubtful")));
    expect(sites(fleet).match(/doubtful/g)).toHaveLength(1);
    fleet.merge(fleet.role(site("bad")));
    await fleet.desk.signal("start", WEB);
    await fleet.desk.reconcile();
    expect(sites(fleet)).toBe("bad bad bad");
    await rollBack(fleet);
    expect(sites(fleet)).toBe("good good good");
  });

  it("takes production along after staging has returned", async () => {
    const fleet = await staged(site("old"), site("good"), site("bad"));
    expect((await rollBack(fleet, { stage: "staging" })).text).toContain("stays: production still runs version 3");
    expect((await rollBack(fleet)).text).not.toContain("stays");
    expect(sites(fleet)).toBe("good good good");
  });

  it("returns to a version that was rolled back once, and released again later", async () => {
    const fleet = await merged(site("one"), site("two"));
    await rollBack(fleet);
    for (const text of ["one", "two", "three"]) await fleet.stage(fleet.role(site(text)));
    await rollBack(fleet);
    expect(sites(fleet)).toBe("two two two");
  });

  it("does not hold the fix again when it is repeated for a node that was offline", async () => {
    const fleet = await staged(site("tag=1"), site("tag=2"));
    fleet.desk.faults = offline("p1");
    await rollBack(fleet, {}, 4);
    await fleet.stage(fleet.role(site("tag=3")));
    fleet.desk.faults = [];
    expect((await rollBack(fleet)).document.units[0].held).toBe(false);
    expect(sites(fleet)).toBe("tag=3 tag=1 tag=1");
  });
});

describe("--to", () => {
  it.each(["v1", "commit"])("returns across several releases with %s, and holds all of them", async (name) => {
    const fleet = await staged(site("a=1 b=1"), site("a=2 b=1"), site("a=2 b=2"));
    const { document } = await rollBack(fleet, { to: name === "v1" ? name : fleet.desk.commitBefore(2) });
    expect([sites(fleet).match(/2/), document.units[0].undoes.length]).toEqual([null, 2]);
    await fleet.stage(fleet.role(site("a=2 b=3")));
    expect(fleet.text("s", "/etc/site")).toBe("a=1 b=1");
    await fleet.stage(fleet.role(site("a=3 b=3")));
    expect(fleet.text("s", "/etc/site")).toBe("a=3 b=3");
  });

  it("goes further back during a hold, and the hold then covers both releases", async () => {
    const fleet = await merged(site("a=1 b=1"), site("a=2 b=1"), site("a=2 b=2"));
    await rollBack(fleet);
    await rollBack(fleet, { to: "v1" });
    await fleet.stage(fleet.role(site("a=2 b=1")));
    await fleet.stage(fleet.role(site("a=1 b=2")));
    expect(fleet.text("s", "/etc/site")).toBe("a=1 b=1");
  });

  it("refuses an unknown, failed, newer or too old release", async () => {
    const good = Array.from({ length: 11 }, (_, index) => site(`good${index}`));
    const fleet = await merged(...good, site("failed", BROKEN), site("bad"));
    const refusal = (to) => expectRefusal(fleet, "unknown-release", { to });
    expect(await refusal("latest")).toContain("--to takes a version such as v3");
    expect(await refusal("v99")).toContain("v99 is not among the last 10 releases");
    expect(await refusal("pr:7")).toContain("#7 is not among the last 10 releases");
    expect(await refusal("0123456789ab")).toContain("is not a commit on main");
    expect(await refusal("v12")).toContain("the fleet has not verified v12");
    expect(await refusal("v2")).toContain("v2 is not among the last 10 releases");
    expect(await refusal(fleet.desk.commitBefore(11))).toContain("is not among the last 10 releases");
    await expectRefusal(fleet, "nothing-to-roll-back", { to: "v13" });
    await rollBack(fleet, { to: "v3" });
    expect(sites(fleet)).toBe("good2 good2 good2");
    expect(await refusal("v5")).toContain("is newer than what the fleet runs");
  });

  it("refuses a release that one stage has skipped, and offers the other stage", async () => {
    const fleet = await staged(site("one"));
    await fleet.stage(fleet.role(site("two")));
    await fleet.release(fleet.role(site("three")));
    const text = await expectRefusal(fleet, "unknown-release", { to: "v2" });
    expect(text).toContain("production has not verified v2");
    expect(text).toContain("--to v2 --stage staging");
  });

  it("refuses a version that several releases share", async () => {
    const fleet = new Staged({ stages: undefined }, { roles: ["web"], vars: { tag: "1" } });
    await fleet.stage(fleet.role([file("/etc/site", "{{ tag }}", TEMPLATE)], JINJA));
    for (const tag of ["2", "3"]) await fleet.stage(fleet.nodeFiles({ roles: ["web"], vars: { tag } }));
    expect(await expectRefusal(fleet, "ambiguous-rollback", { to: "v1" })).toContain("3 releases of role:web");
  });

  it("refuses to cross a step without rollback that a later release no longer declares", async () => {
    const migration = { type: "command", run: "migrate", creates: "/etc/done" };
    const fleet = await merged(site("one"), site("two", migration), site("three"));
    expect(await expectRefusal(fleet, "irreversible-release", { to: "v1" })).toContain("--to v1 --allow-irreversible");
    await rollBack(fleet, { to: "v1", allowsIrreversible: true });
    expect(sites(fleet)).toBe("one one one");
  });
});

describe("a rollback and a secret", () => {
  const secret = (name) => ({ secret_ref: `age:${name}` });
  const withPassword = (fleet, tag) =>
    fleet.role([file("/etc/site", `${tag}-{{ pw }}`, TEMPLATE)], { ...JINJA, vars: { pw: secret("pw") } });
  const env = (fleet, vars) => fleet.role([{ type: "env", path: "/etc/site", vars }]);

  async function released() {
    const fleet = new Staged({ stages: undefined });
    await fleet.stage({ ...withPassword(fleet, "good"), ...rotate(fleet, "pw", "first") });
    await fleet.stage(withPassword(fleet, "bad"));
    return fleet;
  }

  it("a node that returns after a rotation was merged goes back with the value that it has", async () => {
    const fleet = await released();
    fleet.desk.faults = offline("p1");
    await rollBack(fleet, {}, 4);
    fleet.desk.faults = [];
    await fleet.stage(rotate(fleet, "pw", "second"));
    expect(sites(fleet)).toBe("good-first good-first good-first");
    const { exit, text } = await fleet.desk.audit();
    expect([exit, text]).toEqual([1, expect.stringContaining("age:pw still has the value from before its rotation")]);
    expect(text).toContain("rollcall revert role:web");
    await fleet.stage(withPassword(fleet, "good"));
    expect([sites(fleet), (await fleet.desk.audit()).exit]).toEqual(["good-second good-second good-second", 0]);
  });

  it("a value that came with the release stays, and is named", async () => {
    const fleet = await released();
    await fleet.stage({ ...withPassword(fleet, "worse"), ...rotate(fleet, "pw", "mistyped") });
    const { text } = await rollBack(fleet);
    expect(sites(fleet)).toBe("bad-mistyped bad-mistyped bad-mistyped");
    expect(text).toContain("stays: the secret age:pw keeps its newer value");
  });

  it("the public half of a rotated key pair stays with its private one", async () => {
    const fleet = new Staged({ stages: undefined });
    const pair = (name) => ({
      ...fleet.nodeFiles({ roles: ["web"], vars: { key: secret("key"), key_public: `${name}.pub` } }),
      ...rotate(fleet, "key", name),
    });
    const version = (tag) => fleet.role([file("/etc/site", `${tag}-{{ key }}-{{ key_public }}`, TEMPLATE)], JINJA);
    await fleet.stage({ ...version("good"), ...pair("first") });
    await fleet.stage(version("bad"));
    await fleet.stage(pair("second"));
    await expectRefusal(fleet, "ambiguous-rollback");
    await rollBack(fleet, { to: "v1" });
    expect(fleet.text("p1", "/etc/site")).toBe("good-second-second.pub");
  });

  it("a rotation that is merged and not released does not keep it from going back", async () => {
    const fleet = await released();
    fleet.merge(rotate(fleet, "pw", "second"));
    expect((await rollBack(fleet)).text).not.toContain("keeps its newer value");
    expect(sites(fleet)).toBe("good-first good-first good-first");
  });

  it.each([
    ["unchanged", () => ({}), "first-key"],
    ["rotated since", (fleet) => rotate(fleet, "mail", "second-key"), "second-key"],
  ])("one that the release dropped comes back as main has it: %s", async (_, meanwhile, value) => {
    const fleet = new Staged({ stages: undefined });
    await fleet.stage({ ...env(fleet, { TAG: "1", MAIL: secret("mail") }), ...rotate(fleet, "mail", "first-key") });
    await fleet.stage(env(fleet, { TAG: "2" }));
    await fleet.stage(meanwhile(fleet));
    await rollBack(fleet);
    expect(fleet.text("p1", "/etc/site")).toContain(value);
    fleet.edit("p1", "/etc/site");
    await fleet.desk.audit();
    await fleet.desk.reconcile();
    expect(fleet.text("p1", "/etc/site")).toContain(value);
  });

  it.each([
    ["before the request", true],
    ["while a node is offline", false],
  ])("one that main removes %s is named, and no node counts as rolled back without it", async (_, isEarly) => {
    const fleet = new Staged({ stages: undefined });
    await fleet.stage({ ...env(fleet, { TAG: "1", MAIL: secret("mail") }), ...rotate(fleet, "mail", "first-key") });
    await fleet.stage(env(fleet, { TAG: "2" }));
    fleet.desk.faults = offline("p1");
    if (!isEarly) await rollBack(fleet, {}, 4);
    fleet.desk.faults = [];
    fleet.merge({});
    fleet.desk.files = Object.fromEntries(Object.entries(fleet.desk.files).filter(([path]) => !path.endsWith(".age")));
    expect((await fleet.desk.reconcile()).text).not.toContain("restored version");
    expect(await expectRefusal(fleet, "not-restorable")).toContain("needs age:mail, which main no longer has");
    expect(fleet.text("p1", "/etc/site")).not.toContain("first-key");
  });

  it.each([
    ["a rotation that was merged meanwhile", []],
    ["an account that the rollback does not restore", [{ type: "user", name: "eve" }]],
  ])("the interrupted change of another role is not blamed for %s", async (_, accounts) => {
    const fleet = new Staged({ stages: undefined }, { roles: ["web", "zone"] });
    const zone = (version) => ({
      "host-roles/zone.yaml": JSON.stringify({
        role: "zone",
        version: String(version),
        description: "Zone.",
        resources: [file("/etc/zone", `v${version}`)],
      }),
    });
    const web = (TAG, more) =>
      fleet.role([{ type: "env", path: "/etc/site", vars: { TAG, PW: secret("pw") } }, ...more]);
    await fleet.stage({ ...zone(1), ...web("one", accounts), ...rotate(fleet, "pw", "first") });
    await fleet.stage(
      web(
        "two",
        accounts.map((one) => ({ ...one, state: "absent" })),
      ),
    );
    const at = { step: 0, operation: 0 };
    fleet.desk.faults = [{ node: "p1", on: { kind: "change" }, fault: "link-lost", at, orphan: "finishes" }];
    await fleet.stage(zone(2));
    fleet.desk.faults = offline("p1");
    await rollBack(fleet, {}, 4);
    fleet.desk.faults = [];
    const { text } = await fleet.stage(accounts.length === 0 ? rotate(fleet, "pw", "second") : {});
    expect(text).not.toContain("it broke");
    expect([fleet.text("p1", "/etc/zone"), fleet.text("p1", "/etc/site")]).toEqual([
      "v2",
      expect.stringContaining("one"),
    ]);
  });
});

it("after a revert has ended the hold, a repair that fails is tried once", async () => {
  const fleet = await merged(site("good"), site("bad"));
  await rollBack(fleet);
  await fleet.stage(fleet.role(site("good")));
  fleet.edit("p1", "/etc/site");
  fleet.desk.faults = [{ ...failsOn("p1"), done: true }];
  const attempts = async () => {
    fleet.desk.sent.length = 0;
    await fleet.desk.apply();
    return fleet.desk.sent.filter(({ steps }) => steps.some(({ resource }) => resource === "file:/etc/site")).length;
  };
  await attempts();
  fleet.edit("p1", "/etc/site");
  fleet.desk.faults = [failsOn("p1")];
  expect(await attempts()).toBe(1);
});
