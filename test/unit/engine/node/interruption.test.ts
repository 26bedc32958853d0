import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { DesiredState } from "../../../../src/desired/desired-state.ts";
import type { Step } from "../../../../src/model/node/node-operation.ts";
import {
  ControllerKilled,
  type Fault,
  type FaultBoundary,
  faultBoundariesOf,
  type OrphanedRunFate,
} from "../../../../src/simulation/adapters/faults.ts";
import { type MemoryFleet, MemoryTransport } from "../../../../src/simulation/adapters/memory-transport.ts";
import { copyOf } from "../../../invariants/laws/world/machines.ts";
import { portrait } from "../../../support/simulation/fixture.ts";
import { desired, type FleetSpec, NODES } from "../generated-fleet.ts";
import { applyUntilKnown, fleetWith, type History, history } from "../history.ts";
import { expectNoRestartLost } from "../restarts.ts";
import { PROPERTY_RUNS, run, runOver } from "../run-in-memory.ts";

const node = NODES[0] ?? "";
const ORPHANS: readonly OrphanedRunFate[] = [
  "finishes",
  "dies",
  { boundaries: 0 },
  { boundaries: 1 },
  { boundaries: 4 },
];

/** Returns every point at which one apply can be interrupted on the first node. */
async function cutsOf(state: DesiredState, fleet: MemoryFleet) {
  const passes: (readonly Step[])[] = [];
  const transport = new MemoryTransport(fleet);
  const change = transport.change.bind(transport);
  transport.change = (target, request, onStep) => {
    if (target.name === node) passes.push(request.steps);
    return change(target, request, onStep);
  };
  await runOver("apply", state, transport);
  return passes.flatMap((steps, nth) => faultBoundariesOf(steps).map((at) => ({ at, nth })));
}

/** Interrupts an apply at this point, runs a second one, and compares the result with an uninterrupted apply. */
async function interruptAt(
  past: History,
  fault: "link-lost" | "controller-killed",
  { at, nth }: { at: FaultBoundary; nth: number },
  orphan: OrphanedRunFate,
): Promise<void> {
  const state = desired(past.after);
  const fleet = await nodesOf(past);
  const faults: Fault[] = [{ node, fault, at, orphan, on: { kind: "change", nth } }];
  if (fault === "link-lost") {
    const cut = await run("apply", state, fleet, faults);
    expect(cut.outcomes[0]).toBe("unknown");
  } else await expect(run("apply", state, fleet, faults)).rejects.toThrow(ControllerKilled);

  const second = await run("apply", state, fleet);
  expect(second.result.outcomes).toEqual(NODES.map((name) => ({ node: name, outcome: "converged", message: "" })));
  const checked = await run("check", state, fleet);
  expect(checked.result.reports.flatMap((report) => report.items)).toEqual([]);
  for (const one of fleet.values()) expectNoRestartLost(one, past.after);

  expect([...fleet.values()].map(portrait)).toEqual(await uninterrupted(past));
}

const begun = new WeakMap<History, Promise<MemoryFleet>>();

/** Returns copies of the nodes with this history, which are built only once. */
async function nodesOf(past: History): Promise<MemoryFleet> {
  const settled = begun.get(past) ?? settledNodes(past);
  begun.set(past, settled);
  return new Map([...(await settled)].map(([name, one]) => [name, copyOf(one)]));
}

async function settledNodes(past: History): Promise<MemoryFleet> {
  const fleet = await fleetWith(past);
  await applyUntilKnown(desired(past.after), fleet);
  return fleet;
}

const uninterruptedOnce = new WeakMap<History, Promise<unknown[]>>();

/** Returns the cached final state of the nodes after an uninterrupted apply. */
function uninterrupted(past: History): Promise<unknown[]> {
  const known = uninterruptedOnce.get(past) ?? straightThrough(past);
  uninterruptedOnce.set(past, known);
  return known;
}

async function straightThrough(past: History): Promise<unknown[]> {
  const fleet = await nodesOf(past);
  await run("apply", desired(past.after), fleet);
  return [...fleet.values()].map(portrait);
}

async function boundariesIn(past: History) {
  return cutsOf(desired(past.after), await nodesOf(past));
}

describe("a second apply after an interrupted one", () => {
  const file = (text: string) => ({ text, mode: "0644" }) as const;
  const before: FleetSpec = {
    tool: "1.2",
    shared: file("A=one\n"),
    prober: { state: "started", enabled: false, config: file("A=one\n") },
    app: {
      unit: "simple",
      state: "started",
      enabled: false,
      config: file("A=one\n"),
      dropIn: null,
      listens: "reload_on",
    },
  };
  const after: FleetSpec = {
    tool: "1.10",
    shared: file("A=two\n"),
    prober: { state: "started", enabled: true, config: file("A=two\n") },
    app: {
      unit: "simple",
      state: "started",
      enabled: true,
      config: file("A=two\n"),
      dropIn: file("x\n"),
      listens: "reload_on",
    },
  };
  const pasts: readonly [string, History][] = [
    ["new nodes", { before: null, tampering: [], after }],
    ["a change of everything", { before, tampering: [], after }],
  ];

  describe.each(pasts)("for %s", (_name, past) => {
    // An orphaned script behaves the same whatever the cause, so the second fault needs fewer cases.
    it.each([["link-lost", ORPHANS] as const, ["controller-killed", ORPHANS.slice(0, 2)] as const])(
      "reaches the same state as an uninterrupted apply, for %s at every operation",
      async (fault, orphans) => {
        const boundaries = await boundariesIn(past);
        expect(boundaries.length).toBeGreaterThan(15);
        for (const at of boundaries) for (const orphan of orphans) await interruptAt(past, fault, at, orphan);
      },
    );
  });

  it("reaches the same state as an uninterrupted apply, for random node histories", async () => {
    const fault = fc.constantFrom("link-lost" as const, "controller-killed" as const);
    await fc.assert(
      fc.property(history, fault, fc.nat(), fc.constantFrom(...ORPHANS), async (past, kind, place, orphan) => {
        const boundaries = await boundariesIn(past);
        const at = boundaries[place % Math.max(1, boundaries.length)];
        if (at !== undefined) await interruptAt(past, kind, at, orphan);
      }),
      PROPERTY_RUNS,
    );
  });
});
