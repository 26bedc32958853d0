import { expect, it } from "vitest";
import { workingTreeFiles } from "../../../../src/adapters/files/desired-files.ts";
import { runPlan, runSimulation } from "../../../../src/features/plans/plan.ts";
import type { PlanDocument } from "../../../../src/model/document/plan-document.ts";
import type { RolloutEvent } from "../../../../src/model/observed/rollout-event.ts";
import { putFile } from "../../../../src/simulation/files/file-operations.ts";
import { doorsOf } from "../../../support/features/plans/plan-scenario.ts";
import { NOTHING_OBSERVED } from "../../../support/features/plans/proved-record.ts";
import { FleetDesk } from "../../../support/workspace/fleet-desk.ts";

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

it.each([
  ["matches", true],
  ["differs", false],
])(
  "a plan shows a role whose observed requirement is unread, and follows the reading if that %s",
  async (_what, isInPlace) => {
    const desk = new FleetDesk(["n1"], {
      "roster/fleet.yaml": "version: 3\ngeneration: 1\n",
      "roster/nodes/n1.yaml": "name: n1\nclass: a\naddress: 192.0.2.1\nroles: [engine, app]\n",
      "host-roles/engine.yaml": `role: engine\nversion: 1\ndescription: An engine.\nmode: observe
resources: [{ type: file, path: /etc/engine.conf, content: a }]\n`,
      "host-roles/app.yaml": `role: app\nversion: 1\ndescription: An application.\nrequires: [engine]
resources: [{ type: file, path: /etc/app.conf, content: a }]\n`,
    });
    const node = desk.nodes.get("n1");
    if (isInPlace) putFile(node, "/etc/engine.conf", "a");
    const first = await desk.plan();
    expect(first.text).toContain("write  file:/etc/app.conf");
    expect(first.text).not.toContain("Held");
    await desk.reconcile();
    expect(node.files.get("/etc/app.conf") !== undefined).toBe(isInPlace);
    expect((await desk.plan()).text.includes("waits for role:engine")).toBe(!isInPlace);
  },
);
