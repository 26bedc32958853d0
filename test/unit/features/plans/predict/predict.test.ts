import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { DesiredState } from "../../../../../src/desired/desired-state.ts";
import { nodeWork } from "../../../../../src/engine/node/node-work.ts";
import { observeNode } from "../../../../../src/engine/node/observe-node.ts";
import { convergeNode } from "../../../../../src/engine/visit/converge-node.ts";
import { indexDesiredState } from "../../../../../src/features/plans/predict/known-state.ts";
import { predictNodes } from "../../../../../src/features/plans/predict/predict.ts";
import type { NodePrediction } from "../../../../../src/features/plans/predict/prediction.ts";
import { SIMULATED_SECRETS } from "../../../../../src/features/plans/predict/simulated-run.ts";
import type { ObservedState } from "../../../../../src/observed/observed-state.ts";
import { MemoryTransport } from "../../../../../src/simulation/adapters/memory-transport.ts";
import { memorySimulator } from "../../../../../src/simulation/adapters/simulator.ts";
import type { MemoryNode } from "../../../../../src/simulation/memory-node.ts";
import { provedRecord } from "../../../../support/features/plans/proved-record.ts";
import { desired, fleetSpec, newNode, tamper, tampering } from "../../../engine/generated-fleet.ts";
import { applyUntilKnown } from "../../../engine/history.ts";
import { PROPERTY_RUNS, run, runContext } from "../../../engine/run-in-memory.ts";

const UNITS = ["role:host", "role:web"];
const NOW = new Date("2026-11-30T10:00:00Z");

async function predicted(before: DesiredState, after: DesiredState, observedState: ObservedState) {
  const visits = UNITS.map((unit) => ({ unit, action: "converge" as const }));
  const input = {
    head: indexDesiredState(after),
    sources: [indexDesiredState(before), indexDesiredState(after)],
    observedState,
    simulator: memorySimulator,
    now: NOW,
  };
  const predictions = await predictNodes(new Map([["web-01", visits]]), input);
  return predictions.get("web-01") ?? new Map();
}

/** Returns what a real run finds for each unit, on a node that was built independently of the prediction. */
async function found(node: MemoryNode, after: DesiredState) {
  const context = runContext(new MemoryTransport(new Map([["web-01", node]])));
  const items = new Map<string, unknown[]>();
  for (const unit of UNITS) {
    const [web] = after.nodes;
    if (web === undefined) throw new Error("no node");
    const work = nodeWork(after, web, new Set([unit.slice("role:".length)]), SIMULATED_SECRETS);
    const observation = await observeNode(work, context);
    if (observation.kind === "left") throw new Error(observation.outcome.message);
    const { entries } = observation.observed;
    items.set(
      unit,
      entries.map(({ role, resource, finding }) => [role.name, resource.spec.id, finding.verb, finding.reasons]),
    );
    await convergeNode(observation.observed, context);
  }
  return items;
}

function told(prediction: NodePrediction) {
  const entries = [...prediction].map(([unit, items]) => [
    unit,
    items.map(({ role, resource, verb, reasons }) => [role, resource, verb, reasons]),
  ]);
  return new Map(entries as [string, unknown[]][]);
}

describe("the offline prediction for a node that has the base version applied", () => {
  it("matches what a real run finds there", async () => {
    await fc.assert(
      fc.property(fleetSpec, fleetSpec, async (base, head) => {
        // The installed version of an unpinned package cannot be predicted.
        fc.pre(base.tool !== "present" || !head.tool.startsWith("1."));
        const [before, after] = [desired(base), desired(head)];
        const node = newNode("web-01");
        const fleet = new Map([["web-01", node]]);
        const alone = { ...before, nodes: before.nodes.filter(({ name }) => name === "web-01") };
        await applyUntilKnown(alone, fleet);
        await run("apply", alone, fleet);
        const prediction = await predicted(before, after, provedRecord(before));
        expect(told(prediction)).toEqual(await found(node, after));
        const items = [...prediction.values()].flat();
        expect(items.filter(({ basis }) => basis !== "desired")).toEqual([]);
      }),
      PROPERTY_RUNS,
    );
  });

  it("is empty when nothing changes, and is deterministic", async () => {
    await fc.assert(
      fc.property(fleetSpec, fleetSpec, async (base, head) => {
        const [before, after] = [desired(base), desired(head)];
        const none = await predicted(before, before, provedRecord(before));
        expect([...none.values()].flat()).toEqual([]);
        const once = await predicted(before, after, provedRecord(before));
        const again = await predicted(before, after, provedRecord(before));
        expect(JSON.stringify([...again])).toBe(JSON.stringify([...once]));
      }),
      PROPERTY_RUNS,
    );
  });
});

describe("the offline prediction after an audit found drift", () => {
  it("includes the drifted files and packages that a real run finds", async () => {
    await fc.assert(
      fc.property(fleetSpec, fleetSpec, tampering, async (base, head, operations) => {
        const [before, after] = [desired(base), desired(head)];
        const node = newNode("web-01");
        const fleet = new Map([["web-01", node]]);
        const alone = { ...before, nodes: before.nodes.filter(({ name }) => name === "web-01") };
        await applyUntilKnown(alone, fleet);
        await run("apply", alone, fleet);
        tamper(node, operations);
        const audit = await run("check", alone, fleet);
        const items = audit.result.reports.flatMap((report) => report.items);
        const observedState = provedRecord(before);
        const report = observedState.reports.get("web-01");
        if (report === undefined) throw new Error("no report");
        observedState.reports.set("web-01", { ...report, items: items as unknown as typeof report.items });
        const prediction = [...(await predicted(before, after, observedState)).values()].flat();
        const seen = new Set(items.map(({ resource }) => resource.id));
        const paths = (await found(node, after)).values();
        for (const [role, id] of [...paths].flat() as [string, string][]) {
          if (!/^(file|package|env|directory|command):/.test(id)) continue;
          expect(prediction).toContainEqual(
            expect.objectContaining({ role, resource: id, ...(seen.has(id) ? { basis: "audit" } : {}) }),
          );
        }
      }),
      PROPERTY_RUNS,
    );
  });
});

describe("the offline prediction for 1,000 nodes", () => {
  const spec = {
    tool: "1.2" as const,
    shared: { text: "A=one\n", mode: "0644" as const },
    prober: { state: "started" as const, enabled: true, config: { text: "A=one\n", mode: "0644" as const } },
    app: {
      unit: "simple" as const,
      state: "started" as const,
      enabled: true,
      config: { text: "A=one\n", mode: "0644" as const },
      dropIn: null,
      listens: "restart_on" as const,
    },
  };
  const many = (state: DesiredState): DesiredState => {
    const [web] = state.nodes;
    if (web === undefined) throw new Error("no node");
    return { ...state, nodes: Array.from({ length: 1000 }, (_, index) => ({ ...web, name: `web-${index}` })) };
  };

  it("simulates identical nodes once, and a drifted node separately", async () => {
    const before = many(desired(spec));
    const after = many(desired({ ...spec, tool: "1.10" }));
    const observedState = provedRecord(before);
    const report = observedState.reports.get("web-7");
    if (report === undefined) throw new Error("no report");
    const item = {
      host: "web-7",
      role: "web",
      resource: { type: "file" as const, id: "file:/etc/prober.yaml" },
      declared: { path: "/etc/prober.yaml" },
      observed: null,
      action_to_apply: { verb: "write" as const, params: { reasons: ["missing"] } },
      severity: "drift" as const,
    };
    observedState.reports.set("web-7", { ...report, items: [item] });
    let simulated = 0;
    const simulator = {
      ...memorySimulator,
      assume: (needs: Parameters<typeof memorySimulator.assume>[0]) => {
        simulated += 1;
        return memorySimulator.assume(needs);
      },
    };
    const visits = UNITS.map((unit) => ({ unit, action: "converge" as const }));
    const input = {
      head: indexDesiredState(after),
      sources: [indexDesiredState(before)],
      observedState,
      simulator,
      now: NOW,
    };
    const predictions = await predictNodes(new Map(after.nodes.map(({ name }) => [name, visits])), input);
    expect(simulated).toBe(2);
    expect(predictions.get("web-1")?.get("role:host")).toMatchObject([{ resource: "package:tool", verb: "upgrade" }]);
    expect(predictions.get("web-999")).toBe(predictions.get("web-1"));
    expect(predictions.get("web-7")?.get("role:web")).toMatchObject([
      { resource: "file:/etc/prober.yaml", kind: "create", basis: "audit" },
      { resource: "systemd_unit:gyrum-prober.service", kind: "restart" },
    ]);
  });
});
