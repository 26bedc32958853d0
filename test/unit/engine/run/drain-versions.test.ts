import { describe, expect, it } from "vitest";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { carriesChange } from "../../../../src/plan/stages/carried-change.ts";
import { readFile } from "../../../invariants/record-days/shop.ts";
import { textFiles } from "../../../support/desired/text-files.ts";
import { flat } from "../../../support/units/upgrade-desk.ts";
import { upgradeFromEarlierRelease } from "../../../support/workspace/earlier-release.ts";
import { file, Staged } from "./staged-fleet.ts";

const SERVICE = [
  file("/etc/systemd/system/app.service", "[Service]\nExecStart=/bin/app\n"),
  { type: "systemd_unit", name: "app.service", state: "started" },
];
const drain = (version) => ({ drain: { out: `out ${version}`, in: `in ${version}` } });

class Drained extends Staged {
  /** The drain commands that have run, such as `p1: out v1`. One that contains `typo` fails. */
  commands = [];

  static async start(more = drain("v1")) {
    const fleet = new Drained();
    for (const [name, node] of fleet.desk.nodes)
      node.program = (_node, run) => {
        if (!run.startsWith("export NODE=")) return undefined;
        fleet.commands.push(`${name}: ${run.split("\n")[1]}`);
        return run.includes("typo") ? { exitCode: 127, output: "not found" } : undefined;
      };
    await fleet.release(fleet.role(SERVICE, more));
    return fleet;
  }

  async commandsOf(action) {
    this.commands.length = 0;
    await action();
    return this.commands.join(", ");
  }

  restart(node, role = "role:web") {
    return this.commandsOf(() => this.desk.restart(role, [node]));
  }

  /** Replaces the role `web` by `www`, with the same service. */
  async rename(more) {
    const role = JSON.stringify({ role: "www", version: "1", description: "Web.", resources: SERVICE, ...more });
    this.merge({ "host-roles/www.yaml": role, ...this.nodeFiles({ roles: ["www"] }) });
    const { "host-roles/web.yaml": _old, ...files } = this.desk.files;
    this.desk.files = files;
    await this.desk.reconcile();
  }
}

describe("a change of drain alone", () => {
  it("runs no command, and applies to production only after its approval", async () => {
    const fleet = await Drained.start();
    fleet.merge(fleet.role(SERVICE, drain("v2")));
    expect(flat((await fleet.desk.plan()).text)).toContain("drain or max_unavailable changes");
    expect(await fleet.commandsOf(() => fleet.desk.reconcile())).toBe("");
    expect((await fleet.desk.board()).next).toEqual(["rollcall rollout promote role:web"]);
    expect([await fleet.restart("s"), await fleet.restart("p1")]).toEqual([
      "s: out v2, s: in v2",
      "p1: out v1, p1: in v1",
    ]);
    await fleet.desk.signal("promote", "role:web");
    expect(await fleet.desk.reconcile()).toMatchObject({ exit: 0 });
    expect(await fleet.restart("p1")).toBe("p1: out v2, p1: in v2");
  });

  it("that removes the drain leaves it in force until the approval", async () => {
    const fleet = await Drained.start();
    await fleet.stage(fleet.role(SERVICE));
    expect([await fleet.restart("s"), await fleet.restart("p1")]).toEqual(["", "p1: out v1, p1: in v1"]);
  });

  it("stays in force if version 0.3.0 has reconciled it, also when a later change waits", async () => {
    const fleet = await Drained.start(drain("typo"));
    fleet.merge(fleet.role(SERVICE, drain("v2")));
    // That release recorded the commit, visited no node, and knew no baseline.
    const { files } = fleet.desk.refs.observed;
    const reconciled = { ...JSON.parse(files.get("fleet.json")), generation: 2, commit: fleet.desk.commitBefore(0) };
    files.set("fleet.json", JSON.stringify(reconciled));
    await upgradeFromEarlierRelease(fleet.desk, { sideFiles: { "repairs-allowed": "" } });
    expect(await fleet.desk.board()).toMatchObject({ exit: 0 });
    await fleet.stage(fleet.role([...SERVICE, file("/etc/a", "a")], drain("v3")));
    expect(await fleet.restart("p1")).toBe("p1: out v2, p1: in v2");
  });
});

it("a node is put back by the command of a release that has stayed, after a later one is rolled back to it", async () => {
  const fleet = await Drained.start();
  const node = fleet.desk.nodes.get("s");
  const { program } = node;
  node.program = (machine, run) => (/^answers [23]/.test(run) ? { exitCode: 1, output: "500" } : program(machine, run));
  const migration = { type: "command", id: "migrate", run: "migrate", creates: "/etc/schema" };
  const release = (version, commands) => {
    const resources = [migration, file("/etc/a", version, { restarts: ["app.service"] }), ...SERVICE];
    return fleet.stage(fleet.role(resources, { ...commands, health: [`answers ${version}`] }));
  };

  await release("2", drain("v2"));
  const commands = await fleet.commandsOf(() => release("3", { drain: { out: "out v3", in: "typo" } }));
  expect(commands).toBe("s: out v3, s: typo, s: in v2");
});

describe("a node that is out and unhealthy while a release removes its drain", () => {
  async function releaseCorrection(checkOfRemoval) {
    const fleet = await Drained.start({ ...drain("v1"), health: ["answers"] });
    const node = fleet.desk.nodes.get("s");
    const { program } = node;
    const fails = (run) => run.startsWith("answers") && readFile(node, "/etc/a")?.startsWith("sick");
    node.program = (machine, run) => (fails(run) ? { exitCode: 1, output: "500" } : program(machine, run));
    const release = (name, more = {}) => {
      const migration = { type: "command", id: "migrate", run: `migrate ${name}`, creates: `/etc/${name}` };
      const resources = [migration, file("/etc/a", name, { restarts: ["app.service"] }), ...SERVICE];
      return fleet.stage(fleet.role(resources, { health: ["answers"], ...more }));
    };

    await release("sick", drain("v1"));
    await release("sicker", { health: [...new Set(["answers", checkOfRemoval])] });
    expect(fleet.commands).toEqual(["s: out v1"]);
    return { ...(await release("cured")), commands: fleet.commands };
  }

  it("is put back by the verified version if that release has failed and stayed", async () => {
    const { commands } = await releaseCorrection("answers 2");
    expect(commands).toEqual(["s: out v1", "s: in v1"]);
  });

  it("is reported if that release was verified, so that no command is known any more", async () => {
    const { exit, text } = await releaseCorrection("answers");
    expect([exit, flat(text)]).toEqual([1, expect.stringContaining("put it back by hand")]);
  });
});

describe("a node whose drain.in fails", () => {
  const BROKEN = { drain: { out: "out v1", in: "typo" } };

  it("holds its stage, fails every command while a change waits, and comes back with the correction", async () => {
    const fleet = await Drained.start(BROKEN);
    expect(await fleet.commandsOf(() => fleet.desk.restart("role:web", ["p1", "p2"]))).toBe("p1: out v1, p1: typo");
    expect(await fleet.restart("p2")).toBe("p1: typo");
    const staged = await fleet.stage(fleet.role(SERVICE, drain("v2")));
    for (const { exit, text } of [staged, await fleet.desk.board(), await fleet.desk.audit()])
      expect([exit, flat(text)]).toEqual([1, expect.stringMatching(/p1.*out of service.*drain.in of role:web failed/)]);
    await fleet.desk.signal("promote", "role:web");
    expect(await fleet.commandsOf(() => fleet.reconcileAsPlanned())).toBe("p1: in v2");
    expect([(await fleet.desk.board()).exit, (await fleet.desk.audit()).exit]).toEqual([0, 0]);
  });

  it("holds nothing once it is marked down", async () => {
    const fleet = await Drained.start(BROKEN);
    await fleet.restart("p1");
    const down = { reason: "lost", by: "octocat", since: new Date(fleet.desk.nowMs).toISOString() };
    await fleet.stage(fleet.nodeFiles({ roles: ["web"], down }, ["p1"]));
    expect(await fleet.restart("p2")).toBe("p2: out v1, p2: typo");
  });

  it("after a rollback is put back by the command of the restored version", async () => {
    const fleet = await Drained.start();
    const bad = fleet.role([...SERVICE, file("/etc/a", "", { owner: "nosuch" })], {
      drain: { out: "out v2", in: "typo" },
    });
    fleet.merge(bad);
    expect(await fleet.commandsOf(() => fleet.reconcileAsPlanned())).toBe("s: out v2, s: typo, s: in v1");
  });
});

it("a run says that it puts back a node which was repaired by hand, and the board passes again", async () => {
  const fleet = await Drained.start();
  const { crashing, runtime } = fleet.desk.nodes.get("p1");
  const healthy = runtime.get("app.service");
  crashing.set("app.service", { afterMs: 2000, says: "" });
  expect(await fleet.restart("p1")).toBe("p1: out v1");
  crashing.clear();
  runtime.set("app.service", healthy);
  expect(await fleet.desk.reconcile()).toMatchObject({
    exit: 0,
    text: expect.stringContaining("p1: put back in service"),
  });
  expect(await fleet.desk.board()).toMatchObject({ exit: 0 });
});

describe("a renamed role", () => {
  it("keeps its drain for restarts and reboots while the new name waits, and leaves no node out", async () => {
    const fleet = await Drained.start();
    await fleet.rename(drain("v2"));
    expect([await fleet.restart("p1"), await fleet.restart("p2", null)]).toEqual([
      "p1: out v1, p1: in v1",
      "p2: out v1, p2: in v1",
    ]);
    const promote = async () => {
      for (const unit of ["role:www", "role:web"]) {
        await fleet.desk.signal("promote", unit);
        await fleet.desk.reconcile();
      }
    };
    const commands = (await fleet.commandsOf(promote)).split(", ");
    for (const node of ["p1", "p2"]) expect(commands.findLast((one) => one.startsWith(node)) ?? "in").toContain("in");
    expect(await fleet.desk.board()).toMatchObject({ exit: 0 });
    expect(await fleet.restart("p1", "role:www")).toBe("p1: out v2, p1: in v2");
  });

  it("keeps the record of a drained node until a drain.in has succeeded", async () => {
    const fleet = await Drained.start({ drain: { out: "out v1", in: "typo" } });
    await fleet.restart("s");
    expect(await fleet.commandsOf(() => fleet.rename(drain("v2")))).toMatch(/s: typo, s: in v2$/);
    expect(flat((await fleet.desk.board()).text)).not.toContain("out of service");
  });
});

it("after main was rewritten, a waiting node is not drained with the waiting commands, and restart names the cause", async () => {
  const fleet = await Drained.start();
  await fleet.stage(fleet.role([...SERVICE, file("/etc/a", "a")], drain("v2")));
  fleet.desk.foreign.add(fleet.desk.commitBefore(1));
  expect(flat((await fleet.desk.restart("role:web", ["p1"])).text)).toContain("was rewritten");
  expect(await fleet.restart("p1", null)).toBe("");
});

it("the plan of a drain change alone is not empty, and a later change carries it while it waits", async () => {
  const fleet = await Drained.start();
  const stateOf = () => loadDesired(textFiles(fleet.desk.files)).state;
  const applied = stateOf();
  fleet.merge(fleet.role(SERVICE, drain("v2")));
  expect((await fleet.desk.plan()).text).toContain("Setting drain.out of role web: out v1 → out v2.");
  const earlier = { before: applied, after: stateOf() };
  const carries = (more) => {
    fleet.merge(fleet.role([...SERVICE, file("/etc/app.conf", "new")], more));
    return carriesChange("role:web", "p1", { before: applied, after: stateOf() }, earlier);
  };
  expect([carries(drain("v2")), carries(drain("v1"))]).toEqual([true, false]);
});
