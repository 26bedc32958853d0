import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { portrait } from "../../../support/simulation/fixture.ts";
import { desired, NODES } from "../generated-fleet.ts";
import { applyUntilKnown, fleetWith, history } from "../history.ts";
import { expectNoRestartLost } from "../restarts.ts";
import { PROPERTY_RUNS, run } from "../run-in-memory.ts";

describe("apply on random node histories", () => {
  it("converges, loses no restart, and leaves no drift for check", async () => {
    await fc.assert(
      fc.property(history, async (past) => {
        const fleet = await fleetWith(past);
        const state = desired(past.after);
        await applyUntilKnown(state, fleet);
        const applied = await run("apply", state, fleet);
        expect(applied.result.outcomes).toEqual(NODES.map((node) => ({ node, outcome: "converged", message: "" })));
        const checked = await run("check", state, fleet);
        expect(checked.result.reports.flatMap((report) => report.items)).toEqual([]);
        for (const node of fleet.values()) expectNoRestartLost(node, past.after);
      }),
      PROPERTY_RUNS,
    );
  });

  it("changes nothing the second time, in one round trip per node", async () => {
    await fc.assert(
      fc.property(history, async (past) => {
        const fleet = await fleetWith(past);
        const state = desired(past.after);
        await applyUntilKnown(state, fleet);
        await run("apply", state, fleet);
        const before = [...fleet.values()].map(portrait);
        const again = await run("apply", state, fleet);
        expect(again.outcomes).toEqual(NODES.map(() => "converged"));
        expect([...fleet.values()].map(portrait)).toEqual(before);
        expect(NODES.map(again.calls)).toEqual(NODES.map(() => ({ observe: 1, change: 0, confirm: 0 })));
      }),
      PROPERTY_RUNS,
    );
  });

  it("reads each node once and changes it once, plus once per package or command", async () => {
    await fc.assert(
      fc.property(history, async (past) => {
        const fleet = await fleetWith(past);
        const state = desired(past.after);
        const before = [...fleet.values()].map(portrait);
        const checked = await run("check", state, fleet);
        expect(NODES.map(checked.calls)).toEqual(NODES.map(() => ({ observe: 1, change: 0, confirm: 0 })));
        expect([...fleet.values()].map(portrait)).toEqual(before);
        const applied = await run("apply", state, fleet);
        for (const name of NODES) {
          const { items } = checked.result.reports.find(({ host }) => host === name);
          const withSideEffects = items.filter(({ resource }) => ["package", "command"].includes(resource.type));
          expect(applied.calls(name).observe).toBe(1);
          expect(applied.calls(name).change).toBeLessThanOrEqual(1 + withSideEffects.length);
        }
      }),
      PROPERTY_RUNS,
    );
  });
});
