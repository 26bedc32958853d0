import { describe, expect, it } from "vitest";
import { sha256Hex } from "../../../src/kit/digest.ts";
import type { Marker } from "../../../src/model/observed/marker.ts";
import type { NodeReport } from "../../../src/model/observed/node-record.ts";
import { assignmentsOf, unitsOf } from "../../../src/units/index.ts";
import { digestOf, item, MACHINE, marker, NO_RECORD, report, stateOf } from "../../support/plan/recorded.ts";

function recordOf(markers: Readonly<Record<string, readonly string[]>>) {
  const states = Object.entries(markers).map(([node, units]) => {
    const own = units.map((unit) => marker({ unit }));
    return [node, { v: 8 as const, node, machine_id: MACHINE, markers: own }] as const;
  });
  return { ...NO_RECORD, states: new Map(states) };
}

describe("the rollout units derived from roles", () => {
  it("are ordered with host first, then by dependencies, then by name", () => {
    const roles = { a: { requires: ["z"] }, b: {}, z: {}, host: { requires: ["ntp"] }, ntp: {} };
    const state = stateOf({ n: { roles: ["a", "b", "z", "ntp"] } }, roles);
    expect(unitsOf(state, NO_RECORD).map(({ id }) => id)).toEqual(
      ["ntp", "host", "z", "a", "b"].map((n) => `role:${n}`),
    );
  });

  it("target the nodes that have the role, and all Linux nodes for the host role", () => {
    const state = stateOf(
      {
        b: { roles: ["edge"] },
        a: { roles: ["edge"] },
        win: { os: "windows" },
      },
      { edge: {}, host: {} },
    );
    const targets = unitsOf(state, NO_RECORD).map(({ id, targets }) => [id, targets.map(({ node }) => node)]);
    expect(targets).toEqual([
      ["role:host", ["a", "b"]],
      ["role:edge", ["a", "b"]],
    ]);
  });

  it("include in a node's resources and digest only what its `only` selectors match", () => {
    const file = { type: "file", path: "/etc/x", content: "11", only: ["label:debian=11"] };
    const next = { ...file, content: "12", only: ["label:debian=12", "c"] };
    const shared = { type: "package", name: "curl" };
    const nodes = {
      a: { roles: ["edge"], labels: { debian: "11" } },
      b: { roles: ["edge"], labels: { debian: "12" } },
      c: { roles: ["edge"] },
      d: { roles: ["edge"] },
    };
    const asked = (resources: readonly object[]) => {
      const state = stateOf(nodes, { edge: { resources } });
      const [edge] = unitsOf(state, NO_RECORD);
      return state.nodes.map((node) => ({
        content: assignmentsOf(node, state)[0]?.resources.map(({ content }) => content?.size ?? 0),
        digest: edge?.targets.find((target) => target.node === node.name)?.digest,
      }));
    };
    const [a, b, c, d] = asked([shared, file, next]);
    expect([a, b, c, d].map((one) => one?.content)).toEqual([[0, 2], [0, 2], [0, 2], [0]]);
    expect(b?.digest).toBe(c?.digest);
    expect(new Set([a, b, d].map((one) => one?.digest)).size).toBe(3);
    // A change for some nodes must not alter the digests of the others.
    const changed = asked([shared, file, { ...next, content: "thirteen" }]);
    expect([changed[0]?.digest, changed[3]?.digest]).toEqual([a?.digest, d?.digest]);
    expect(changed[1]?.digest).not.toBe(b?.digest);
  });

  it("release a node that had the role applied and no longer declares it", () => {
    const state = stateOf({ a: {}, b: { roles: ["edge"] } }, { edge: {} });
    const observedState = recordOf({ a: ["role:edge"], b: ["role:edge"], gone: ["role:edge"] });
    const [edge] = unitsOf(state, observedState);
    expect(edge?.targets.map(({ node, action }) => [node, action])).toEqual([
      ["a", "release"],
      ["b", "converge"],
    ]);
    // A release has its own digest, so that its failure does not affect a later attempt to apply the role.
    expect(edge?.targets[0]?.digest).not.toBe(digestOf("1"));
  });

  const leftover = item({ host: "a", action_to_apply: { verb: "remove", params: { on_release: "remove" } } });
  const stuck = item({ host: "a", action_to_apply: { verb: "noop", params: { on_release: "remove" } } });
  it.each<[string, Partial<Marker> | null, Partial<NodeReport>, readonly string[]]>([
    ["began and never ended", { result: "begun" }, {}, ["a"]],
    ["failed", { result: "differs" }, {}, ["a"]],
    ["was released", { result: "released" }, {}, []],
    ["was released, and what is left of it cannot go", { result: "released" }, { items: [stuck] }, []],
    ["was released from another machine", { result: "released", address: "192.0.2.9:22" }, {}, ["a"]],
    ["is unknown here, and the machine says that it has something of it", null, { items: [leftover] }, ["a"]],
  ])("release a node only if something may be left there, given a role that %s", (_what, over, seen, expected) => {
    const markers = over === null ? [] : [marker(over)];
    const states = new Map([["a", { v: 8 as const, node: "a", machine_id: MACHINE, markers }]]);
    const reports = new Map([["a", report({ node: "a", ...seen })]]);
    const [edge] = unitsOf(stateOf({ a: {} }, { edge: {} }), { states, reports });
    expect(edge?.targets.map(({ node }) => node)).toEqual(expected);
  });

  it("come last when the manifest was deleted, and are released in waves", () => {
    const state = stateOf({ a: {}, b: {} }, { edge: {} });
    const observedState = recordOf({ b: ["role:zeta", "role:beta", "parcel:2026-x"], a: ["role:beta"] });
    const units = unitsOf(state, observedState);
    expect(units.map(({ id }) => id)).toEqual(["role:edge", "role:beta", "role:zeta"]);
    expect(units[1]).toMatchObject({
      digest: sha256Hex("role:beta released"),
      enforced: true,
      strategy: "waves",
      targets: [
        { node: "a", action: "release" },
        { node: "b", action: "release" },
      ],
    });
  });

  it("carry the manifest's rollout policy, mode and dependencies", () => {
    const roles = {
      edge: { description: "Edge\n  proxy.\n", rollout: { canary: "a", concurrent: "true" }, requires: ["base"] },
      base: { risk: "safe", mode: "observe" },
    };
    const [base, edge] = unitsOf(stateOf({ a: { roles: ["edge", "base"] } }, roles), NO_RECORD);
    expect(base).toMatchObject({
      id: "role:base",
      strategy: "safe",
      enforced: false,
      policy: { canary: null, concurrent: false },
    });
    expect(edge).toMatchObject({ kind: "role", strategy: "waves", enforced: true, title: "Edge proxy.", version: 1 });
    expect(edge).toMatchObject({ policy: { canary: "a", concurrent: true }, requires: ["role:base"] });
  });
});
