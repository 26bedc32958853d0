import { expect, it } from "vitest";
import { currentPlan } from "../../../../src/plan/fleet/unit-status.ts";
import { desiredFleet, file, World } from "./reconcile-world.ts";

const NAMES = ["lb1", "lb2", "w1", "w2"];
const LB2_DOWN = { lb2: { down: { reason: "disk", by: "octocat", since: "2026-12-01T10:05:00Z" } } };

function fleet(text, nodeKeys = {}) {
  const nodes = NAMES.map((name, index) => [
    name,
    { address: `192.0.2.${index + 1}`, roles: [name.startsWith("w") ? "web" : "lb"], ...nodeKeys[name] },
  ]);
  const web = {
    risk: "safe",
    rollout: { max_unavailable: "1" },
    drain: { on: ["role:lb"], out: "out", in: "in" },
    resources: [file("/etc/app", text)],
  };
  return desiredFleet({ nodes: Object.fromEntries(nodes), roles: { web, lb: { resources: [] } } });
}

async function settled() {
  const world = new World(NAMES);
  await world.reconcile(fleet("one"));
  /** Returns the drain commands that have taken effect on a load balancer. */
  const commandsOn = (host) =>
    world
      .node(host)
      .journal.flatMap(({ operation: { run } }) => run?.replace(/^.*NODE='?(\w+).*\n(\w+)$/, "$2 $1") ?? []);
  const firstCell = (state) =>
    currentPlan(state, world.observedState, world.clock.now()).units.find(({ unit }) => unit.id === "role:web")
      .cells[0];
  return { world, commandsOn, firstCell };
}

const lostAnswer = { node: "lb2", fault: "link-lost", at: "end", orphan: "finishes", on: { kind: "change", nth: 0 } };
const cutBeforeIn = { node: "lb2", fault: "unreachable", on: { kind: "change", nth: 1 } };

it("a drain command whose answer was lost is undone on that load balancer too", async () => {
  const { world, commandsOn, firstCell } = await settled();
  await world.reconcile(fleet("two"), { faults: [lostAnswer] });
  expect(commandsOn("lb2")).toEqual(["out w1", "in w1"]);
  expect(firstCell(fleet("two")).detail).not.toContain("drained");
});

it("a node stays drained when a failed drain cannot be undone, and returns after a revert", async () => {
  const { world, commandsOn, firstCell } = await settled();
  const { result } = await world.reconcile(fleet("two"), { faults: [lostAnswer, cutBeforeIn] });
  expect(result.outcomes[0].message).toContain("w1 may still be drained on lb2");
  expect(commandsOn("lb2")).toEqual(["out w1"]);
  await world.reconcile(fleet("one"));
  expect(commandsOn("lb2")).toEqual(["out w1", "in w1"]);
  expect(firstCell(fleet("one")).state).toBe("applied");
});

it("a load balancer that was marked down with a node drained puts it back later, and blocks no rollout", async () => {
  const { world, commandsOn, firstCell } = await settled();
  await world.reconcile(fleet("two"), { faults: [cutBeforeIn] });
  await world.reconcile(fleet("two", LB2_DOWN));
  await world.reconcile(fleet("three", LB2_DOWN));
  expect(new TextDecoder().decode(world.node("w2").files.get("/etc/app").content.bytes())).toBe("three");
  expect(firstCell(fleet("three", LB2_DOWN))).toMatchObject({
    reason: "drained",
    detail: expect.stringContaining("lb2"),
  });
  await world.reconcile(fleet("three"));
  expect(commandsOn("lb2")).toEqual(["out w1", "in w1"]);
  expect(firstCell(fleet("three")).state).toBe("applied");
});

it("a load balancer that was already marked down leaves no node drained", async () => {
  const { world, commandsOn, firstCell } = await settled();
  await world.reconcile(fleet("two", LB2_DOWN));
  expect([commandsOn("lb2"), firstCell(fleet("two", LB2_DOWN)).state]).toEqual([[], "applied"]);
});

it.each(["a", "z"])("the load balancer %s is never in the same wave as a node that it drains", async (balancer) => {
  const state = (text) => {
    const web = { risk: "safe", drain: { on: ["role:lb"], out: "out", in: "in" }, resources: [file("/etc/app", text)] };
    const nodes = { m: { roles: ["web"] }, [balancer]: { roles: ["web", "lb"], address: "192.0.2.2" } };
    return desiredFleet({ nodes, roles: { web, lb: { resources: [] } } });
  };
  const world = new World(["m", balancer]);
  await world.reconcile(state("one"));
  const { units } = currentPlan(state("two"), world.observedState, world.clock.now());
  expect(units.find(({ unit }) => unit.id === "role:web").next.waves.map((wave) => wave.length)).toEqual([1, 1]);
});

it("a drain command is sent again when a run that lost the lock has just changed the load balancer", async () => {
  const { world, commandsOn, firstCell } = await settled();
  let isFirst = true;
  const onChange = (name) => {
    if (name !== "lb1" || !isFirst) return;
    isFirst = false;
    world.node(name).fence = { epoch: 1, runId: "taken-over" };
  };
  await world.reconcile(fleet("two"), { onChange });
  expect(commandsOn("lb1")).toEqual(["out w1", "in w1", "out w2", "in w2"]);
  expect(firstCell(fleet("two")).state).toBe("applied");
});
