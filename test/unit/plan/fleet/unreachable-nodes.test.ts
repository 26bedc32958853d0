import { expect, it } from "vitest";
import type { DesiredState } from "../../../../src/desired/desired-state.ts";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { describeUnreachable } from "../../../../src/features/board/board-view.ts";
import { currentPlan } from "../../../../src/plan/fleet/unit-status.ts";
import { unreachableNodes } from "../../../../src/plan/fleet/unreachable-nodes.ts";
import { unreachableCause } from "../../../../src/plan/status/reachability.ts";
import { textFiles } from "../../../support/desired/text-files.ts";
import { heartbeat, NO_RECORD } from "../../../support/plan/recorded.ts";

/** `inner` and `other` are behind the jump host `gate`, and `deep` is behind `inner`. `web` is reached directly. */
const state = loadDesired(
  textFiles({
    "roster/fleet.yaml": "version: 3\ngeneration: 1\n",
    "host-roles/host.yaml": "role: host\nversion: 1\ndescription: x\nresources: []\n",
    ...Object.fromEntries(
      Object.entries({ gate: "", inner: "jump: gate", deep: "jump: inner", other: "jump: gate", web: "" }).map(
        ([name, jump]) => [
          `roster/nodes/${name}.yaml`,
          `name: ${name}\nclass: server\naddress: ${name}.example.org\n${jump}\n`,
        ],
      ),
    ),
  }),
).state as DesiredState;
const { nodes } = state;

const NOW = new Date("2026-12-01T12:00:00Z");
const AWAY = { outcome: "unreachable", failing_since: "2026-12-01T11:00:00Z", message: "no answer" } as const;
const fine = { outcome: "converged", failing_since: null, message: "" } as const;

function findings(failing: readonly string[], never: readonly string[] = []) {
  const heartbeats = nodes.map(({ name }) => {
    const observed_at = never.includes(name) ? null : "2026-12-01T10:59:00Z";
    return [name, heartbeat({ observed_at, ...(failing.includes(name) ? AWAY : fine) })] as const;
  });
  return unreachableNodes(nodes, new Map(heartbeats), state, [], NOW);
}

it("an unreachable jump host is reported once, together with the nodes behind it", () => {
  const [one, ...others] = findings(["gate", "inner", "deep", "other"]);
  expect(others).toEqual([]);
  expect(one).toMatchObject({ node: "gate", reason: "unreachable", behind: ["deep", "inner", "other"] });
  expect(describeUnreachable(one as never, false)).toContain(
    "; cuts off 3 nodes behind it (deep inner other): unreachable",
  );
});

it("the hint for a node behind an unreachable jump host points to that jump host", () => {
  const away = new Set(["gate", "inner", "deep"]);
  const heartbeats = new Map(nodes.map(({ name }) => [name, heartbeat(away.has(name) ? AWAY : {})]));
  const named = new Map(nodes.map((node) => [node.name, node]));
  expect(nodes.map(({ name }) => [name, unreachableCause(name, named, (one) => away.has(one))])).toEqual([
    ...[
      ["deep", "gate"],
      ["gate", "gate"],
      ["inner", "gate"],
      ["other", "other"],
      ["web", "web"],
    ],
  ]);
  const { units } = currentPlan(state, { ...NO_RECORD, heartbeats }, NOW);
  expect(units[0]?.cells).toMatchObject([{ node: "deep", advice: [{ do: "audit", nodes: ["gate"] }] }, {}, {}, {}, {}]);
});

it("an unreachable node behind a working jump host is reported separately", () => {
  expect(findings(["inner", "web"]).map(({ node, behind }) => [node, ...behind])).toEqual([["inner"], ["web"]]);
  expect(findings(["inner", "deep"]).map(({ node, behind }) => [node, ...behind])).toEqual([["inner", "deep"]]);
});

it("an unreachable jump host is reported with the worst reason among the nodes behind it", () => {
  expect(findings(["gate", "other"], ["other"])).toMatchObject([{ node: "gate", reason: "never-reported" }]);
});
