import { describe, expect, it } from "vitest";
import { expiredRollouts } from "../../../../src/features/rollouts/history/retention.ts";
import { sha256Hex } from "../../../../src/kit/digest.ts";
import { readObservedState } from "../../../../src/observed/read-observed-state.ts";
import { NO_FILES } from "../../../../src/ports/no-files.ts";
import { ControllerKilled } from "../../../../src/simulation/adapters/faults.ts";
import { snapshotBranch } from "../../../../src/simulation/adapters/observed/memory-refs.ts";
import { failsOn } from "../../../support/github/team/shop.ts";
import { file, Staged } from "../../engine/run/staged-fleet.ts";

const WEB = "role:web";
const PRODUCTION = { stage: "production" };
const TEMPLATE = { template: "true" };
const site = (content, ...more) => [file("/etc/site", content), ...more];
const service = (more = {}) => [
  file("/etc/systemd/system/app.service", "[Service]\nExecStart=/bin/app\nExecReload=/bin/true\n"),
  { type: "systemd_unit", name: "app.service", state: "started", ...more },
];
const sites = (fleet) => [...fleet.desk.nodes.keys()].map((name) => fleet.text(name, "/etc/site")).join(" ");
const steps = ({ desk }) => desk.sent.flatMap(({ node, steps }) => steps.map((step) => ({ node, ...step })));
const operations = (fleet) => steps(fleet).flatMap((step) => step.operations);
const offline = (node) => [{ node, fault: "unreachable" }];

async function released(versions = [site("good"), site("bad")], more = {}, fleet = new Staged()) {
  for (const resources of versions) await fleet.release(fleet.role(resources, more));
  fleet.desk.sent.length = 0;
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
  const answer = await rollBack(fleet, more, 2);
  expect([answer.document.error.code, fleet.desk.sent, fleet.desk.refs.observed === observed]).toEqual([
    code,
    [],
    true,
  ]);
  return answer;
}

describe("a rollback", () => {
  it("returns every node, production first, and a second one goes no further", async () => {
    const fleet = await released([site("old"), site("good"), site("bad")]);
    const { text } = await rollBack(fleet);
    expect(text).toMatch(/3 of 3 nodes rolled back\n.*version 3 .* → version 2 /);
    expect(steps(fleet).map(({ node }) => node)).toEqual(["p1", "p2", "s"]);
    expect((await rollBack(fleet)).text).toMatch(/^Nothing changed.*next:\s+rollcall rollback role:web --to v1/s);
    expect(sites(fleet)).toBe("good good good");
    expect((await fleet.desk.board()).text).toContain("Held by the rollback of commit cccccccccccc (it is wrong)");
    expect((await fleet.desk.log(WEB)).text).toContain("rollback of p1, p2, s requested: it is wrong");
  });

  it.each([
    ["a freeze", ({ desk }) => desk.freeze("holidays")],
    ["a pause", ({ desk }) => desk.signal("pause", WEB)],
    ["a cancel", ({ desk }) => desk.signal("cancel", WEB)],
  ])("passes %s", async (_, hold) => {
    const fleet = await released();
    expect(await hold(fleet)).toMatchObject({ exit: 0 });
    await rollBack(fleet);
    expect(sites(fleet)).toBe("good good good");
  });

  it("asks for the stage while the next release waits, and holds that one", async () => {
    const fleet = await released();
    await fleet.stage(fleet.role(site("next")));
    expect((await expectRefusal(fleet, "ambiguous-stage")).text).toContain("--stage production");
    await rollBack(fleet, PRODUCTION);
    await fleet.desk.signal("promote", WEB, { reason: "now" });
    await fleet.desk.reconcile();
    expect(sites(fleet)).toBe("next good good");
  });

  it("moves only the node whose variable changed", async () => {
    const fleet = new Staged({ stages: undefined }, { roles: ["web"], vars: { tag: "1" } });
    for (const name of ["a", "b"]) await fleet.stage(fleet.role([file("/etc/site", `${name}{{ tag }}`, TEMPLATE)], {}));
    await fleet.stage(fleet.nodeFiles({ roles: ["web"], vars: { tag: "2" } }, ["p2"]));
    expect(sites(fleet)).toBe("b1 b1 b2");
    await rollBack(fleet);
    await fleet.desk.reconcile();
    expect(sites(fleet)).toBe("b1 b1 b1");
    await fleet.stage(fleet.nodeFiles({ roles: ["web"], vars: { tag: "3" } }, ["p2"]));
    expect(sites(fleet)).toBe("b1 b1 b3");
  });

  it("takes along a node that joined after the release", async () => {
    const fleet = await released();
    fleet.install("p3");
    await fleet.stage(fleet.nodeFiles({ roles: ["web"] }, ["p3"]));
    expect(sites(fleet)).toBe("bad bad bad bad");
    await rollBack(fleet);
    fleet.edit("p3", "/etc/site");
    await fleet.desk.audit();
    await fleet.desk.reconcile();
    expect(sites(fleet)).toBe("good good good good");
  });

  it("removes what the release created, tells its service, and names what stays", async () => {
    const added = [file("/etc/limit", "1"), file("/etc/theirs", "ours"), { type: "user", name: "worker" }];
    const fleet = await released([site("good", ...service())]);
    fleet.edit("p1", "/etc/theirs");
    await released([site("good", ...added, ...service({ reload_on: ["file:/etc/limit"] }))], {}, fleet);
    const { text } = await rollBack(fleet);
    expect(["/etc/limit", "/etc/theirs"].map((path) => fleet.text("p1", path))).toEqual([null, "ours"]);
    expect(JSON.stringify(operations(fleet))).toContain('"reload"');
    expect(text).toContain("stays: user:worker");
    expect(text).toContain("stays: file:/etc/theirs");
  });

  it("removes the line and the file to which the release has moved an id", async () => {
    const fleet = new Staged();
    for (const name of fleet.desk.nodes.keys()) fleet.edit(name, "/etc/site", "");
    const version = (number) => [
      { type: "line", id: "limit", path: "/etc/site", line: `limit=${number}` },
      file(`/etc/plugin-${number}`, "on", { id: "plugin" }),
    ];
    await released([version(1), version(2)], {}, fleet);
    await rollBack(fleet);
    const texts = ["/etc/site", "/etc/plugin-1", "/etc/plugin-2"].map((path) => fleet.text("p1", path));
    expect(texts).toEqual(["limit=1\n", "on", null]);
  });

  it("restores what the release purged from a directory, and removes what it added there", async () => {
    const tree = (name) => [{ type: "directory", path: "/etc/sites", purge: "true" }, file(`/etc/sites/${name}`, name)];
    const fleet = await released([tree("a"), tree("b")]);
    const texts = () => ["a", "b"].map((name) => fleet.text("p1", `/etc/sites/${name}`));
    expect(texts()).toEqual([null, "b"]);
    await rollBack(fleet);
    expect(texts()).toEqual(["a", null]);
  });

  it.each(["its own", "another role's"])("leaves data that the release added to %s purged directory", async (whose) => {
    const purged = [{ type: "directory", path: "/etc/app", purge: "true" }];
    const own = whose === "its own" ? purged : [];
    const fleet = new Staged({ stages: undefined }, { roles: ["base", "web"] });
    const base = { role: "base", version: "1", description: "Base.", resources: own === purged ? [] : purged };
    await fleet.stage({ "host-roles/base.yaml": JSON.stringify(base), ...fleet.role(site("good", ...own)) });
    const added = [
      file("/etc/app/seed", "first", { create_only: "true" }),
      ...["uploads", "empty"].map((name) => ({ type: "directory", path: `/etc/app/${name}` })),
      file("/etc/app/limit", "1"),
    ];
    await fleet.stage(fleet.role(site("bad", ...own, ...added)));
    fleet.edit("p1", "/etc/app/uploads/photo");
    const entries = () => fleet.desk.nodes.get("p1").files.list("/etc/app").toSorted();
    expect((await rollBack(fleet)).text).toMatch(/stays: file:\/etc\/app\/seed .* purge removes it once/);
    expect(entries()).toEqual(["empty", "seed", "uploads"]);
    expect(await fleet.desk.audit()).toMatchObject({ exit: 0 });
    fleet.edit("p1", "/etc/site");
    await fleet.desk.audit();
    await fleet.desk.reconcile(true);
    expect([sites(fleet), entries()]).toEqual(["good good good", ["empty", "seed", "uploads"]]);
    expect(fleet.text("p1", "/etc/app/uploads/photo")).toBe("by hand");
  });

  it("takes along a node whose first install is running", async () => {
    const fleet = new Staged({ stages: undefined });
    for (const text of ["good", "bad"]) await fleet.stage(fleet.role(site(text)));
    fleet.install("p3");
    let answer = null;
    fleet.desk.afterVisit = async () => {
      answer ??= await fleet.desk.rollBack(WEB);
    };
    await fleet.stage(fleet.nodeFiles({ roles: ["web"] }, ["p3"]));
    expect([answer.document.recorded, sites(fleet)]).toEqual([true, "good good good good"]);
  });

  it("takes along a node whose first install was killed", async () => {
    const fleet = await released();
    fleet.install("p3");
    fleet.desk.faults = [{ node: "p3", on: { kind: "change" }, fault: "controller-killed", at: "end", orphan: "dies" }];
    await expect(fleet.stage(fleet.nodeFiles({ roles: ["web"] }, ["p3"]))).rejects.toThrow(ControllerKilled);
    fleet.desk.faults = [];
    expect((await rollBack(fleet)).text).toContain("4 of 4 nodes rolled back");
    expect(sites(fleet)).toBe("good good good good");
  });

  it("keeps its hold after the restart of another role", async () => {
    const fleet = new Staged();
    const other = { role: "other", version: "1", description: "Test.", resources: service() };
    await fleet.stage({
      "host-roles/other.yaml": JSON.stringify(other),
      ...fleet.nodeFiles({ roles: ["other", "web"] }),
      ...fleet.role(site("good")),
    });
    await fleet.desk.signal("promote", "role:other");
    await released([site("good"), site("bad")], {}, fleet);
    await rollBack(fleet);
    expect(await fleet.desk.restart("role:other")).toMatchObject({ exit: 0 });
    await fleet.desk.reconcile();
    expect(sites(fleet)).toBe("good good good");
  });

  it("undoes a release that changed only the drain, and not the one before it", async () => {
    const resources = (text) => site(text, ...service());
    const drain = (name) => ({ drain: { out: `${name} out`, in: `${name} in` } });
    const fleet = await released([resources("old"), resources("good")], drain("right"));
    const drainOfRestart = async () => {
      fleet.desk.sent.length = 0;
      expect(await fleet.desk.restart(WEB)).toMatchObject({ exit: 0 });
      return [...new Set(operations(fleet).flatMap(({ run }) => /(\w+) out$/.exec(run ?? "")?.[1] ?? []))];
    };
    await released([resources("good")], drain("wrong"), fleet);
    expect(await drainOfRestart()).toEqual(["wrong"]);
    await rollBack(fleet);
    expect((await fleet.stage(fleet.role(resources("next"), drain("wrong")))).text).toContain(
      "main differs from the earlier release in drain or",
    );
    expect([sites(fleet), await drainOfRestart()]).toEqual(["good good good", ["right"]]);
    await released([resources("next")], drain("right"), fleet);
    await rollBack(fleet);
    expect(sites(fleet)).toBe("good good good");
  });

  it("does not let a removed administrator in again", async () => {
    const sudo = (names) => file("/etc/sudoers", names.map((name) => `${name} ALL=(ALL) ALL\n`).join(""));
    const fleet = await released([
      site("good", { type: "user", name: "eve" }, sudo(["eve", "root"])),
      site("bad", { type: "user", name: "eve", state: "absent" }, sudo(["root"])),
    ]);
    expect((await rollBack(fleet)).text).toContain("user:eve is not restored");
    await fleet.desk.audit();
    await fleet.desk.apply();
    expect(new Set(steps(fleet).map(({ resource }) => resource))).toEqual(new Set(["file:/etc/site"]));
  });

  it("counts an offline node against max_unavailable until it is left out, and that node follows", async () => {
    const rules = { rollout: { max_unavailable: "1" } };
    const fleet = await released([site("good", ...service()), site("bad", ...service())], rules);
    fleet.desk.faults = offline("p1");
    expect((await rollBack(fleet, {}, 1)).next).toEqual([
      `rollcall rollback ${WEB} --without p1 --reason "…" (undoes the release on the remaining nodes)`,
    ]);
    expect(sites(fleet)).toBe("good bad bad");
    await rollBack(fleet, { without: ["p1"] }, 4);
    expect(sites(fleet)).toBe("good bad good");
    await fleet.stage(fleet.role(site("fixed", ...service()), rules));
    fleet.desk.faults = [];
    await fleet.desk.reconcile(true);
    expect(sites(fleet)).toBe("fixed good good");
  });

  it("lists in a dry run exactly what it then does", async () => {
    const versions = ["good", "bad"].map((text) => site(text, ...service({ restart_on: ["file:/etc/site"] })));
    versions[1].unshift(file("/etc/limit", "1"));
    const fleet = await released(versions, { drain: { out: "take out", in: "put back" } });
    const { observed } = fleet.desk.refs;
    const { document } = await rollBack(fleet, { dryRun: true });
    expect([fleet.desk.sent, fleet.desk.refs.observed === observed]).toEqual([[], true]);
    expect((await rollBack(fleet)).document.units).toEqual(document.units);
    expect(document.units[0].nodes[0].changes).toHaveLength(3);
    const drains = operations(fleet).filter(({ run }) => /(take out|put back)$/.test(run ?? ""));
    expect([document.drains.length, drains.length]).toEqual([6, 6]);
  });

  it.each([
    [{}, "with an interruption"],
    [{ start_first: ["app"] }, "without interruption"],
  ])("to a stack with %j says in a dry run: %s", async (earlier, words) => {
    const fleet = new Staged();
    for (const [tag, keys] of [earlier, { start_first: ["app"] }].entries()) {
      const app = { image: `app:${tag}`, ports: ["127.0.0.1:3001:8000"], healthcheck: { test: "check" } };
      await fleet.release({
        ...fleet.role([{ type: "compose", name: "shop", source: "shop", ...keys }]),
        "host-roles/web/files/shop/compose.yaml": JSON.stringify({ services: { app: { ...app, restart: "always" } } }),
      });
    }
    expect((await rollBack(fleet, { dryRun: true })).text).toContain(`recreate compose:shop/app from app:0 ${words}`);
  });

  it.each(["begin", { step: 1, operation: 0 }, "end"])("is finished by the next run after a kill at %j", async (at) => {
    const fleet = await released([site("good"), site("bad", file("/etc/limit", "1"))]);
    await fleet.desk.freeze("incident");
    fleet.desk.faults = [{ node: "p1", on: { kind: "change" }, fault: "controller-killed", at, orphan: "dies" }];
    await expect(fleet.desk.rollBack(WEB)).rejects.toThrow(ControllerKilled);
    fleet.desk.faults = [];
    await fleet.desk.reconcile(true);
    expect([sites(fleet), fleet.text("p1", "/etc/limit")]).toEqual(["good good good", null]);
  });

  it("is carried out by the run that is still releasing", async () => {
    const fleet = new Staged({ stages: undefined });
    for (const text of ["old", "good"]) await fleet.stage(fleet.role(site(text)));
    fleet.desk.sent.length = 0;
    let answer = null;
    fleet.desk.afterVisit = async () => {
      answer = await fleet.desk.rollBack(WEB);
    };
    await fleet.stage(fleet.role(site("bad")));
    expect(answer).toMatchObject({ exit: 1, document: { recorded: true } });
    expect([sites(fleet), steps(fleet).length]).toEqual(["good good good", 2]);
  });

  it("stops at a node that fails, and tries it again only when asked", async () => {
    const fleet = await released();
    fleet.desk.faults = [
      { node: "p1", fault: "effect-fails", step: 0, operation: 0, code: "disk-full", detail: "", done: false },
    ];
    expect((await rollBack(fleet, {}, 1)).next).toEqual([
      expect.stringContaining(
        `rollcall rollback ${WEB} --reason "…" (undoes the release on the remaining nodes), or rollcall rollout start ${WEB} (gives up`,
      ),
    ]);
    fleet.desk.faults = [];
    await fleet.desk.reconcile();
    expect(fleet.text("p1", "/etc/site")).toBe("bad");
    await rollBack(fleet);
    expect(sites(fleet)).toBe("good good good");
  });

  it("that has failed does not keep a correction from the node", async () => {
    const fleet = await released();
    fleet.desk.faults = [failsOn("p1")];
    await rollBack(fleet, {}, 1);
    fleet.desk.faults = [];
    await fleet.release(fleet.role(site("fixed")));
    expect(sites(fleet)).toBe("fixed fixed fixed");
  });

  it("restores drained nodes that are all unhealthy", async () => {
    const versions = ["good", "bad"].map((text) => site(text, ...service({ restart_on: ["file:/etc/site"] })));
    const rules = { drain: { out: "take out", in: "put back" }, rollout: { max_unavailable: "1" } };
    const fleet = await released(versions, { ...rules, health: ["pg_isready"] });
    for (const [name, node] of fleet.desk.nodes)
      node.program = (_, run) => ({
        exitCode: Number(run === "pg_isready" && fleet.text(name, "/etc/site") === "bad"),
        output: "",
      });
    expect(await fleet.desk.audit()).toMatchObject({ exit: 1 });
    await rollBack(fleet);
    expect(sites(fleet)).toBe("good good good");
  });

  it("works while the revert is merged and waits for its stage", async () => {
    const fleet = await released();
    await fleet.stage(fleet.role(site("good")));
    await rollBack(fleet, PRODUCTION);
    expect(sites(fleet)).toBe("good good good");
    expect(await fleet.desk.reconcile()).toMatchObject({ exit: 0 });
  });

  it.each([
    ["before the revert has reached a stage", false, "rollcall rollback role:web"],
    ["after the revert has reached staging", true, "rollcall rollback role:web --stage production"],
  ])("is advised before the end of a freeze that began %s", async (_, isStaged, command) => {
    const fleet = await released();
    if (isStaged) await fleet.stage(fleet.role(site("good")));
    await fleet.desk.freeze("holidays");
    if (isStaged) await fleet.desk.signal("promote", WEB);
    else await fleet.stage(fleet.role(site("good")));
    expect((await fleet.desk.board()).document.units[0].next.hint.split(", or ")).toEqual([
      'rollcall freeze --reason "…" --except role:web',
      `${command} --reason "…" (undoes the reverted release on the nodes)`,
      "rollcall unfreeze (ends the freeze for all units)",
    ]);
    await rollBack(fleet, isStaged ? PRODUCTION : {});
    expect(sites(fleet)).toBe("good good good");
    expect((await fleet.desk.board()).document.units[0].next.hint).toBe("");
  });

  it("tells the webhook who asked, and why", async () => {
    const notify = { url: { secret_ref: "env:PW" }, on: ["rollback_initiated", "rollback_completed"] };
    const fleet = await released(undefined, {}, new Staged({ notify }));
    fleet.desk.secrets = { "env:PW": "https://hooks.example.org/1" };
    await rollBack(fleet);
    expect(fleet.desk.told.map(({ data }) => data.reason)).toEqual(
      Array(2).fill("rolled back by octocat: it is wrong"),
    );
  });
});

describe("while the revert is merged and waits for approval, a rollback", () => {
  const unreleased = () => new Staged({ stages: [{ name: "production", approval: "manual" }] });
  const join = (fleet, name) => {
    fleet.install(name);
    return fleet.stage(fleet.nodeFiles({ roles: ["web"] }, [name]));
  };

  it("takes along a node that joined during the release, and a later one gets the earlier version", async () => {
    const fleet = await released(undefined, {}, unreleased());
    await join(fleet, "a");
    await fleet.stage(fleet.role(site("good")));
    expect(sites(fleet)).toBe("bad bad bad bad");
    await rollBack(fleet);
    expect(sites(fleet)).toBe("good good good good");
    await join(fleet, "b");
    fleet.edit("a", "/etc/site");
    await fleet.desk.audit();
    expect(await fleet.desk.reconcile()).toMatchObject({ exit: 0 });
    expect(sites(fleet)).toBe("good good good good good");
  });

  it.each([
    ["moved", "p2", { address: "new.example.org" }, "good p2 new.example.org"],
    ["renamed", "p3", { address: "p2.example.org", aliases: ["p2"] }, "good p3 p2.example.org"],
  ])("gives a node that was %s its present name and address", async (_, name, keys, expected) => {
    const version = (text) => [file("/etc/site", `${text} {{ node.name }} {{ node.address }}`, TEMPLATE)];
    const fleet = await released([version("good")], {}, unreleased());
    const machine = fleet.desk.nodes.get("p2");
    fleet.desk.nodes.delete("p2");
    fleet.desk.nodes.set(name, machine);
    delete fleet.desk.files["roster/nodes/p2.yaml"];
    await fleet.release({ ...fleet.nodeFiles({ roles: ["web"], ...keys }, [name]), ...fleet.role(version("bad")) });
    await fleet.stage(fleet.role(version("good")));
    await rollBack(fleet);
    expect([fleet.text("p1", "/etc/site"), fleet.text(name, "/etc/site")]).toEqual([
      "good p1 p1.example.org",
      expected,
    ]);
    const { exit, text } = await fleet.desk.reconcile();
    expect(exit, text).toBe(0);
  });
});

it("a node that joined with a released variable in its own file does not stop the rollback of the others", async () => {
  const fleet = new Staged({ stages: undefined }, { roles: ["web"], vars: { tag: "1" } });
  await fleet.stage(fleet.role([file("/etc/site", "{{ tag }}", TEMPLATE)], {}));
  await fleet.stage(fleet.nodeFiles({ roles: ["web"], vars: { tag: "2" } }));
  fleet.install("p3");
  await fleet.stage(fleet.nodeFiles({ roles: ["web"], vars: { tag: "2" } }, ["p3"]));
  await rollBack(fleet);
  expect((await fleet.desk.reconcile()).text).toContain("earlier release in file:/etc/site");
  expect(sites(fleet)).toBe("1 1 1 2");
});

it("compaction keeps the versions that production can return to", async () => {
  const fleet = await released(Array.from({ length: 11 }, (_, index) => site(`good${index}`)));
  const logs = () => readObservedState(snapshotBranch(fleet.desk.refs.observed), NO_FILES).rollouts;
  const [old] = [...logs()].filter(([, events]) => events[0].generation === 1).map(([id]) => id);
  await fleet.stage(fleet.role(site("next")));
  expect(expiredRollouts(logs(), new Date("2030-01-01"))).toEqual([old]);
});

describe("a rollback is refused", () => {
  it("for a first version, a wrong name and an unreadable commit", async () => {
    const fleet = await released([site("good")]);
    await expectRefusal(fleet, "nothing-to-roll-back");
    await released([site("bad")], {}, fleet);
    await expectRefusal(fleet, "unknown-unit", { units: ["role:wbe"] });
    await expectRefusal(fleet, "usage", { stage: "prod" });
    await expectRefusal(fleet, "unknown-node", { without: ["p9"] });
    await expectRefusal(fleet, "reason-missing", { reason: " " });
    fleet.desk.foreign.add(fleet.desk.commitBefore(1));
    await expectRefusal(fleet, "unreadable-version");
  });

  it("across a command without undo, until that is overridden", async () => {
    const fleet = await released([
      site("good"),
      site("bad", { type: "command", run: "migrate", creates: "/etc/done" }),
    ]);
    await expectRefusal(fleet, "irreversible-release");
    await rollBack(fleet, { allowsIrreversible: true });
    expect(sites(fleet)).toBe("good good good");
  });
});

describe("after a rollback", () => {
  it("no run, repair, new machine or unrelated merge brings the release back", async () => {
    const fleet = await released();
    await rollBack(fleet);
    fleet.merge(fleet.role(site("bad", file("/etc/other", "1"))));
    expect((await fleet.desk.plan()).text).toContain("earlier release in file:/etc/site");
    fleet.edit("p1", "/etc/site");
    fleet.install("p2");
    fleet.install("p3");
    await fleet.stage(fleet.nodeFiles({ roles: ["web"] }, ["p3"]));
    await fleet.desk.audit();
    await fleet.desk.reconcile(true);
    await fleet.desk.apply({ unit: WEB });
    expect([sites(fleet), fleet.text("s", "/etc/other")]).toEqual(["good good good good", null]);
  });

  it("a new peer does not count as a correction, even before an unrelated edit", async () => {
    const peers = (text, ...more) => [file("/etc/site", `${text}{{ nodes("role:web") | length }}`, TEMPLATE), ...more];
    const jinja = {};
    const fleet = await released([peers("good"), peers("bad")], jinja);
    await rollBack(fleet);
    fleet.install("p3");
    await fleet.stage(fleet.nodeFiles({ roles: ["web"] }, ["p3"]));
    await fleet.stage(fleet.role(peers("bad", file("/etc/other", "1")), jinja));
    expect(sites(fleet)).toBe("good3 good3 good3 good4");
  });

  it("the revert changes no node, and the release can be merged again later", async () => {
    const fleet = await released();
    await rollBack(fleet);
    fleet.desk.sent.length = 0;
    fleet.merge(fleet.role(site("good")));
    expect((await fleet.desk.plan()).text).toContain("main returns to what the nodes run, which ends the hold");
    expect(await fleet.desk.reconcile()).toMatchObject({ exit: 0 });
    await rollBack(fleet, {}, 2);
    expect(steps(fleet)).toEqual([]);
    await fleet.release(fleet.role(site("bad")));
    await fleet.stage(fleet.role(site("next")));
    expect(sites(fleet)).toBe("next bad bad");
  });

  it("a correction passes the stages, and its own rollback skips the bad release", async () => {
    const fleet = await released();
    await rollBack(fleet);
    await fleet.stage(fleet.role(site("fixed")));
    expect(sites(fleet)).toBe("fixed good good");
    await expectRefusal(fleet, "ambiguous-stage");
    expect((await rollBack(fleet, PRODUCTION, 2)).text).toContain("nothing changed: production already runs version 1");
    expect(sites(fleet)).toBe("fixed good good");
    await fleet.release({});
    await rollBack(fleet);
    expect(sites(fleet)).toBe("good good good");
  });

  it("rollout start releases it again", async () => {
    const fleet = await released();
    await rollBack(fleet);
    expect(await fleet.desk.signal("start", WEB)).toMatchObject({ exit: 0 });
    await fleet.desk.reconcile();
    expect(fleet.text("s", "/etc/site")).toBe("bad");
  });
});

describe("the rollback of a stack", () => {
  const stack = (fleet, services, resource = {}) => ({
    ...fleet.role([{ type: "compose", name: "shop", source: "shop", path: "/opt/shop", ...resource }]),
    "host-roles/web/files/shop/compose.yaml": JSON.stringify({ services }),
  });
  const app = (tag, more = {}) => ({ image: `app:${tag}`, restart: "always", ...more });
  const record = (fleet) => fleet.text("p1", "/var/lib/rollcall/stack-shop");

  it("needs no registry, removes a new service and runs no job", async () => {
    const fleet = new Staged();
    const jobs = { jobs: ["migrate"], rollback_after_jobs: "true" };
    await fleet.release(stack(fleet, { app: app(1, { pull_policy: "always" }), migrate: { image: "app:1" } }, jobs));
    await fleet.release(stack(fleet, { app: app(2), worker: app(2), migrate: { image: "app:2" } }, jobs));
    const { engine } = fleet.desk.nodes.get("p1");
    engine.registry.set("app:1", null);
    await rollBack(fleet);
    await fleet.desk.apply();
    expect([record(fleet).match(/app:\d/g), engine.jobRuns.length]).toEqual([["app:1", "app:1"], 2]);
  });

  it.each([
    ["a database", (tag) => ({ db: { image: `postgres:1${tag}`, restart: "always" } }), {}],
    [
      "a service with a volume",
      (tag) => ({ app: app(tag, { volumes: ["/var/lib/app:/data"] }) }),
      { holds_data: ["app"] },
    ],
    ["a job", (tag) => ({ app: app(tag), migrate: { image: `app:${tag}` } }), { jobs: ["migrate"] }],
  ])("is refused across a new image of %s", async (_, services, resource) => {
    const fleet = new Staged();
    for (const tag of [6, 7]) await fleet.release(stack(fleet, services(tag), resource));
    await expectRefusal(fleet, "irreversible-release");
  });

  it.each([
    ["lacks its secret", {}],
    ["has a value that is not released", { "env:PW": "second-password" }],
  ])("does not count as done in a run that %s", async (_, secrets) => {
    const fleet = new Staged();
    const released = { "env:PW": "first-password" };
    fleet.desk.secrets = released;
    const services = (tag) => ({ app: app(tag), proxy: app(0, { environment: { PW: "$PW" } }) });
    for (const tag of [1, 2])
      await fleet.release(stack(fleet, services(tag), { env: { PW: { secret_ref: "env:PW" } } }));
    fleet.desk.secrets = secrets;
    await rollBack(fleet, {}, 1);
    expect(fleet.text("p1", "/opt/shop/compose.yaml")).toContain("app:2");
    fleet.desk.secrets = released;
    await rollBack(fleet);
    expect(record(fleet)).toContain("app:1");
  });

  it("keeps a secret that was rotated since", async () => {
    const fleet = new Staged();
    const rotate = (value) => {
      const text = `-----BEGIN AGE ENCRYPTED FILE-----\n${btoa(`age-encryption.org/v1\n${value}`)}\n-----END AGE ENCRYPTED FILE-----\n`;
      fleet.desk.secrets = { ...fleet.desk.secrets, [`age:pw@${sha256Hex(text).slice(0, 12)}`]: value };
      return { "roster/secrets/pw.age": text };
    };
    const version = (tag) =>
      stack(
        fleet,
        { app: app("$TAG", { environment: { PW: "$PW" } }) },
        { env: { TAG: tag, PW: { secret_ref: "age:pw" } } },
      );
    await fleet.release({ ...version("1"), ...rotate("first-password") });
    await fleet.release(version("2"));
    await fleet.release(rotate("second-password"));
    const { document, text } = await rollBack(fleet, { to: "v1" });
    expect(document.units[0].nodes[0].from.commit).toBe(fleet.desk.commitBefore(1));
    expect(text).toContain(`next: rollcall revert ${WEB} (undoes`);
    fleet.edit("p1", "/opt/shop/.env");
    await fleet.desk.audit();
    await fleet.desk.reconcile();
    expect(fleet.text("p1", "/opt/shop/.env")).toContain("second-password");
    await fleet.stage(rotate("third-password"));
    expect((await fleet.desk.status(WEB)).text).toContain("rolled back");
    expect(record(fleet)).toContain("app:1");
  });
});
