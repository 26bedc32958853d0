import { describe, expect, it } from "vitest";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { expectedDuration, nodeDurations } from "../../../../src/features/plans/document/expected-duration.ts";
import type { PlannedGroup, PlannedItem } from "../../../../src/model/document/plan-document.ts";
import type { RolloutEvent } from "../../../../src/model/observed/rollout-event.ts";
import { blastRadius, wavesWithRestarts } from "../../../../src/plan/document/blast-radius.ts";
import { planFleet } from "../../../../src/plan/fleet/planner.ts";
import { FLEET, node as nodeFile, role, textFiles } from "../../../support/desired/text-files.ts";
import { NOTHING_OBSERVED } from "../../../support/features/plans/proved-record.ts";

const restart: PlannedItem = {
  role: "edge",
  resource: "systemd_unit:caddy.service",
  type: "systemd_unit",
  kind: "restart",
  verb: "start",
  params: { restart: true },
  severity: "drift",
  runs: [],
  reasons: ["restart-due"],
  basis: "desired",
  why: "",
  guarded: false,
  content: null,
};
const group = (name: string, nodes: string[], item: PlannedItem): PlannedGroup => ({
  same: "0".repeat(64),
  class: name,
  nodes,
  items: [item],
});

function lost(waves: string[][], groups: PlannedGroup[], healthy: Record<string, string[]>) {
  const all = new Map(Object.entries(healthy).map(([name, nodes]) => [name, [new Set(nodes)]]));
  return blastRadius(wavesWithRestarts(waves, groups), groups, all, false).last_healthy;
}

describe("the warning that a node class loses its last healthy node", () => {
  const web = group("web", ["a", "b", "c"], restart);

  it("is given only when all healthy nodes restart in the same wave", () => {
    expect(lost([["a"], ["b", "c"]], [web], { web: ["b", "c"] })).toEqual([
      { class: "web", wave: 1, nodes: ["b", "c"] },
    ]);
    expect(lost([["a"], ["b"], ["c"]], [web], { web: ["a", "b", "c"] })).toEqual([]);
  });

  it("is not given when another node stays healthy, none was healthy, or nothing restarts", () => {
    expect(lost([["a", "b", "c"]], [web], { web: ["a", "b", "c", "untouched"] })).toEqual([]);
    expect(lost([["a", "b", "c"]], [web], {})).toEqual([]);
    const started = group("web", ["a"], { ...restart, kind: "change", reasons: ["inactive", "restart-due"] });
    expect(lost([["a"]], [started], { web: ["a"] })).toEqual([]);
  });

  it("is given when the class's nodes are spread over several plan groups", () => {
    const groups = [group("web", ["a"], restart), group("web", ["b"], restart), group("db", ["d"], restart)];
    expect(lost([["a", "b", "d"]], groups, { web: ["a", "b"], db: ["d", "e"] })).toMatchObject([
      { class: "web", nodes: ["a", "b"] },
    ]);
  });
});

describe("the estimated duration of a rollout", () => {
  const at = (second: number) => new Date(Date.UTC(2026, 10, 1, 0, 0, second)).toISOString();
  const event = (event: string, node: string, second: number) => ({ event, node, at: at(second) }) as RolloutEvent;
  const node = (name: string, from: number, to: number) => [
    event("node-started", name, from),
    event("node-succeeded", name, to),
  ];
  const observedState = {
    ...NOTHING_OBSERVED,
    rollouts: new Map([
      ["role:edge@000000000001", [...node("a", 0, 10), ...node("b", 0, 30), event("node-started", "c", 0)]],
      ["role:edge@000000000002", [...node("a", 5, 25), event("node-failed", "b", 50), event("node-succeeded", "c", 9)]],
      // A later run only checked the node, so there is no matching start event.
      ["role:edge@000000000004", [...node("a", 0, 20), event("node-succeeded", "a", 59)]],
      [
        "role:edge@000000000005",
        [event("node-started", "b", 0), event("node-failed", "b", 2), event("node-succeeded", "b", 59)],
      ],
      ["role:host@000000000003", node("a", 30, 20)],
    ]),
  };

  it("uses the median time per node from past rollouts, and is unknown without any", () => {
    expect([...nodeDurations(observedState)]).toEqual([["role:edge", 20_000]]);
  });

  it("adds up the waves, and allows for parallel nodes within each", () => {
    const waves = [["a"], ["b"], ["c", "d", "e", "f", "g"]];
    const { state } = loadDesired(
      textFiles({
        "roster/fleet.yaml": `${FLEET}rollout: { parallel: 2 }\n`,
        "roster/nodes/a.yaml": nodeFile("a", "roles: [web]\n"),
        "host-roles/web.yaml": role("web", "", "\n  - { type: directory, path: /srv/web }"),
      }),
    );
    const [plan] = planFleet(state, NOTHING_OBSERVED, new Date(0)).units;
    const duration = (waves, perNode, items = []) =>
      expectedDuration({ ...plan, next: { ...plan.next, waves } }, [{ nodes: waves.flat(), items }], perNode, state);
    expect(duration(waves, 20_000)).toBe(100_000);
    expect(duration(waves, undefined)).toBeNull();
    expect(duration([], 20_000)).toBe(0);
    // Each of the five batches takes at least the default health wait.
    expect(duration(waves, undefined, [{ verb: "start", params: {} }])).toBe(50_000);
  });
});
