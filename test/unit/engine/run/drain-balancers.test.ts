import { describe, expect, it } from "vitest";
import { contentText } from "../../../../src/model/text-content.ts";
import { ControllerKilled } from "../../../../src/simulation/adapters/faults.ts";
import { putFile } from "../../../../src/simulation/files/file-operations.ts";
import { flat } from "../../../support/units/upgrade-desk.ts";
import { FleetDesk } from "../../../support/workspace/fleet-desk.ts";
import { file } from "./staged-fleet.ts";

const WEB = ["w1", "w2", "w3"];
const DRAIN = { on: ["role:lb"], out: "out", in: "in" };
const service = (name) => [
  file(`/etc/systemd/system/${name}`, "[Service]\nExecStart=/bin/app\n"),
  { type: "systemd_unit", name, state: "started" },
];

/** Three web nodes behind a balancer that follows them with `after`. The file /etc/lb names the command that fails on it. */
class Site {
  desk = new FleetDesk(["lb", ...WEB], {});
  declared = { web: "1", lb: "1", drain: DRAIN, spare: null, renamed: {} };
  generation = 0;
  out = new Set();
  unhealthy = new Set();

  static async start() {
    const site = new Site();
    site.desk.nodes.get("lb").program = (_node, run) => site.#balance(run);
    for (const name of WEB)
      site.desk.nodes.get(name).program = () => ({ exitCode: site.unhealthy.has(name) ? 1 : 0, output: "" });
    expect(await site.change({})).toMatchObject({ exit: 0 });
    return site;
  }

  #balance(run) {
    const [, node, command] = /^export NODE='?(\w+)'? .*\n(.*)/.exec(run) ?? [];
    if (!["out", "in"].includes(command) || this.text("lb", "/etc/lb") === `no ${command}`)
      return { exitCode: 1, output: "refused" };
    this.out[command === "out" ? "add" : "delete"](node);
    return { exitCode: 0, output: "" };
  }

  text(node, path) {
    return contentText(this.desk.nodes.get(node).files.get(path).content);
  }

  merge(changes) {
    const { web, lb, drain, spare, renamed } = Object.assign(this.declared, changes);
    const version = String(++this.generation);
    const role = (name, text, more) => {
      const resources = [file(`/etc/${name}`, text), ...service(`${name}.service`)];
      return [`host-roles/${name}.yaml`, { role: name, version, description: "Test.", resources, ...more }];
    };
    const node = (name) => [
      `roster/nodes/${renamed[name] ?? name}.yaml`,
      {
        name: renamed[name] ?? name,
        aliases: name in renamed ? [name] : [],
        class: "server",
        address: `${name}.example.org`,
        roles: name === spare ? [] : [name === "lb" ? "lb" : "web"],
      },
    ];
    const files = [
      ["roster/fleet.yaml", { version: "3", generation: version }],
      role("web", web, { drain, health: ["pg_isready"], rollout: { max_unavailable: "1" } }),
      role("lb", lb, { rollout: { after: ["role:web"] } }),
      ...["lb", ...WEB].map(node),
    ];
    this.desk.merge(Object.fromEntries(files.map(([path, value]) => [path, JSON.stringify(value)])));
  }

  change(changes) {
    this.merge(changes);
    return this.desk.reconcile();
  }
}

describe("a balancer that follows the role it drains", () => {
  it("gets the correction that drain.in needs, and the same run finishes the rollout", async () => {
    const site = await Site.start();
    await site.change({ lb: "no in" });
    expect([(await site.change({ web: "2" })).exit, site.out.size]).toEqual([1, 1]);
    const run = await site.change({ lb: "corrected" });
    expect([run.exit, site.out.size, ...WEB.map((name) => site.text(name, "/etc/web"))], run.text).toEqual([
      0,
      0,
      "2",
      "2",
      "2",
    ]);
  });

  it("gets that correction after drain.in has failed in the same run, which then repeats it", async () => {
    const site = await Site.start();
    await site.change({ lb: "no in" });
    const run = await site.change({ web: "2", lb: "corrected" });
    expect([site.out.size, ...WEB.map((name) => site.text(name, "/etc/web"))], run.text).toEqual([0, "2", "2", "2"]);
    expect(run.exit, run.text).toBe(0);
    expect(await site.desk.board()).toMatchObject({ exit: 0 });
  });

  it("gets the correction that drain.out needs, and nobody is told to revert the untried change", async () => {
    const site = await Site.start();
    await site.change({ lb: "no out" });
    expect(flat((await site.change({ web: "2" })).text)).not.toMatch(/revert|--failed/);
    const board = flat((await site.desk.board()).text);
    expect(board).toContain("next: rollcall rollout retry role:web (once drain.out of role:web works on lb");
    expect(board).not.toContain("revert");
    await site.change({ lb: "corrected" });
    await site.desk.signal("retry", "role:web");
    expect(await site.desk.reconcile()).toMatchObject({ exit: 0 });
  });

  it("is repaired while a change of that role is paused", async () => {
    const site = await Site.start();
    site.merge({ web: "2" });
    await site.desk.signal("pause", "role:web");
    putFile(site.desk.nodes.get("lb"), "/etc/lb", "by hand");
    await site.desk.apply();
    expect([site.text("lb", "/etc/lb"), site.text("w1", "/etc/web")]).toEqual(["1", "1"]);
  });
});

describe("a node that is renamed while it is out", () => {
  async function renamedWhileOut() {
    const site = await Site.start();
    await site.change({ lb: "no in" });
    await site.change({ web: "2" });
    const [former] = site.out;
    site.desk.nodes.set("n9", site.desk.nodes.get(former));
    site.desk.nodes.delete(former);
    const { [`roster/nodes/${former}.yaml`]: _, ...files } = site.desk.files;
    site.desk.files = files;
    return { site, renamed: { [former]: "n9" } };
  }

  it.each([
    ["in the run that renames it", []],
    ["after a run in which that has failed again", [{}]],
  ])("is put back under the name that the balancer was given, %s", async (_, earlier) => {
    const { site, renamed } = await renamedWhileOut();
    for (const changes of earlier) expect(await site.change({ ...changes, renamed })).toMatchObject({ exit: 1 });

    const run = await site.change({ lb: "corrected", renamed });
    expect([run.exit, [...site.out]], run.text).toEqual([0, []]);
  });

  it("has only its new name in later drains", async () => {
    const { site, renamed } = await renamedWhileOut();
    await site.change({ lb: "corrected", renamed });
    const [former] = Object.keys(renamed);
    site.out.add(former);

    expect(await site.change({ web: "3" })).toMatchObject({ exit: 0 });
    expect([...site.out]).toEqual([former]);
  });
});

it("an unhealthy node is taken out again after its balancer has restarted", async () => {
  const site = await Site.start();
  site.unhealthy.add("w1");
  await site.desk.restart("role:web", ["w1"]);
  expect([...site.out]).toEqual(["w1"]);
  for (const command of [() => site.desk.restart("role:lb"), () => site.change({ lb: "2" })]) {
    site.out.clear();
    await command();
    expect([...site.out]).toEqual(["w1"]);
  }
});

it("a node that gets its role back is put back in service", async () => {
  const site = await Site.start();
  expect([(await site.change({ spare: "w3" })).exit, ...site.out]).toEqual([0, "w3"]);
  expect([(await site.change({ spare: null })).exit, ...site.out]).toEqual([0]);
});

it("a node that lost a file in a reboot stays out until the advised apply", async () => {
  const site = await Site.start();
  const reboot = () => site.desk.restart(null, ["w1"]);
  site.desk.faults = [
    { node: "w1", fault: "controller-killed", at: "end", orphan: "dies", on: { kind: "change", nth: 0 } },
  ];
  await expect(reboot()).rejects.toBeInstanceOf(ControllerKilled);
  site.desk.faults = [];
  site.desk.nowMs += 11 * 60_000;
  putFile(site.desk.nodes.get("w1"), "/etc/web", "lost");
  expect([(await reboot()).exit, (await site.desk.reconcile()).exit, ...site.out]).toEqual([1, 1, "w1"]);
  expect((await site.desk.board()).next).toEqual(["rollcall apply w1 (overwrites the edit)"]);
  expect([(await site.desk.apply()).exit, site.out.size]).toEqual([0, 0]);
});

describe("after drain.in has failed", () => {
  const stuck = async () => {
    const site = await Site.start();
    await site.change({ web: "2", drain: { ...DRAIN, in: "typo" } });
    await site.desk.restart("role:web", ["w1"]);
    expect(site.out.size).toBe(1);
    return site;
  };

  it("restart does not blame the node", async () => {
    const site = await Site.start();
    await site.change({ lb: "no in" });
    expect(flat((await site.desk.restart("role:web")).text)).toContain(
      "next: correct drain.in of role:web or the load balancer, then rollcall restart role:web",
    );
  });

  it("a freeze holds the merged correction, and the board does not ask for it again", async () => {
    const site = await stuck();
    await site.desk.freeze("incident");
    await site.change({ drain: DRAIN });
    expect((await site.desk.board()).next).toEqual([
      'rollcall unfreeze, or rollcall freeze --reason "…" --except role:web',
    ]);
    await site.desk.unfreeze();
    expect([(await site.desk.reconcile()).exit, site.out.size]).toEqual([0, 0]);
  });

  it("a run does not claim to have put back a node that drain.only now leaves out", async () => {
    const site = await stuck();
    const only = ["w2", "w3"];
    const { text } = await site.change({ lb: "ok", drain: { ...site.declared.drain, only } });
    expect(site.out).toContain("w1");
    expect(flat(text)).toContain("no longer drains w1, so check that it is not left out of service");
  });

  it("the run that removes the drain fails, and says that the node is still out", async () => {
    const site = await stuck();
    const run = await site.change({ drain: undefined });
    expect([run.exit, site.out.size]).toEqual([1, 1]);
    expect(flat(run.text)).toContain("no run tries again: put it back by hand");
  });
});

it("the plan says that a node stays out once its role is taken off", async () => {
  const site = await Site.start();
  site.merge({ spare: "w2" });
  const { text, document } = await site.desk.plan();
  expect(flat(text)).toMatch(/Stays out of service: .*w2: drained, and not put back/);
  expect(document.statements.filter(({ kind }) => kind === "drains").flatMap(({ nodes }) => nodes)).toEqual(["w2"]);
  await site.desk.reconcile();
  expect([...site.out]).toEqual(["w2"]);
});

it("a dry run of apply fails like apply for a repair that a freeze holds", async () => {
  const site = await Site.start();
  await site.desk.freeze("incident");
  putFile(site.desk.nodes.get("w2"), "/etc/web", "by hand");
  for (const dryRun of [true, false]) {
    const { exit, text } = await site.desk.apply({ dryRun });
    expect([exit, flat(text)]).toEqual([
      1,
      expect.stringContaining("not-converged · role:web waits: the fleet is frozen"),
    ]);
  }
});
