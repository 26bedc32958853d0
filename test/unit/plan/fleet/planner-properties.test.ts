import * as fc from "fast-check";
import { expect, it } from "vitest";
import type { ObservedState } from "../../../../src/observed/observed-state.ts";
import { planFleet } from "../../../../src/plan/fleet/planner.ts";
import { NOW, SimulatedFleet } from "../../../support/plan/fleet/simulated-run.ts";
import { stateOf } from "../../../support/plan/recorded.ts";

const SAID = { by: "octocat", at: "2026-11-06" };
const ROLES = ["a", "b", "c"];

const nodeSpec = fc.record({
  class: fc.constantFrom("server", "desktop"),
  os: fc.constantFrom("linux", "linux", "linux", "windows"),
  roles: fc.subarray(ROLES, { minLength: 1 }),
  word: fc.constantFrom("none", "none", "none", "declines", "claims", "down"),
  n: fc.constantFrom("1", "2"),
});
const fleetSpec = fc.record({
  nodes: fc.array(nodeSpec, { minLength: 1, maxLength: 9 }),
  risk: fc.array(fc.constantFrom("risky", "safe"), { minLength: 3, maxLength: 3 }),
  content: fc.constantFrom("x\n", "y {{ node.vars.n }}\n"),
});
type FleetSpec = typeof fleetSpec extends fc.Arbitrary<infer Spec> ? Spec : never;

const WORDS: Readonly<Record<string, object>> = {
  none: {},
  declines: { declines: [{ unit: "role:b", reason: "no", ...SAID }] },
  claims: { claims: [{ unit: "role:a", digest: "0123456789ab", note: "by hand", ...SAID }] },
  down: { down: { reason: "psu", since: "2026-11-20", by: "octocat" } },
};

function stateFrom({ nodes, risk, content }: FleetSpec) {
  const roster = nodes.map(
    ({ word, n, ...keys }, index) => [`n-${index}`, { ...keys, vars: { n }, ...WORDS[word] }] as const,
  );
  const resources = (role: string) => [{ type: "file", path: `/etc/${role}`, content, template: "true" }];
  const requires = (role: string) => (role === "b" ? { requires: ["a"] } : {});
  const roles = ROLES.map(
    (role, index) => [role, { resources: resources(role), risk: risk[index], ...requires(role) }] as const,
  );
  // A node must also have every role that its roles require.
  const whole = roster.map(
    ([name, node]) =>
      [name, node.roles.includes("b") ? { ...node, roles: [...new Set(["a", ...node.roles])] } : node] as const,
  );
  return stateOf(Object.fromEntries(whole), Object.fromEntries(roles));
}

const failing = fc.array(fc.integer({ min: 0, max: 8 }), { maxLength: 3 });

it("the planner puts each target in exactly one wave, and no excluded node in any", async () => {
  await fc.assert(
    fc.property(fleetSpec, fleetSpec, failing, (first, second, bad) => {
      const fleet = new SimulatedFleet(stateFrom(first));
      fleet.run({ fails: (_, node) => bad.includes(Number(node.slice(2))) });
      fleet.state = stateFrom(second);
      for (const { next } of fleet.plan().units) {
        if (next.kind !== "start") continue;
        const waves = next.waves.flat();
        expect([...waves].sort()).toEqual(next.targets.map(({ node }) => node).sort());
        expect(new Set(waves).size).toBe(waves.length);
        expect(next.waves.every((wave) => wave.length > 0)).toBe(true);
        expect(next.leftOut.filter(({ node }) => waves.includes(node))).toEqual([]);
      }
    }),
    { numRuns: 60 },
  );
});

it("the planner's result does not depend on the order of nodes, roles or observed state", async () => {
  await fc.assert(
    fc.property(fleetSpec, fleetSpec, failing, fc.nat({ max: 8 }), (first, second, bad, budget) => {
      const fleet = new SimulatedFleet(stateFrom(first));
      fleet.run({ fails: (_, node) => bad.includes(Number(node.slice(2))), budget });
      const state = stateFrom(second);
      const turned = { ...state, nodes: [...state.nodes].reverse(), roles: new Map([...state.roles].reverse()) };
      expect(planFleet(turned, reversed(fleet.observedState), NOW)).toEqual(planFleet(state, fleet.observedState, NOW));
    }),
    { numRuns: 60 },
  );
});

function reversed(observedState: ObservedState): ObservedState {
  const turn = <Value>(map: ReadonlyMap<string, Value>) => new Map([...map].reverse());
  const { states, reports, heartbeats, rollouts } = observedState;
  return {
    ...observedState,
    states: turn(states),
    reports: turn(reports),
    heartbeats: turn(heartbeats),
    rollouts: turn(rollouts),
  };
}
