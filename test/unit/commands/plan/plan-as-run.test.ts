import { expect, it } from "vitest";
import { workingTreeFiles } from "../../../../src/adapters/files/desired-files.ts";
import { runPlan, runSimulation } from "../../../../src/commands/plan/plan.ts";
import type { PlanDocument } from "../../../../src/model/document/plan-document.ts";
import type { RolloutEvent } from "../../../../src/model/observed/rollout-event.ts";
import { NOTHING_OBSERVED } from "../../../support/engine/predict/proved-record.ts";
import { doorsOf } from "../../../support/plan/document/plan-scenario.ts";

interface Simulated {
  readonly runs: readonly { readonly rollouts: readonly { readonly id: string; readonly events: RolloutEvent[] }[] }[];
}

it("the first plan of a fleet shows the same canaries and waves as the simulated run", async () => {
  const head = await workingTreeFiles("test/fixtures/sample-fleet");
  const now = new Date("2026-11-30T10:00:00Z");
  const ports = doorsOf({ now, arguments: [], base: null, head, observedState: NOTHING_OBSERVED });
  const wish = { base: null, scheduleMs: null };
  const { units } = (await runPlan(ports, wish, { diff: false })).document as PlanDocument;
  const { runs } = (await runSimulation(ports, wish, "")).document as Simulated;
  const waves = runs.flatMap(({ rollouts }) =>
    rollouts.map(({ id, events }) => {
      const created = events.find((event) => event.event === "created");
      return [id.slice(0, id.indexOf("@")), created?.waves] as const;
    }),
  );
  expect(waves.length).toBeGreaterThan(8);
  expect(units.map(({ unit, waves: all }) => [unit, all.map(({ nodes }) => nodes)])).toEqual(
    expect.arrayContaining(waves),
  );
});
