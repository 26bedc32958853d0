import { describe, expect, it } from "vitest";
import { REBOOT_ACTION } from "../../../../src/features/restarts/reboot-action.ts";
import { restartAction } from "../../../../src/features/restarts/restart-action.ts";
import { contentText } from "../../../../src/model/text-content.ts";
import { ControllerKilled } from "../../../../src/simulation/adapters/faults.ts";
import { putFile } from "../../../../src/simulation/files/file-operations.ts";
import { FleetDesk } from "../../../support/workspace/fleet-desk.ts";

const WEB = ["w1", "w2", "w3"];
const HOUR_MS = 3_600_000;
const DOWN = { exitCode: 1, output: "refused" };
const file = (path, content, more = {}) => ({ type: "file", path, content, ...more });
const service = (name, more = {}) => [
  file(`/etc/systemd/system/${name}`, "[Service]\nExecStart=/bin/app\n"),
  { type: "systemd_unit", name, state: "started", ...more },
];

/** A load balancer and three web nodes. */
class Shop {
  desk = new FleetDesk(["lb", ...WEB], {});
  version = 0;

  constructor(fleet = {}) {
    this.fleet = fleet;
  }

  merge({ text = "one", role = {}, services = service("app.service", { validate: "app -t" }), nodes = {} } = {}) {
    const version = String(++this.version);
    const web = {
      rollout: { max_unavailable: "1" },
      health: ["pg_isready"],
      drain: { on: ["role:lb"], out: "out", in: "in" },
      resources: [file("/etc/app", text), ...services],
      ...role,
    };
    const nodeFile = (name) => ({
      name,
      class: "server",
      address: `${name}.example.org`,
      roles: [name === "lb" ? "lb" : "web"],
      ...nodes[name],
    });
    const files = {
      "roster/fleet.yaml": { version: "3", generation: version, ...this.fleet },
      "host-roles/web.yaml": { role: "web", version, description: "Web.", ...web },
      "host-roles/lb.yaml": { role: "lb", version: "1", description: "Balancer.", resources: [] },
      ...Object.fromEntries(["lb", ...WEB].map((name) => [`roster/nodes/${name}.yaml`, nodeFile(name)])),
    };
    this.desk.merge(Object.fromEntries(Object.entries(files).map(([path, value]) => [path, JSON.stringify(value)])));
  }

  static async applied(declared = {}, fleet = {}) {
    const shop = new Shop(fleet);
    shop.merge(declared);
    await shop.desk.reconcile();
    shop.steps();
    return shop;
  }

  /** Returns the drains, restarts, reboots and other steps that were sent since the last call. */
  steps() {
    const describe = (node, { resource, action }) =>
      resource.startsWith("drain ")
        ? resource.slice("drain ".length)
        : action === "restart" || resource === "reboot"
          ? node
          : action === "validate"
            ? []
            : `${resource} on ${node}`;
    const sent = this.desk.sent.splice(0);
    return sent.flatMap(({ node, steps }) => steps.flatMap((step) => describe(node, step))).join(", ");
  }

  /** Returns the board and the plan, without the time of the last check. */
  async views() {
    const { units } = (await this.desk.board()).document;
    return [units.map((unit) => ({ ...unit, oldest_read: null })), (await this.desk.plan()).document.units];
  }

  node(name) {
    return this.desk.nodes.get(name);
  }

  invocations() {
    return WEB.map((name) => this.node(name).runtime.get("app.service").invocation);
  }

  /** Runs a command whose controller is killed in the first change of a node. */
  async kill(command, node, at) {
    this.desk.faults = [{ node, fault: "controller-killed", at, orphan: "dies", on: { kind: "change", nth: 0 } }];
    await expect(command()).rejects.toBeInstanceOf(ControllerKilled);
    this.desk.faults = [];
    this.desk.nowMs += 11 * 60_000;
    this.steps();
  }
}

const around = (...nodes) => nodes.map((node) => `out ${node}, ${node}, in ${node}`).join(", ");
const states = ({ document }) => document.nodes.map(({ node, state }) => `${node} ${state}`);
const COMMANDS = [
  ["restart", (shop, more) => shop.desk.restart("role:web", [], more)],
  ["reboot", (shop, more) => shop.desk.restart(null, WEB, more)],
];

describe.each(COMMANDS)("%s", (action, run) => {
  it("is named in the plan with the command that continues it, until it has finished", async () => {
    const shop = await Shop.applied();
    const hints = async () =>
      (await shop.desk.plan()).document.warnings.flatMap(({ code, hint }) =>
        code === "restart-unfinished" ? hint : [],
      );
    await shop.kill(() => run(shop), "w2", "begin");
    const command = action === "restart" ? "restart role:web" : "reboot w1 w2 w3";
    expect(await hints()).toEqual([`If it has stopped, continue it: rollcall ${command}`]);
    await run(shop);
    expect(await hints()).toEqual([]);
  });

  it("drains one node at a time, is logged, and leaves the board and the plan as they were", async () => {
    const shop = await Shop.applied();
    const before = await shop.views();
    const result = await run(shop, { reason: "memory leak" });
    expect([result.exit, shop.steps()], result.text).toEqual([0, around(...WEB)]);
    expect(result.text).toContain(`3 of 3 nodes ${action}ed`);
    expect(await shop.views()).toEqual(before);
    const { entries } = (await shop.desk.log(result.document.rollout.split("@")[0])).document;
    expect(entries.map(({ what }) => what).toReversed()).toEqual([
      `${action} requested: memory leak`,
      expect.stringContaining("started by octocat: w1, w2, w3"),
      ...WEB.map(() => `${action}ed`),
      `${action}ed on all its nodes`,
    ]);
    await shop.desk.reconcile();
    expect(shop.steps()).toBe("");
    await run(shop);
    expect(shop.steps()).toBe(around(...WEB));
  });

  it("shows its waves in a dry run, which contacts no node and records nothing", async () => {
    const shop = await Shop.applied();
    const { observed } = shop.desk.refs;
    shop.desk.faults = WEB.map((node) => ({ node, fault: "unreachable" }));
    const { exit, document } = await run(shop, { dryRun: true });
    expect([exit, document.waves, shop.steps()]).toEqual([0, [["w1"], ["w2"], ["w3"]], ""]);
    expect(shop.desk.refs.observed).toBe(observed);
  });

  it("stops at an unhealthy canary, which stays drained, and continues there after the repair", async () => {
    const shop = await Shop.applied();
    shop.node("w1").commands.set("pg_isready", DOWN);
    const failed = await run(shop);
    expect([failed.exit, shop.steps()]).toEqual([1, "out w1, w1"]);
    expect(failed.text).toMatch(/w1: failed: role:web is unhealthy.*refused; it stays out of service/);
    expect(failed.document.next).toEqual([expect.stringContaining(`repair w1, then rollcall ${action}`)]);
    await shop.desk.reconcile();
    expect(shop.steps()).toBe("");
    shop.node("w1").commands.clear();
    expect([(await run(shop)).exit, shop.steps()]).toEqual([0, around(...WEB)]);
    expect((await shop.desk.board()).exit).toBe(0);
  });

  it("is refused while the role is paused, and stops at a pause that arrives meanwhile", async () => {
    const shop = await Shop.applied();
    await shop.desk.signal("pause", "role:web");
    expect(await run(shop)).toMatchObject({ exit: 2, next: ["rollcall rollout resume role:web"] });
    await shop.desk.signal("resume", "role:web");
    shop.desk.afterVisit = () => shop.desk.signal("pause", "role:web");
    const paused = await run(shop);
    expect([paused.exit, paused.document.next[0], shop.steps()]).toEqual([
      1,
      "rollcall rollout resume role:web",
      around("w1"),
    ]);
    await shop.desk.signal("resume", "role:web");
    expect(states(await run(shop))).toEqual(["w1 done-earlier", "w2 done", "w3 done"]);
  });

  it.each([
    ["begin", around("w2", "w3")],
    ["end", `out w2, in w2, ${around("w3")}`],
  ])("repeats nothing when it continues after a kill at the %s of a node", async (at, rest) => {
    const shop = await Shop.applied();
    await shop.kill(() => run(shop), "w2", at);
    expect((await run(shop, { dryRun: true })).document.waves).toEqual([["w2"], ["w3"]]);
    expect([(await run(shop)).exit, shop.steps()]).toEqual([0, rest]);
  });

  it("is not continued by reconcile, which only puts the drained node back", async () => {
    const shop = await Shop.applied();
    await shop.kill(() => run(shop), "w2", "end");
    expect((await shop.desk.board()).text).toContain("out of service");
    expect([(await shop.desk.reconcile()).exit, shop.steps()]).toEqual([0, "in w2"]);
    await run(shop);
    expect(shop.steps()).toBe(`out w2, in w2, ${around("w3")}`);
  });

  it("starts from the beginning when an unfinished request is old, or with --from-start", async () => {
    const shop = await Shop.applied();
    await shop.kill(() => run(shop), "w2", "end");
    shop.desk.nowMs += 3 * HOUR_MS;
    await shop.desk.reconcile();
    expect([shop.steps(), (await shop.desk.log(null)).text]).toEqual([
      "in w2",
      expect.stringContaining("ended unfinished"),
    ]);
    await shop.kill(() => run(shop), "w3", "end");
    await run(shop, { fromStart: true });
    expect(
      shop
        .steps()
        .split(", ")
        .filter((step) => WEB.includes(step))
        .sort(),
    ).toEqual(WEB);
  });

  it("uses the version that a node has while a newer one waits for its stage", async () => {
    const stages = [
      { name: "staging", match: ["w3"] },
      { name: "production", approval: "manual" },
    ];
    const shop = await Shop.applied({}, { stages });
    for (const unit of ["role:lb", "role:web"]) await shop.desk.signal("promote", unit);
    await shop.desk.reconcile();
    for (const name of ["w1", "w2"]) shop.node(name).commands.set("pg_isready -p 2", DOWN);
    const services = [...service("app.service"), ...service("worker.service")];
    shop.merge({ text: "two", services, role: { health: ["pg_isready -p 2"] } });
    await shop.desk.reconcile();
    const before = await shop.views();
    shop.steps();
    const result = await run(shop);
    const staging = action === "restart" ? "out w3, w3, w3, in w3" : around("w3");
    expect([result.exit, shop.steps()], result.text).toEqual([0, `${staging}, ${around("w1", "w2")}`]);
    expect(contentText(shop.node("w1").files.get("/etc/app").content)).toBe("one");
    expect(await shop.views()).toEqual(before);
    shop.node("w1").commands.set("pg_isready", DOWN);
    expect(states(await run(shop))).toContain("w1 failed");
  });

  it("is refused while a node has part of an interrupted change", async () => {
    const shop = await Shop.applied();
    shop.merge({ text: "two" });
    await shop.kill(() => shop.desk.reconcile(), "w1", "end");
    const refused = await run(shop);
    expect([refused.document.error.code, refused.next, shop.steps()]).toEqual([
      "unfinished-change",
      ["rollcall reconcile"],
      "",
    ]);
    await shop.desk.reconcile();
    expect((await run(shop)).exit).toBe(0);
  });

  it("is refused while a parcel is interrupted on a node", async () => {
    const shop = await Shop.applied({}, { signatures: "off" });
    const parcel = { id: "zone", title: "Zone", targets: ["w1"], apply: "tzselect", verify: "grep -q . /etc/zone" };
    const registration = { generation: "2", by: "octocat", at: "2026-11-30", targets: ["w1"] };
    shop.merge();
    await shop.desk.reconcile();
    shop.desk.merge({
      "parcels/zone/parcel.yaml": JSON.stringify(parcel),
      "parcels/zone/registration.yaml": JSON.stringify(registration),
    });
    await shop.kill(() => shop.desk.reconcile(), "w1", "begin");
    expect((await run(shop)).document.error.message).toContain("w1 has part of a change of parcel:zone");
    await shop.desk.reconcile();
    expect((await run(shop)).exit).toBe(0);
  });

  it("goes on without an unreachable node, unless max_unavailable forbids that", async () => {
    const limited = await Shop.applied();
    const free = await Shop.applied({ role: { rollout: {} } });
    for (const { desk } of [limited, free]) desk.faults = [{ node: "w1", fault: "unreachable" }];
    const waiting = await run(limited);
    expect([waiting.exit, limited.steps()]).toEqual([1, ""]);
    expect(waiting.document.next[0]).toContain("repair w1, then");
    expect([(await run(free)).exit, free.steps()]).toEqual([4, around("w2", "w3")]);
    free.desk.faults = [];
    expect([(await run(free)).exit, free.steps()]).toEqual([0, around("w1")]);
  });

  it("stops when a node does not answer afterwards, and tries no other until it does", async () => {
    const shop = await Shop.applied({ role: { rollout: {} } });
    shop.desk.faults = [{ node: "w2", fault: "link-lost", at: "end", orphan: "dies", on: { kind: "change" } }];
    expect(states(await run(shop))).toEqual(["w1 done", "w2 failed", "w3 not-started"]);
    shop.steps();
    shop.desk.faults = [{ node: "w2", fault: "unreachable" }];
    expect([(await run(shop)).exit, shop.steps()]).toEqual([1, ""]);
  });

  it("stops when a node cannot be put back in service", async () => {
    const shop = await Shop.applied({ role: { rollout: {} } });
    shop.node("lb").program = (_node, command) => (command.endsWith("\nin") ? DOWN : undefined);
    const { exit, text } = await run(shop);
    expect([exit, shop.steps()]).toEqual([1, around("w1")]);
    expect(text).toContain("drain.in of role:web failed on lb");
  });

  it("repeats neither a success nor a failure for the same comment", async () => {
    const shop = await Shop.applied();
    await run(shop, { comment: "1" });
    shop.node("w1").commands.set("pg_isready", DOWN);
    await run(shop, { comment: "2" });
    shop.steps();
    const exits = [(await run(shop, { comment: "1" })).exit, (await run(shop, { comment: "2" })).exit];
    expect([exits, shop.steps()]).toEqual([[0, 1], ""]);
  });
});

it("a restart repairs no drift, and a failed validator leaves the service running", async () => {
  const shop = await Shop.applied();
  putFile(shop.node("w1"), "/etc/app", "typo");
  shop.node("w1").commands.set("app -t", DOWN);
  const before = shop.invocations();
  const failed = await shop.desk.restart("role:web");
  expect([states(failed), shop.invocations()]).toEqual([["w1 failed", "w2 not-started", "w3 not-started"], before]);
  expect(failed.document.next).toEqual(["rollcall apply w1", "rollcall restart role:web"]);
  shop.node("w1").commands.clear();
  await shop.desk.apply({ nodes: ["w1"] });
  expect((await shop.desk.restart("role:web")).exit).toBe(0);
});

it("a restart stops when the canary's service dies during the health wait", async () => {
  const shop = await Shop.applied({ role: { health: [] } });
  shop.node("w1").crashing.set("app.service", { afterMs: 2000, says: "fatal: out of memory" });
  const { exit, text } = await shop.desk.restart("role:web");
  expect([exit, shop.steps()]).toEqual([1, "out w1, w1"]);
  expect(text).toMatch(/app.service did not stay up after the restart: fatal: out of memory/);
});

it("a reboot gives a jump host a wave of its own", async () => {
  const shop = await Shop.applied({ role: { rollout: {} }, nodes: { w3: { jump: "w2" } } });
  expect((await shop.desk.restart(null, WEB, { dryRun: true })).document.waves).toEqual([["w1"], ["w3"], ["w2"]]);
});

it("a restart leaves timers and finished oneshot jobs alone", async () => {
  const job = "[Service]\nType=oneshot\nExecStart=/bin/migrate\n[Install]\nWantedBy=multi-user.target\n";
  const services = [
    ...service("app.service"),
    file("/etc/systemd/system/job.service", job),
    { type: "systemd_unit", name: "job.service", state: "started", enabled: "true" },
    file("/etc/systemd/system/job.timer", "[Timer]\nOnCalendar=daily\n"),
    { type: "systemd_unit", name: "job.timer", state: "started" },
  ];
  const shop = await Shop.applied({ services });
  expect([(await shop.desk.restart("role:web", ["w2"])).exit, shop.steps()]).toEqual([0, around("w2")]);
});

it("a restart leaves out a node that is marked down, unless it is named", async () => {
  const shop = await Shop.applied();
  shop.merge({
    nodes: { w3: { down: { reason: "disk", by: "octocat", since: new Date(shop.desk.nowMs).toISOString() } } },
  });
  const { exit, document } = await shop.desk.restart("role:web");
  expect([exit, shop.steps(), document.left_out]).toEqual([
    0,
    around("w1", "w2"),
    [{ node: "w3", reason: "it is marked down" }],
  ]);
  expect([(await shop.desk.restart("role:web", ["w3"])).exit, shop.steps()]).toEqual([0, around("w3")]);
});

it.each([
  ["web", [], "unknown-unit", "did you mean role:web?"],
  ["parcel:web", [], "unknown-unit", "role:"],
  ["role:web", ["w9"], "unknown-node", "w1"],
  ["role:web", ["lb"], "not-restartable", "rollcall node show lb"],
  ["role:lb", [], "not-restartable", "rollcall node show lb"],
])("restart %s %j is refused as %s", async (unit, nodes, code, hint) => {
  const shop = await Shop.applied();
  const { exit, document } = await shop.desk.restart(unit, nodes);
  expect([exit, document.error, shop.steps()]).toMatchObject([2, { code, hint: expect.stringContaining(hint) }, ""]);
});

it("only the newest restarts of a role stay in observed state, and finished ones leave no marker", async () => {
  const shop = await Shop.applied({ role: { drain: undefined, rollout: {} } });
  for (let count = 0; count < 23; count++) {
    shop.desk.nowMs += HOUR_MS;
    await shop.desk.restart("role:web", ["w1"]);
  }
  const files = [...shop.desk.refs.observed.files];
  expect(files.filter(([path]) => path.startsWith("rollouts/restart/"))).toHaveLength(20);
  expect(files.filter(([path, text]) => path.startsWith("nodes/") && text.includes("restart:"))).toEqual([]);
  expect((await shop.desk.list()).text).not.toContain("restart");
});

it("a reboot that loses a file in /run and the service that needs it names both, and what makes the file last", async () => {
  const shop = await Shop.applied({
    role: { health: [] },
    services: [file("/run/app", "one"), ...service("app.service")],
  });
  const reboot = () => shop.desk.restart(null, WEB);
  await shop.kill(reboot, "w1", "end");
  putFile(shop.node("w1"), "/run/app", "lost");
  const { runtime } = shop.node("w1");
  runtime.set("app.service", { ...runtime.get("app.service"), activeState: "failed", subState: "failed" });
  expect((await reboot()).document.nodes[0].message).toMatch(
    /^app.service did not stay up after the reboot.*; the reboot undid file:\/run\/app of role:web; .*tmpfiles.d/,
  );
});

it("the run after a killed reboot stops at a node that has lost a file", async () => {
  const shop = await Shop.applied();
  const reboot = () => shop.desk.restart(null, WEB);
  await shop.kill(reboot, "w1", "end");
  putFile(shop.node("w1"), "/etc/app", "lost");
  const result = await reboot();
  expect([result.exit, shop.node("w1").boots - shop.node("w2").boots], result.text).toEqual([1, 1]);
  expect(result.text).toContain("the reboot undid file:/etc/app of role:web");
  // Repeating the command must not take the lost file for earlier drift.
  expect(states(await reboot())).toEqual(["w1 failed", "w2 not-started", "w3 not-started"]);
  expect(shop.node("w1").boots - shop.node("w2").boots).toBe(2);
  await shop.desk.apply({ nodes: ["w1"] });
  expect((await reboot()).exit).toBe(0);
});

it.each([
  [
    "failed db.service fatal: no disk",
    "db.service did not come back after the reboot: fatal: no disk; start or disable",
  ],
  ["manual data.mount ", "data.mount did not come back after the reboot: nothing starts it at boot"],
  ["manual firewall", "the firewall did not come back after the reboot: its rules are in /var/lib/rollcall/"],
  ["manual firewall\nfailed db.service ", "go on without them; db.service did not come back"],
  ["manual network route ::/0 dev eth1\tnameserver ::1", "reboot: route ::/0 dev eth1, nameserver ::1; restore them"],
  ["manual docker/web ", "nothing starts it at boot, so start it and give it a restart policy"],
  ["failed docker/web no such file", "no such file; start or remove docker/web, then retry"],
])("a reboot stops at a node that reports the undeclared unit %j", async (answer, message) => {
  const shop = await Shop.applied();
  shop.node("w1").values.set("lost-units", answer);
  const result = await shop.desk.restart(null, WEB);
  expect(states(result)).toEqual(["w1 failed", "w2 not-started", "w3 not-started"]);
  expect(result.document.nodes[0].message).toContain(message);
});

describe("restart --service", () => {
  const services = [...service("app.service"), ...service("queue.service")];
  const invocation = (shop, name) => shop.node("w1").runtime.get(name).invocation;

  it("restarts and names only that service", async () => {
    const shop = await Shop.applied({ services });
    const before = [invocation(shop, "app.service"), invocation(shop, "queue.service")];
    const result = await shop.desk.restart("role:web", [], { services: ["queue"] });
    expect(result.text).toContain("restarted queue.service\n");
    expect(result.document.nodes[0]).toMatchObject({ services: ["queue.service"], stops: ["queue.service"] });
    expect(invocation(shop, "app.service")).toBe(before[0]);
    expect(invocation(shop, "queue.service")).not.toBe(before[1]);
  });

  it("is continued only by a request for the same services, which the plan prints", async () => {
    const shop = await Shop.applied({ services });
    const restart = (more) => shop.desk.restart("role:web", [], more);
    await shop.kill(() => restart({ services: ["queue"] }), "w2", "end");
    const { warnings } = (await shop.desk.plan()).document;
    expect(warnings.map(({ hint }) => hint).join()).toContain("rollcall restart role:web --service queue.service");
    expect((await restart({ dryRun: true })).document.continues).toBeNull();
    expect((await restart({ dryRun: true, services: ["app"] })).document.continues).toBeNull();
    expect(states(await restart({ services: ["queue.service"] }))).toEqual(["w1 done-earlier", "w2 done", "w3 done"]);
  });

  it("refuses an unknown name, and lists the known ones", async () => {
    const shop = await Shop.applied({ services });
    const { exit, text } = await shop.desk.restart("role:web", [], { services: ["cache"] });
    expect([exit, shop.steps()]).toEqual([2, ""]);
    expect(text).toContain("app.service, queue.service");
  });
});

describe("an action with other rules than a restart", () => {
  const run = (shop, rules, more = {}) =>
    shop.desk.restart("role:web", [], { action: { ...restartAction([]), ...rules }, ...more });

  it("drains no node if it does not interrupt, and its dry run says so", async () => {
    const shop = await Shop.applied();
    const { document } = await run(shop, { interrupts: false }, { dryRun: true });
    expect(document.nodes.map(({ drains }) => drains)).toEqual([[], [], []]);
    expect([(await run(shop, { interrupts: false })).exit, shop.steps()]).toEqual([0, "w1, w2, w3"]);
  });

  it("visits a node that has part of a change, if it does not need finished changes", async () => {
    const shop = await Shop.applied({ role: { drain: undefined } });
    shop.merge({ text: "two", role: { drain: undefined } });
    await shop.kill(() => shop.desk.reconcile(), "w1", "end");
    expect((await shop.desk.restart(null, ["w1"])).document.error.code).toBe("unfinished-change");
    const action = { ...REBOOT_ACTION, needsFinishedChanges: false };
    expect(states(await shop.desk.restart(null, ["w1"], { action }))).toEqual(["w1 done"]);
  });
});

describe("the log", () => {
  it("of an interrupted restart says that only the command continues it", async () => {
    const { desk } = await Shop.applied();
    desk.afterVisit = () => {
      desk.isInterrupted = true;
    };
    await desk.restart("role:web");
    expect((await desk.log("restart:web")).text).toMatch(/ended early.*repeat\s+the\s+command/s);
  });

  it("of the role refuses a restart if it is damaged, and is not taken for a pause", async () => {
    const shop = await Shop.applied();
    const path = [...shop.desk.refs.observed.files.keys()].find((one) => one.startsWith("rollouts/role/web/"));
    await shop.desk.editObserved(path, "junk\n");
    const { exit, document } = await shop.desk.restart("role:web");
    expect([exit, document.error.code, shop.steps()]).toEqual([2, "record-damaged", ""]);
  });
});
