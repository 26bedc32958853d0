import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { parcelVerifier } from "../../../../../src/adapters/signatures/verify-signature.ts";
import type { DesiredState } from "../../../../../src/desired/desired-state.ts";
import { indexDesiredState } from "../../../../../src/features/plans/predict/known-state.ts";
import { type PlanItems, planItems } from "../../../../../src/features/plans/predict/plan-items.ts";
import { SIMULATED_SECRETS } from "../../../../../src/features/plans/predict/simulated-run.ts";
import { isOverwriting } from "../../../../../src/plan/document/planned-item.ts";
import { type MemoryFleet, MemoryTransport } from "../../../../../src/simulation/adapters/memory-transport.ts";
import { memorySimulator } from "../../../../../src/simulation/adapters/simulator.ts";
import { putFile } from "../../../../../src/simulation/files/file-operations.ts";
import { provedRecord } from "../../../../support/features/plans/proved-record.ts";
import { APP_FILES, desired, fleetSpec, newNode } from "../../../engine/generated-fleet.ts";
import { applyUntilKnown } from "../../../engine/history.ts";
import { PROPERTY_RUNS, run, runContext } from "../../../engine/run-in-memory.ts";

const UNITS = ["role:host", "role:web"];
const NOW = new Date("2026-11-30T10:00:00Z");

/** A transport that throws on any change. */
class ReadingTransport extends MemoryTransport {
  override change(...[target]: Parameters<MemoryTransport["change"]>): ReturnType<MemoryTransport["change"]> {
    throw new Error(`a plan changed ${target.name}`);
  }
}

async function proved(base: DesiredState): Promise<MemoryFleet> {
  const fleet = new Map([["web-01", newNode("web-01")]]);
  await applyUntilKnown(base, fleet);
  await run("apply", base, fleet);
  return fleet;
}

async function planned(before: DesiredState, after: DesiredState, fleet: MemoryFleet | null) {
  const visits = new Map([["web-01", UNITS.map((unit) => ({ unit, action: "converge" as const }))]]);
  const input = {
    head: indexDesiredState(after),
    sources: [indexDesiredState(before), indexDesiredState(after)],
    observedState: provedRecord(before),
    simulator: memorySimulator,
    signatures: parcelVerifier,
    now: NOW,
  };
  const live = fleet === null ? null : { run: runContext(new ReadingTransport(fleet)), secrets: SIMULATED_SECRETS };
  return planItems(visits, input, live);
}

function told(items: PlanItems) {
  return UNITS.map((unit) => [
    unit,
    (items.get(unit)?.get("web-01") ?? []).map(({ role, resource, verb, kind }) => [role, resource, verb, kind]),
  ]);
}

function overwritten(items: PlanItems): readonly string[] {
  return UNITS.flatMap((unit) => items.get(unit)?.get("web-01") ?? [])
    .filter(isOverwriting)
    .map(({ resource }) => resource);
}

describe("plan --live", () => {
  it("names a manual edit that it would overwrite, whether or not the change edits that file too", async () => {
    const [base, head] = await fc.sample(fleetSpec, { seed: 1, numRuns: 2 });
    const path = APP_FILES.find((one) => one.startsWith("/etc/app/"));
    for (const text of [base.app.config.text, "changed in git\n"]) {
      const after = desired({ ...head, app: { ...base.app, config: { ...base.app.config, text } } });
      const fleet = await proved(desired(base));
      putFile(fleet.get("web-01"), path, "edited by hand\n");
      expect(overwritten((await planned(desired(base), after, fleet)).items)).toEqual([`file:${path}`]);
    }
  });

  it("matches the offline prediction on a node without drift, and changes nothing", async () => {
    await fc.assert(
      fc.property(fleetSpec, fleetSpec, async (base, head) => {
        // The installed version of an unpinned package is unknown without contacting the node.
        fc.pre(base.tool !== "present" || !head.tool.startsWith("1."));
        const alone = (state: DesiredState) => ({
          ...state,
          nodes: state.nodes.filter(({ name }) => name === "web-01"),
        });
        const [before, after] = [alone(desired(base)), alone(desired(head))];
        const live = await planned(before, after, await proved(before));
        expect(told(live.items)).toEqual(told((await planned(before, after, null)).items));
        expect(overwritten(live.items)).toEqual([]);
        expect([...live.asked]).toEqual([["web-01", new Date(0).toISOString()]]);
      }),
      PROPERTY_RUNS,
    );
  });
});
