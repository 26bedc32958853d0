import { describe, expect, it } from "vitest";
import { currentPlan, unitStatus } from "../../../../src/plan/fleet/unit-status.ts";
import { withHints } from "../../../support/with-hints.ts";
import { desiredFleet, file, killed, World } from "./reconcile-world.ts";

const NAMES = ["lb1", "lb2", "w1", "w2", "w3"];
const COMPOSE = "services: { app: { image: app:1, restart: always } }\n";
const DOWN = { exitCode: 1, output: "refused" };

function fleet(text, more = {}, nodeKeys = {}, stacks = []) {
  const nodes = NAMES.map((name, index) => [
    name,
    { address: `192.0.2.${index + 1}`, roles: [name.startsWith("w") ? "web" : "lb"], ...nodeKeys[name] },
  ]);
  const web = {
    risk: "safe",
    rollout: { max_unavailable: "1" },
    health: ["pg_isready"],
    drain: { on: ["role:lb"], out: "out", in: "in" },
    resources: [...stacks, file("/etc/app", text, more)],
  };
  const files = stacks.length === 0 ? {} : { "host-roles/web/files/app/compose.yaml": COMPOSE };
  return desiredFleet({ files, nodes: Object.fromEntries(nodes), roles: { web, lb: { resources: [] } } });
}

async function settled() {
  const world = new World(NAMES);
  /** Runs reconcile, and returns the drain commands on lb1 and the changed web nodes, in order. */
  const run = async (state, settings = {}) => {
    const steps = [];
    const onChange = (node, { steps: [step] }) =>
      step && node !== "lb2" && steps.push(node === "lb1" ? step.resource.replace("drain ", "") : node);
    world.nowMs += 120_000;
    await world.reconcile(state, { ...settings, onChange });
    return steps.join(", ");
  };
  expect(await run(fleet("one"))).toBe("w1, w2, w3");
  const cells = (state) =>
    currentPlan(state, world.observedState, world.clock.now()).units.find(({ unit }) => unit.id === "role:web").cells;
  return { world, run, cells };
}

const around = (...nodes) => nodes.map((node) => `out ${node}, ${node}, in ${node}`).join(", ");

it("a rollout drains one node at a time, and undrains it even after a rollback", async () => {
  const { run } = await settled();
  expect(await run(fleet("two"))).toBe(around("w1", "w2", "w3"));
  expect(await run(fleet("bad", { owner: "nosuch" }))).toBe(around("w1"));
});

it("a drain that fails on one load balancer is undone, and the node is not changed", async () => {
  const { run, cells } = await settled();
  expect(await run(fleet("two"), { faults: [{ node: "lb2", fault: "unreachable" }] })).toBe("out w1, in w1");
  expect(cells(fleet("two"))[0].detail).toMatch(/drain.out of role:web failed on lb2.*nothing was changed/);
});

it("with max_unavailable, an unhealthy node is changed first and the others wait until it recovers", async () => {
  const { world, run } = await settled();
  world.node("w3").commands.set("pg_isready", DOWN);
  expect([await run(fleet("two")), await run(fleet("two"))]).toEqual(["out w3, w3", ""]);
  const { units } = currentPlan(fleet("two"), world.observedState, world.clock.now());
  expect(unitStatus(units.at(-1)).detail).toMatch(/^w3: out of service .*; waits for w3 to recover \(max_unavailable/);
  world.node("w3").commands.clear();
  expect(await run(fleet("two"))).toBe(`in w3, ${around("w1", "w2")}`);
});

it.each([
  ["begin", around("w1", "w2", "w3")],
  ["end", `in w1, ${around("w2", "w3")}`],
])("a node left drained by a run killed at the %s of its change is reported and undrained", async (at, rest) => {
  const { run, cells } = await settled();
  await killed(
    run(fleet("two"), {
      faults: [{ node: "w1", fault: "controller-killed", at, orphan: "finishes", on: { kind: "change" } }],
    }),
  );
  expect(cells(fleet("two"))[0].detail).toContain("drained");
  expect(await run(fleet("two"))).toBe(rest);
  expect(cells(fleet("two")).map(({ state }) => state)).toEqual(["applied", "applied", "applied"]);
});

it("a run limited to other nodes suggests the apply command that repairs the remaining drift", async () => {
  const { world } = await settled();
  world.losesProof("w1", "role:web", "/etc/app");
  const options = { heal: true, isExplicit: true, nodes: new Set(["lb1"]) };
  const { result } = await world.reconcile(fleet("one"), { options });
  expect(withHints(result.units.at(-1))).toMatchObject({ standing: "drift", hint: "rollcall apply w1" });
});

const W3_OFF = { faults: [{ node: "w3", fault: "unreachable" }] };

it("an unreachable node counts against max_unavailable until it answers", async () => {
  const { run } = await settled();
  expect([await run(fleet("two"), W3_OFF), await run(fleet("two"), W3_OFF)]).toEqual(["", ""]);
  expect(await run(fleet("two"))).toBe(around("w1", "w2", "w3"));
});

it("a node that is marked down does not count against max_unavailable", async () => {
  const { run } = await settled();
  const down = { reason: "disk", by: "octocat", since: "2026-12-01T10:05:00Z" };
  expect(await run(fleet("two"), W3_OFF)).toBe("");
  expect(await run(fleet("two", {}, { w3: { down } }), W3_OFF)).toBe(`out w3, ${around("w1", "w2")}`);
});

it("a node that blocks max_unavailable is checked again even if it declines the role", async () => {
  const { run } = await settled();
  const state = fleet(
    "two",
    {},
    { w3: { declines: [{ unit: "role:web", reason: "frozen", by: "octocat", at: "2026-12-01T10:00:00Z" }] } },
  );
  expect([await run(state, W3_OFF), await run(state)]).toEqual(["", around("w1", "w2")]);
});

it("a load balancer whose down mark has lapsed is told to drain, and an unreachable node with one counts", async () => {
  const { world, run } = await settled();
  const down = { reason: "disk", by: "octocat", since: "2026-10-01T10:00:00Z" };
  expect(await run(fleet("two", {}, { lb1: { down } }))).toBe(around("w1", "w2", "w3"));
  world.nowMs += 120_000;
  expect(await run(fleet("three", {}, { w3: { down } }), W3_OFF)).toBe("");
});

describe("without max_unavailable", () => {
  const names = Array.from({ length: 8 }, (_, index) => `w${index + 1}`);
  const state = (text, more = {}) => {
    const nodes = names.map((name, index) => [name, { address: `192.0.2.${index + 1}`, roles: ["web"] }]);
    const web = { drain: { out: "out", in: "in" }, resources: [file("/etc/app", text)], ...more };
    return desiredFleet({ nodes: Object.fromEntries(nodes), roles: { web } });
  };
  async function nextAfterInstall(more) {
    const world = new World(names);
    await world.reconcile(state("one"));
    return currentPlan(state("two", more), world.observedState, world.clock.now()).units[0].next;
  }

  it("a quarter of the nodes is drained at a time, even for a safe change of a file", async () => {
    expect((await nextAfterInstall({ risk: "safe" })).waves.map((wave) => wave.length)).toEqual([2, 2, 2, 2]);
  });

  it("two concurrent canaries are drained together, which max_unavailable: 1 refuses", async () => {
    expect((await nextAfterInstall({ rollout: { concurrent: "true" } })).waves[0]).toHaveLength(2);
    expect(await nextAfterInstall({ rollout: { concurrent: "true", max_unavailable: "1" } })).toMatchObject({
      kind: "stopped",
      detail: expect.stringContaining("role:web has max_unavailable: 1"),
    });
  });
});

it("a node that stays unhealthy ends its wave, even if max_unavailable allows another", async () => {
  const { world, run } = await settled();
  const state = fleet("two");
  const web = state.roles.get("web");
  const roles = new Map([
    ...state.roles,
    ["web", { ...web, rollout: { ...web.rollout, maxUnavailable: 3, parallel: 1 } }],
  ]);
  const beforeChange = (node) => void (node === "w1" && world.node("w1").commands.set("pg_isready", DOWN));
  expect(await run({ ...state, roles }, { beforeChange })).toBe("out w1, w1");
});

it("a node whose stack is stopped stays out of the load balancer until the stack starts", async () => {
  const withStack = (state: string, text = "one", more = {}) =>
    fleet(text, more, {}, [{ type: "compose", name: "app", source: "app", state }]);
  const { world, run, cells } = await settled();
  for (const name of NAMES) world.node(name).engine.state = "running";
  const drains = async (state) => (await run(state)).match(/(out|in) w\d/g).join(", ");
  await run(withStack("present"));

  expect(await drains(withStack("stopped"))).toBe("out w1, out w2, out w3");
  expect(cells(withStack("stopped")).map(({ state }) => state)).toEqual(["applied", "applied", "applied"]);
  expect(await drains(withStack("stopped", "two"))).toBe("out w1, out w2, out w3");
  expect(await drains(withStack("present", "bad", { owner: "nosuch" }))).toBe("out w1");
  expect(await drains(withStack("present"))).toBe("out w1, in w1, out w2, in w2, out w3, in w3");
  expect(await drains(withStack("stopped", "bad", { owner: "nosuch" }))).toBe("out w1, in w1");
});
