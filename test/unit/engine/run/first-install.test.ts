import { expect, it } from "vitest";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { contentText } from "../../../../src/model/text-content.ts";
import { currentPlan, unitStatus } from "../../../../src/plan/fleet/unit-status.ts";
import { debianNode } from "../../../../src/simulation/adapters/debian-node.ts";
import { textFiles } from "../../../support/desired/text-files.ts";
import { FleetDesk, fleetFiles } from "../../../support/workspace/fleet-desk.ts";
import { desiredFleet, file, killed, World } from "./reconcile-world.ts";

const MEMBERS = ["e1", "e2", "e3", "e4", "e5"];
const TOGETHER = { first_install: "together", parallel: "1", max_unavailable: "1" };
const SERVICE = [
  file("/etc/systemd/system/db.service", "[Service]\nExecStart=/bin/db\n"),
  { type: "systemd_unit", name: "db.service", state: "started", restart_on: ["file:/etc/db"] },
];

function fleet({ text = "one", members = MEMBERS, nodeKeys = {}, role = {}, roles = {}, more = {} } = {}) {
  const own = ["db", ...Object.keys(roles)];
  const nodes = members.map((name) => [name, { address: `192.0.2.${name.at(-1)}`, roles: own, ...nodeKeys[name] }]);
  const db = { rollout: TOGETHER, health: ["pg_isready"], resources: [file("/etc/db", text), ...SERVICE], ...role };
  return desiredFleet({ fleet: more, nodes: Object.fromEntries(nodes), roles: { db, ...roles } });
}

/** Reconciles, and returns the groups of nodes on which role:db was being changed at the same time. */
async function groups(world, state, settings = {}) {
  const found = [];
  const current = new Map();
  let open = null;
  // Every change waits until the engine starts no further one.
  const beforeChange = async (node) => {
    open ??= { nodes: new Set(), full: new Promise((resolve) => setImmediate(resolve)).then(() => (open = null)) };
    const group = open;
    await group.full;
    current.set(node, group.nodes);
  };
  const onChange = (node, { steps }) => {
    if (!steps.some(({ role }) => role === "db")) return;
    if (!found.includes(current.get(node))) found.push(current.get(node));
    current.get(node).add(node);
  };
  world.nowMs += 120_000;
  await world.reconcile(state, { ...settings, beforeChange, onChange });
  return found.map((nodes) => [...nodes].sort().join(" "));
}

const statusOf = (world, state) =>
  unitStatus(
    currentPlan(state, world.observedState, world.clock.now()).units.find(({ unit }) => unit.id === "role:db"),
  );
const ALL = [MEMBERS.join(" ")];
const RETRY = { event: "signal", signal: "retry", nodes: [], reason: null, accept_already_true: false };

it("a first install starts all nodes at once despite parallel and max_unavailable, and a change goes one by one", async () => {
  const world = new World(MEMBERS);
  expect(await groups(world, fleet())).toEqual(ALL);
  expect(await groups(world, fleet({ text: "two" }))).toEqual(MEMBERS);
});

it.each([
  ["was only observed", { role: { mode: "observe" } }],
  [
    "was taken off its nodes and kept",
    { role: { on_release: "keep" }, nodeKeys: Object.fromEntries(MEMBERS.map((name) => [name, { roles: [] }])) },
  ],
])("a running cluster whose role %s is changed one by one", async (_what, between) => {
  const [installer, world] = [new World(MEMBERS), new World([])];
  await installer.reconcile(fleet());
  for (const [name, node] of installer.nodes) world.nodes.set(name, node);
  const own = between.role.mode ? world : installer;
  await own.reconcile(fleet(between));
  expect(await groups(own, fleet({ text: "two" }))).toEqual(MEMBERS);
});

it("the two concurrent canaries of a service overlap, although a quarter of their class is one node", async () => {
  const world = new World(MEMBERS);
  const role = { rollout: { concurrent: "true" } };
  await world.reconcile(fleet({ role }));
  expect(await groups(world, fleet({ role, text: "two" }))).toEqual(["e1 e2", "e3", "e4", "e5"]);
});

it("a first install is neither sharded nor joined with another new role", async () => {
  const state = fleet({ roles: { exporter: { risk: "safe", resources: [file("/etc/exporter", "x")] } } });
  expect(await groups(new World(MEMBERS), state)).toEqual(ALL);
  const shards = { size: 2, take: () => expect.unreachable() };
  expect(await groups(new World(MEMBERS), fleet(), { shards })).toEqual(ALL);
});

it("each stage starts together by itself", async () => {
  const more = { stages: [{ name: "staging", match: ["label:env=staging"] }, { name: "production" }] };
  const staging = { labels: { env: "staging" } };
  const state = fleet({ more, nodeKeys: { e4: staging, e5: staging } });
  expect(await groups(new World(MEMBERS), state)).toEqual(["e4 e5", "e1 e2 e3"]);
});

it("no member starts while one is unreachable, and the others start once it is marked down", async () => {
  const world = new World(MEMBERS);
  const off = { faults: [{ node: "e5", fault: "unreachable" }] };
  expect(await groups(world, fleet(), off)).toEqual([]);
  expect(statusOf(world, fleet()).detail).toBe("waits for e5, because the first install starts on all nodes together");
  const down = { reason: "disk", by: "octocat", since: "2026-12-01T10:03:00Z" };
  expect(await groups(world, fleet({ nodeKeys: { e5: { down } } }), off)).toEqual(["e1 e2 e3 e4"]);
  expect(await groups(world, fleet())).toEqual(["e5"]);
});

it("no member starts while a required role has failed on one of them", async () => {
  const world = new World(MEMBERS);
  world.node("e5").commands.set("prepare", { exitCode: 1, output: "no" });
  const base = { resources: [{ type: "command", run: "prepare", creates: "/etc/prepared" }] };
  const state = fleet({ role: { requires: ["base"] }, roles: { base } });
  expect(await groups(world, state)).toEqual([]);
  expect(statusOf(world, state).detail).toBe("role:base must come first");
});

it("a failed first install is rolled back everywhere, and its retry starts together again", async () => {
  const world = new World(MEMBERS);
  for (const name of MEMBERS) world.node(name).commands.set("pg_isready", { exitCode: 1, output: "no quorum" });
  expect([await groups(world, fleet()), await groups(world, fleet())]).toEqual([ALL, []]);
  expect(MEMBERS.filter((name) => world.node(name).files.get("/etc/db"))).toEqual([]);
  for (const name of MEMBERS) world.node(name).commands.clear();
  await world.signal("role:db", RETRY);
  expect(await groups(world, fleet())).toEqual(ALL);
  expect(statusOf(world, fleet()).standing).toBe("applied");
});

const KILLED = { storeFaults: [{ on: "record", nth: 0, fault: "controller-killed", at: "after" }] };

it("a killed first install continues together", async () => {
  const world = new World(MEMBERS);
  await killed(groups(world, fleet(), KILLED));
  expect(world.observedState.states.get("e1").markers[0].result).toBe("begun");
  expect(await groups(world, fleet())).toEqual(ALL);
});

function rebuild(world, names) {
  for (const name of names) world.nodes.set(name, world.add(`${name}-new`));
  return { checkFirst: names };
}

it("added members go in ordinary waves", async () => {
  const world = new World(MEMBERS);
  await groups(world, fleet({ members: ["e1", "e2", "e3"] }));
  expect(await groups(world, fleet())).toEqual(["e4", "e5"]);
});

it("rebuilt members go in ordinary waves while another member still has the role", async () => {
  const world = new World(MEMBERS);
  await groups(world, fleet());
  expect(await groups(world, fleet(), rebuild(world, ["e1", "e2"]))).toEqual(["e1", "e2"]);
});

it("a stage whose members were all rebuilt starts together again, also after a killed run", async () => {
  const world = new World(MEMBERS);
  await groups(world, fleet());
  const storeFaults = [{ on: "record", nth: 0, fault: "controller-killed", at: "after" }];
  await killed(groups(world, fleet(), { ...rebuild(world, MEMBERS), storeFaults, marksReconciled: false }));
  expect(world.observedState.states.get("e1").markers[0].result).toBe("begun");
  expect(await groups(world, fleet())).toEqual(ALL);
});

it("a first install that would restart a drained service everywhere does not start", async () => {
  const world = new World(MEMBERS);
  const web = { rollout: { max_unavailable: "1" }, resources: [file("/etc/db", "x"), ...SERVICE] };
  await world.reconcile(fleet({ role: { resources: [], health: [], mode: "observe" }, roles: { web } }));
  const role = { requires: ["web"], resources: [file("/etc/peers", "x", { restarts: ["db.service"] })] };
  const state = fleet({ role, roles: { web } });
  expect(await groups(world, state)).toEqual([]);
  expect(statusOf(world, state).detail).toMatch(/would interrupt role:web on all nodes at once/);
});

it("the plan says that the nodes start together, and apply refuses to start only some of them", async () => {
  const desk = new FleetDesk(MEMBERS, fleetFiles(MEMBERS, 1, "one", { rollout: TOGETHER }));
  const [unit] = (await desk.plan()).document.units;
  expect(unit.waves.map(({ nodes }) => nodes)).toEqual([MEMBERS]);
  expect(unit.notes.join()).toContain("first_install: together");
  expect(await desk.apply({ nodes: ["e1"] })).toMatchObject({ exit: 2, next: [`rollcall apply ${ALL}`] });
  expect(desk.sent).toEqual([]);
  expect(await desk.apply({ nodes: MEMBERS })).toMatchObject({ exit: 0 });
});

it("a rebuilt stage gets its released version together while a newer one waits for approval", async () => {
  const stages = [
    { name: "staging", match: ["e5"] },
    { name: "production", approval: "manual" },
  ];
  const files = (version) => ({
    ...fleetFiles(MEMBERS, version, `text ${version}`, { rollout: TOGETHER }),
    "roster/fleet.yaml": JSON.stringify({ version: "3", generation: String(version), stages }),
  });
  const desk = new FleetDesk(MEMBERS, files(1));
  await desk.reconcile();
  await desk.signal("promote", "role:web");
  await desk.reconcile();
  desk.merge(files(2));
  await desk.reconcile();
  const production = MEMBERS.slice(0, 4);
  for (const name of production) desk.nodes.set(name, debianNode({ name: `${name}-new` }));
  await desk.audit();
  desk.seen = [];
  await desk.reconcile();
  expect(desk.seen.flatMap((event) => (event.kind === "wave" ? [event.nodes] : []))).toEqual([production]);
  expect(contentText(desk.nodes.get("e1").files.get("/etc/site").content)).toBe("text 1");
});

it.each([
  [{ reboot: "if-needed" }, "may reboot them"],
  [{ resources: [file("/etc/ssh/sshd_config.d/db.conf", "x")] }, "file:/etc/ssh/sshd_config.d/db.conf can lock out"],
  [{ resources: [file("/etc/db", "x", { confirm: "true" })] }, "file:/etc/db can lock out"],
  [{ vars: { p: "nftables" }, resources: [{ type: "package", name: "{{ p }}" }] }, "can lock out"],
])("first_install: together is refused for a role with %j", (more, message) => {
  const { state, diagnostics } = loadDesired(textFiles(fleetFiles(["e1"], 1, "one", { rollout: TOGETHER, ...more })));
  expect(state).toBeNull();
  expect(diagnostics).toMatchObject([
    { code: "unsafe-first-install", file: "host-roles/web.yaml", message: expect.stringContaining(message) },
  ]);
});

it("first_install: waves is the default, and leaves the role's digest as it is", () => {
  const digestOf = (rollout) => fleet({ role: { rollout } }).roles.get("db").digest;
  expect(digestOf({ first_install: "waves" })).toBe(digestOf({}));
});
