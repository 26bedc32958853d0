import { readdirSync, readFileSync } from "node:fs";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { z } from "zod";
import { MARKER_RESULTS, markerId } from "../../../../src/model/observed/marker.ts";
import { readObservedState } from "../../../../src/observed/read-observed-state.ts";
import { type BoardCell, PENDING_REASONS } from "../../../../src/plan/status/cell.ts";
import { boardCellsOf } from "../../../../src/plan/status/status.ts";
import { withHints } from "../../../support/with-hints.ts";
import { contextOf, type StatusCase, statusCase, unitOf } from "./status-case.ts";

const directory = new URL("../../../fixtures/cases/status/", import.meta.url);
const suites = readdirSync(directory).map((name) => ({
  name,
  cases: z.array(statusCase).parse(parse(readFileSync(new URL(name, directory), "utf8"))),
}));

function cellOf(given: StatusCase): BoardCell {
  const [cell, ...others] = boardCellsOf(unitOf(given), contextOf(given));
  if (cell === undefined || others.length > 0) throw new Error("one target has one cell");
  return withHints(cell);
}

describe.each(suites)("a unit's status on a node ($name)", ({ cases }) => {
  it.each(cases)("is the expected board cell: $name", (given) => {
    expect(cellOf(given)).toMatchObject({ node: "web-01", unit: "role:edge", ...given.cell });
  });
});

it("every reason for a pending status has a test case", () => {
  // Only upgrades have these reasons, and test/unit/units/ covers them.
  const ofUpgrades = ["health-unknown", "not-qualified", "rolled-back"];
  // rounds.test.ts has the case of a missed round.
  const said = [...ofUpgrades, "missed-round", ...suites.flatMap(({ cases }) => cases.map(({ cell }) => cell.reason))];
  expect(PENDING_REASONS.filter((reason) => !said.includes(reason))).toEqual([]);
});

it("cellsOf throws for a target that is not a known node", () => {
  const given = statusCase.parse({ name: "", cell: {} });
  expect(() => boardCellsOf(unitOf(given), { ...contextOf(given), nodes: new Map() })).toThrow("no node");
});

/** These generators favour matching values, so that every state occurs often enough. */
const digit = fc.constantFrom("1", "1", "1", "9");
const machine = fc.constantFrom("a", "a", "a", "b");
const mostly = fc.constantFrom(true, true, true, false);
const maybe = <Value>(value: fc.Arbitrary<Value>) => fc.option(value, { nil: undefined });
const word = {
  unit: fc.constantFrom("role:edge", "role:edge", "role:web"),
  by: fc.constant("octocat"),
  at: fc.constant("2026-05-06"),
};
const items = fc.array(
  fc.record({
    id: fc.constantFrom("x", "y"),
    role: fc.constantFrom("edge", "web"),
    severity: fc.constantFrom("warn", "drift", "error"),
  }),
  { maxLength: 3 },
);

const EVENTS = ["begin", "fail", "lose", "succeed"].flatMap((verb) => [`${verb} web-01`, `${verb} db-01`]);
EVENTS.push("wave 1", "wave 3", "pause", "cancel", "retry", "restart", "supersede");

/** Generates any combination of knowledge about a unit on a node, however unlikely. */
const anything: fc.Arbitrary<StatusCase> = fc.record({
  name: fc.constant(""),
  cell: fc.constant({}),
  provable: mostly,
  enforced: fc.boolean(),
  heal: fc.boolean(),
  release: mostly.map((usual) => !usual),
  node: fc.record({
    os: fc.constantFrom("linux", "windows"),
    machineId: fc.option(machine),
    declines: fc.array(fc.record({ ...word, reason: fc.string() }), { maxLength: 2 }),
    claims: fc.array(fc.record({ ...word, digest: fc.constantFrom("222", "999"), note: fc.string() }), {
      maxLength: 2,
    }),
    down: fc.option(
      fc.record({
        reason: fc.string(),
        recheck: fc.constant("reachable"),
        by: fc.string(),
        since: fc.constantFrom("2026-11-29", "2026-01-01", "soon"),
      }),
    ),
  }),
  marker: maybe(
    fc.record({
      digest: digit,
      machine_id: fc.option(machine),
      address: fc.constantFrom("192.0.2.1:22", "192.0.2.1:22", "192.0.2.9:22"),
      result: mostly.chain((usual) => fc.constantFrom(...(usual ? (["converged"] as const) : MARKER_RESULTS))),
      unit: word.unit,
    }),
  ),
  report: fc.option(
    fc.record({
      machine_id: fc.option(machine),
      digests: fc.record({ "role:edge": digit }),
      against: fc.constantFrom("converged run-1", "converged run-1", "begun run-1"),
      items,
    }),
  ),
  heartbeat: fc.option(
    fc.record({
      observed_at: fc.option(fc.constantFrom("2026-11-30T09:00:00Z", "2026-01-01T00:00:00Z")),
      failing_since: fc.option(fc.constant("2026-11-30T08:00:00Z")),
    }),
  ),
  log: maybe(fc.array(fc.constantFrom(...EVENTS), { maxLength: 5 })),
  missing: fc.subarray(["env:KEY"]),
  visited_as: mostly.map((usual) => (usual ? undefined : "db-01")),
});

describe("the status of a unit on a node", () => {
  // rollout-model/1.four-states
  it("is always exactly one of applied, claimed, not-for-me and pending, with that state's fields", async () => {
    await fc.assert(
      fc.property(anything, (given) => {
        const { node: _node, unit: _unit, ...cell } = cellOf(given);
        const keys = {
          applied: ["at", "grade", "lastRead", "state"],
          "not-for-me": ["by", "reason", "state"],
          claimed: ["at", "by", "note", "state"],
          pending: ["detail", "hint", "ownDetail", "reason", "shortDetail", "since", "state"],
        }[cell.state];
        expect(Object.keys(cell).sort()).toEqual(keys);
        if (cell.state === "pending") expect(PENDING_REASONS).toContain(cell.reason);
        if (cell.state === "pending" && !["down", "waits-for-secret"].includes(cell.reason))
          expect(cell.hint).toMatch(/^rollcall (audit|check|apply|reconcile|node|rollout)\b/);
      }),
      { numRuns: 2000 },
    );
  });

  // rollout-model/1.applied
  it("is applied only with an uncontradicted marker for this digest and machine", async () => {
    let applied = 0;
    await fc.assert(
      fc.property(anything, (given) => {
        const { marker, report, node } = given;
        const nodeReport = report?.against === markerId({ result: "converged", run_id: "run-1" }) ? report : null;
        const known = nodeReport === null ? "a" : nodeReport.machine_id;
        const proved =
          marker?.unit === "role:edge" &&
          marker.result === "converged" &&
          marker.digest === "1" &&
          marker.address === "192.0.2.1:22" &&
          marker.machine_id === known &&
          (node.machineId === null || node.machineId === known) &&
          given.visited_as === undefined;
        const drift = nodeReport?.items.some((one) => one.role === "edge" && one.severity !== "warn") ?? false;
        const isDoubted = nodeReport !== null && (nodeReport.digests?.["role:edge"] !== "1" || drift);
        const expected = proved && !isDoubted && given.provable && !given.release;
        if (expected) applied += 1;
        expect(cellOf(given).state === "applied").toBe(expected);
      }),
      { numRuns: 2000 },
    );
    expect(applied, "random cases that are applied").toBeGreaterThan(10);
  });

  it("does not depend on the order of nodes, or on other nodes", async () => {
    await fc.assert(
      fc.property(fc.array(anything, { minLength: 1, maxLength: 5 }), fc.gen(), (all, gen) => {
        const named = all.map((given, index) => ({ given, name: `n${index}` }));
        const order = gen(fc.shuffledSubarray, named, { minLength: named.length });
        const [rest] = named;
        if (rest === undefined) return;
        const base = { ...contextOf(rest.given), rollout: null, open: new Map(), held: null };
        const rename = <Value extends { readonly node: string }>(
          value: Value | undefined,
          node: string,
        ): [string, Value][] => (value === undefined ? [] : [[node, { ...value, node }]]);
        const contexts = order.map(({ given, name }) => ({
          name,
          context: contextOf(given),
          unit: unitOf(rest.given),
        }));
        const context = {
          ...base,
          nodes: new Map(
            contexts.flatMap(({ name, context }) =>
              [...context.nodes.values()].map((node) => [name, { ...node, name }] as const),
            ),
          ),
          observedState: {
            ...base.observedState,
            states: new Map(
              contexts.flatMap(({ name, context }) => rename(context.observedState.states.get("web-01"), name)),
            ),
            reports: new Map(
              contexts.flatMap(({ name, context }) => rename(context.observedState.reports.get("web-01"), name)),
            ),
            heartbeats: new Map(
              contexts.flatMap(({ name, context }) =>
                [...context.observedState.heartbeats.values()].map((beat) => [name, beat] as const),
              ),
            ),
          },
        };
        const [target] = unitOf(rest.given).targets;
        if (target === undefined) throw new Error("no target");
        const unit = { ...unitOf(rest.given), targets: order.map(({ name }) => ({ ...target, node: name })) };
        const cells = new Map(boardCellsOf(unit, context).map((cell) => [cell.node, cell]));
        for (const { given, name } of named) {
          const alone = {
            ...given,
            provable: rest.given.provable,
            enforced: rest.given.enforced,
            heal: rest.given.heal,
            release: rest.given.release,
          };
          const [cell] = boardCellsOf(unitOf(alone), {
            ...contextOf(alone),
            rollout: null,
            open: new Map(),
            held: null,
            missing: base.missing,
          });
          const renamed = JSON.parse(JSON.stringify(cell).replaceAll("web-01", name)) as BoardCell;
          expect(cells.get(name)).toEqual(renamed);
        }
      }),
    );
  });

  it("is pending when the observed state is empty", () => {
    // Empty observed state must never look applied.
    const empty = { commit: null, paths: [], read: () => undefined };
    const given = statusCase.parse({ name: "", marker: {}, cell: {} });
    const [cell] = boardCellsOf(unitOf(given), { ...contextOf(given), observedState: readObservedState(empty, empty) });
    expect(cell).toMatchObject({ state: "pending", reason: "never-reported" });
  });
});
