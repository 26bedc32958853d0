import { expect, it } from "vitest";
import { unitBlocker } from "../../../../src/plan/fleet/blocker.ts";
import { planFleet } from "../../../../src/plan/fleet/planner.ts";
import { NOW } from "../../../support/plan/fleet/simulated-run.ts";
import { heartbeat, item, NO_RECORD, report, stateOf } from "../../../support/plan/recorded.ts";
import { edge, fleet, node, three } from "./edge-fleet.ts";

it("the planner makes a role wait for the roles that it requires, transitively", () => {
  const roles = { a: { resources: [] }, b: { requires: ["a"], resources: [] }, c: { requires: ["b"], resources: [] } };
  const nodes = { "web-01": node({ roles: ["a", "b"] }), "web-02": node({ roles: ["a", "b", "c"] }) };
  const one = fleet(nodes, roles);
  one.run({ fails: (unit) => unit === "role:a" });
  expect(one.next("role:b")).toEqual({ kind: "waiting", on: [unitBlocker("role:a")], nodes: ["web-01", "web-02"] });
  expect(one.next("role:c")).toEqual({ kind: "waiting", on: [unitBlocker("role:b")], nodes: ["web-02"] });
  const { units } = one.plan({ heal: true, units: new Set(["role:b"]) });
  expect(units.map(({ unit, next }) => [unit.id, next.kind])).toEqual([["role:b", "waiting"]]);
});

it("the planner never applies a role with mode: observe", () => {
  const one = fleet(three, { edge: { ...edge.edge, mode: "observe" } });
  one.run();
  expect([one.next("role:edge"), one.attempts]).toEqual([{ kind: "observe" }, []]);
});

it("the planner leaves out nodes with an unsupported OS, and gives the reason", () => {
  const { next } = fleet({ "a-01": node(), "e-01": node({ os: "windows" }) }).planOf("role:edge");
  const leftOut = [{ node: "e-01", reason: "unsupported-os", detail: expect.any(String) }];
  expect(next).toMatchObject({ kind: "start", waves: [["a-01"]], leftOut });
});

it("a new node does not get a change until the nodes that it may have cut off have been checked", () => {
  const some = { ...three, "web-03": node(), "web-04": node() };
  const one = fleet(some);
  const cutOff = (_unit: string, name: string) => !["web-01", "desk-01"].includes(name);
  one.run({ cutOff });
  one.state = stateOf({ ...some, "web-05": node() }, edge);
  one.run({ silent: cutOff });
  expect(one.next("role:edge")).toMatchObject({ kind: "start", waves: [["web-02", "web-03", "web-04"], ["web-05"]] });
  one.run({ cutOff });
  expect(one.attempts).not.toContain("role:edge web-05");
});

it("changing a variable that a template uses starts a rollout with a canary", () => {
  const roles = {
    edge: { resources: [{ type: "file", path: "/e", content: "{{ node.vars.n }}\n", template: "true" }] },
  };
  const nodes = (n: string) => Object.fromEntries(["a", "b", "c"].map((name) => [name, node({ vars: { n } })]));
  const one = fleet(nodes("1"), roles);
  one.run();
  one.state = stateOf(nodes("2"), roles);
  expect(one.next("role:edge")).toMatchObject({ because: "changed", waves: [["a"], ["b", "c"]] });
});

it("the planner explains why a risky role has no canary: a manual apply, or a return to a known version", () => {
  const changed = { edge: { ...edge.edge, description: "Other.", resources: [{ type: "directory", path: "/other" }] } };
  const one = fleet(three);
  one.run();
  const before = one.state;
  one.state = stateOf(three, changed);
  const apply = { options: { heal: true, atOnce: true } };
  expect(one.next("role:edge", apply.options)).toMatchObject({
    reasons: { canary: "none, an operator applies it everywhere at once" },
  });
  one.run({ ...apply, fails: () => true });
  one.state = before;
  const back = { canary: "none needed, these nodes had this version before" };
  expect(one.next("role:edge")).toMatchObject({
    kind: "start",
    waves: [["desk-01", "web-01", "web-02"]],
    reasons: back,
  });
});

it("for drift that apply cannot fix, the status gives the reason and suggests check instead", () => {
  const one = fleet(three);
  one.run();
  const digest = one.planOf("role:edge").unit.targets[0]?.digest ?? "";
  const action_to_apply = { verb: "noop" as const, params: { reasons: ["crash-loop"] } };
  const items = [item({ host: "web-01", severity: "error", action_to_apply })];
  const seen = report({ node: "web-01", digests: { "role:edge": digest }, items });
  const heartbeats = new Map([["web-01", heartbeat()]]);
  one.observedState = { ...one.observedState, reports: new Map([["web-01", seen]]), heartbeats };
  expect(one.planOf("role:edge").cells.find(({ node: name }) => name === "web-01")).toMatchObject({
    detail: expect.stringContaining("(crash-loop)"),
    advice: [{ do: "check", nodes: ["web-01"] }],
  });
});

it("the planner ignores a rollout log that is stored under the wrong digest", () => {
  const one = fleet(three);
  one.run({ budget: 1 });
  const [log] = [...one.observedState.rollouts.values()];
  const observedState = { ...one.observedState, rollouts: new Map([[`role:edge@${"0".repeat(12)}`, log ?? []]]) };
  expect(planFleet(one.state, observedState, NOW).units[0]).toMatchObject({ rollout: null, supersedes: [] });
});

/** Counts the lookups in the observed state while planning `count` nodes with five roles. */
function queries(count: number): number {
  const names = Array.from({ length: count }, (_, index) => `web-${String(index).padStart(5, "0")}`);
  const path = (role: string) => ({ resources: [{ type: "file", path: `/${role}`, content: "x" }] });
  const roles = Object.fromEntries(["a", "b", "c", "d", "e"].map((role) => [role, path(role)]));
  const state = stateOf(Object.fromEntries(names.map((name) => [name, { roles: Object.keys(roles) }])), roles);
  let asked = 0;
  class Counted<Value> extends Map<string, Value> {
    override get(name: string): Value | undefined {
      asked += 1;
      return super.get(name);
    }
  }
  const observedState = {
    ...NO_RECORD,
    states: new Counted<never>(),
    reports: new Counted<never>(),
    heartbeats: new Counted<never>(),
  };
  const plan = planFleet(state, observedState, NOW);
  expect(plan.units.map(({ next }) => next.kind)).toEqual(["start", "start", "start", "start", "start"]);
  return asked;
}

it("planning 10,000 nodes takes exactly ten times the state lookups of 1,000 nodes", () => {
  const thousand = queries(1000);
  expect(queries(10_000)).toBe(10 * thousand);
});
