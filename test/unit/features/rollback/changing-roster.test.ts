import { describe, expect, it } from "vitest";
import { MemoryStore } from "../../../../src/simulation/adapters/observed/memory-store.ts";
import { file, Staged } from "../../engine/run/staged-fleet.ts";

const WEB = "role:web";
const TEMPLATE = { template: "true" };
const JINJA = { on_release: "remove" };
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

describe("a node that changes its stage", () => {
  const STAGES = [
    { name: "staging", match: ["label:env=staging"] },
    { name: "production", approval: "manual" },
  ];
  const placed = (fleet, env, ...names) => fleet.nodeFiles({ roles: ["web"], labels: { env } }, names);
  const releases = async ({ desk }) =>
    (await desk.log(WEB)).document.releases.map(({ stage, version, state }) => `${stage} v${version} ${state}`);

  /** Only staging gets the version `two`. */
  async function history(staging, text = (tag) => tag) {
    const fleet = new Staged({ stages: STAGES });
    const groups = Object.fromEntries(
      ["staging", "production"].map((env) => [
        `roster/groups/${env}.yaml`,
        `match: ["label:env=${env}"]\nvars: { db: ${env} }\n`,
      ]),
    );
    const nodes = { ...placed(fleet, "production", "s", "p1", "p2"), ...placed(fleet, "staging", ...staging) };
    await fleet.release({ ...site(fleet, text("one")), ...groups, ...nodes });
    await fleet.stage(site(fleet, text("two")));
    return fleet;
  }

  it("takes no release into production's list", async () => {
    const fleet = await history(["s", "p2"]);
    await fleet.release(site(fleet, "three"));
    const before = await releases(fleet);
    await fleet.stage(placed(fleet, "production", "p2"));
    expect(await releases(fleet)).toEqual(before);
    await rollBack(fleet);
    expect(sites(fleet)).toBe("two one one");
  });

  it("goes back from a release that its new stage never got", async () => {
    const fleet = await history(["s", "p2"]);
    await fleet.stage(placed(fleet, "production", "p2"));
    await rollBack(fleet);
    expect(sites(fleet)).toBe("one one one");
  });

  it("goes back with the variables of its new stage", async () => {
    const fleet = await history(["s", "p2"], (tag) => `${tag}@{{ db }}`);
    await fleet.release({ ...site(fleet, "three@{{ db }}"), ...placed(fleet, "production", "p2") });
    await rollBack(fleet, { to: "v1" });
    expect(sites(fleet)).toBe("one@staging one@production one@production");
  });

  it("gives no new machine of production its release", async () => {
    const fleet = await history(["s", "p2"]);
    await fleet.stage(placed(fleet, "production", "p2"));
    await fleet.stage(site(fleet, "three"));
    fleet.edit("p1", "/etc/site");
    await fleet.desk.audit();
    fleet.install("p3");
    await fleet.desk.reconcile();
    await fleet.stage(placed(fleet, "production", "p3"));
    expect(sites(fleet, ["p1", "p3"])).toBe("one one");
  });

  async function returnedInStaging() {
    const fleet = await history(["s"]);
    await fleet.stage({ ...site(fleet, "three"), ...placed(fleet, "staging", "p2") });
    await rollBack(fleet, { stage: "staging" });
    expect(sites(fleet)).toBe("two one two");
    await fleet.release(site(fleet, "four"));
    return fleet;
  }

  it("verifies nothing for production by going back in staging", async () => {
    const fleet = await returnedInStaging();
    await leave(fleet, "p2");
    await rollBack(fleet);
    expect(sites(fleet, ["s", "p1"])).toBe("two one");
  });

  it("needs --to if an earlier format did not record that", async () => {
    const fleet = await returnedInStaging();
    const { observed } = await new MemoryStore(fleet.desk.refs, { now: () => new Date() }).read();
    const marked = observed.paths.filter((path) => observed.read(path).includes('"moved"'));
    for (const path of marked)
      await fleet.desk.editObserved(
        path,
        observed
          .read(path)
          .replace(/"moved":\[[^\]]*\],?/, "")
          .replace(",}", "}"),
      );
    const { exit, text } = await fleet.desk.rollBack(WEB);
    expect([marked.length, exit, text]).toEqual([
      1,
      2,
      expect.stringContaining("cannot tell whether production verified"),
    ]);
    expect(text).toContain("--to v1");
  });
});

it("a clock that is ahead at the end of a hold does not make later releases count as rolled back", async () => {
  const fleet = new Staged({ stages: undefined });
  for (const text of ["one", "two"]) await fleet.stage(site(fleet, text));
  await rollBack(fleet);
  fleet.desk.nowMs += 3_600_000;
  await fleet.desk.signal("start", WEB);
  fleet.desk.nowMs -= 3_600_000;
  await fleet.desk.reconcile();
  for (const text of ["three", "four"]) await fleet.stage(site(fleet, text));
  await rollBack(fleet);
  expect(sites(fleet)).toBe("three three three");
  const { releases } = (await fleet.desk.log(WEB)).document;
  expect(releases.map(({ state }) => state)).toEqual(["rolled-back", "verified", "verified", "verified"]);
});

it("a release that ran after 150 other commits is still named by its own", async () => {
  const fleet = new Staged({ stages: undefined });
  const other = (version) => ({
    "host-roles/other.yaml": JSON.stringify({
      role: "other",
      version: String(version),
      description: "O.",
      resources: [],
    }),
  });
  await fleet.stage({ ...site(fleet, "good"), ...other(1) });
  fleet.merge(site(fleet, "bad"));
  for (let version = 2; version <= 151; version++) fleet.merge(other(version));
  await fleet.desk.reconcile();
  const { document } = await rollBack(fleet);
  expect(document.units[0].undoes.map(({ commit }) => commit)).toEqual([fleet.desk.commitBefore(150)]);
});
