import { expect, it } from "vitest";
import { renderSimulation } from "../../../../src/features/plans/terminal/render-simulation.ts";
import { promoteStage } from "../../../../src/features/rollouts/signals/promote.ts";
import { PLAIN } from "../../../../src/output/text/colour.ts";
import { findEscalations } from "../../../../src/plan/document/escalation.ts";
import { boardOf } from "../../../../src/plan/fleet/board.ts";
import { currentPlan, unitStatus } from "../../../../src/plan/fleet/unit-status.ts";
import { MemoryStore } from "../../../../src/simulation/adapters/observed/memory-store.ts";
import { NEXT, reviewed, SETTLED } from "../../../invariants/promises/planned.ts";
import { withHints } from "../../../support/with-hints.ts";
import { desiredFleet, file, World } from "./reconcile-world.ts";

const MINUTE = 60_000;
const WEB = {
  health: ["pg_isready"],
  resources: [
    file("/etc/app", "{{ text }}", { template: "true", owner: "{{ 'nosuch' if text == 'bad' else 'root' }}" }),
  ],
};

function fleet(text, { soak, approval, staging = {}, roles = {} } = {}) {
  return desiredFleet({
    fleet: {
      vars: { text },
      stages: [
        { name: "staging", match: ["s"], soak },
        { name: "production", approval },
      ],
    },
    nodes: {
      p1: { roles: ["web"] },
      p2: { roles: ["web"], address: "192.0.2.2" },
      s: { roles: ["web"], address: "192.0.2.3", ...staging },
    },
    roles: { web: WEB, ...roles },
  });
}

async function settled() {
  const world = new World(["p1", "p2", "s"]);
  const run = async (state, minutes = 1, settings = {}) => {
    world.nowMs += minutes * MINUTE;
    return (await world.reconcile(state, settings)).result.outcomes.map(({ node }) => node).join(" ");
  };
  const plans = (state) => currentPlan(state, world.observedState, world.clock.now()).units;
  const approve = async (state, reason = null) => {
    const view = { plans: plans(state), store: new MemoryStore(world.refs, world.clock) };
    return (
      await promoteStage(
        view,
        { unit: "role:web", reason, by: "octocat", runId: `promote-${world.nowMs}` },
        world.clock.now(),
      )
    ).exitCode;
  };
  expect(await run(fleet("one"))).toBe("s p1 p2");
  return { world, run, approve, status: (state) => withHints(unitStatus(plans(state)[0])) };
}

it.each([
  ["broken", fleet("bad"), {}],
  ["switched off", fleet("two"), { faults: [{ node: "s", fault: "unreachable" }] }],
  [
    "marked down",
    fleet("two", { staging: { down: { reason: "disk", by: "octocat", since: "2026-12-01T11:00:00Z" } } }),
    {},
  ],
])("a staged rollout does not touch production while the staging node is %s", async (_what, state, settings) => {
  const { run } = await settled();
  for (let count = 0; count < 4; count++) expect(await run(state, 600, settings)).not.toContain("p");
});

it("a staged rollout continues to production after the soak, but only if staging is still healthy", async () => {
  const { world, run, status } = await settled();
  const state = fleet("two", { soak: "30m" });
  expect([await run(state), await run(state, 29)]).toEqual(["s", ""]);
  expect(status(state)).toMatchObject({
    standing: "staged",
    detail: "production waits for the soak to end at 2026-12-01 10:32:00 UTC",
  });
  world.node("s").commands.set("pg_isready", { exitCode: 2, output: "" });
  expect([await run(state, 2), status(state).detail]).toEqual(["", "production waits for staging: s (unhealthy)"]);
  world.node("s").commands.clear();
  expect(await run(state)).toBe("p1 p2");
});

it("a staging node that is marked down during the soak keeps production closed, and the status names both ways out", async () => {
  const { run, status } = await settled();
  expect(await run(fleet("two", { soak: "30m" }))).toBe("s");
  const down = { reason: "disk", by: "octocat", since: "2026-12-01T11:00:00Z" };
  const state = fleet("two", { soak: "30m", staging: { down } });
  expect([await run(state, 90), status(state)]).toEqual([
    "",
    {
      standing: "waiting",
      detail: "production waits for staging: s (down)",
      hint: 'rollcall node up s, or rollcall rollout promote role:web --reason "…"',
    },
  ]);
  expect(await run(fleet("two", { soak: "30m" }))).toBe("p1 p2");
});

it("a stage that waits for an unreachable node suggests the repair and the override", async () => {
  const { run, status } = await settled();
  const state = fleet("two");
  await run(state, 1, { faults: [{ node: "s", fault: "unreachable" }] });
  expect(status(state).hint).toBe(
    'repair s, then rollcall reconcile, or rollcall rollout promote role:web --reason "…"',
  );
});

it("a staged rollout holds production while another role is unhealthy in staging", async () => {
  const { world, run, status } = await settled();
  const state = fleet("one", { soak: "30m", roles: { host: { resources: [file("/etc/limits", "low")] } } });
  expect(await run(state)).toBe("s");
  world.node("s").commands.set("pg_isready", { exitCode: 2, output: "" });
  expect([await run(state, 31), status(state).detail]).toEqual([
    "",
    "production waits for staging: s (role:web is unhealthy)",
  ]);
  world.node("s").commands.clear();
  expect(await run(state)).toBe("p1 p2");
});

it("a staged rollout checks a drifted staging node again, and continues if it has recovered", async () => {
  const { world, run, status } = await settled();
  const state = fleet("two", { soak: "30m" });
  await run(state);
  // Only observed state has the difference: the node itself has recovered.
  world.losesProof("s", "role:web", "/etc/app");
  const { detail } = status(state);
  expect([await run(state, 31), detail]).toEqual(["p1 p2", "production waits for staging: s (changed on the node)"]);
});

it("the board and plan --simulate report that nodes in a later stage wait for approval", async () => {
  const world = new World(["p1", "p2", "s"]);
  const state = fleet("one", { approval: "manual" });
  await world.reconcile(state);
  const board = boardOf(state, world.observedState, world.clock.now(), {
    source: "main",
    branch: "main",
    commit: null,
    unmerged: false,
  });
  expect
    .soft(withHints(board.units[0].pending[0]))
    .toMatchObject({ reason: "due", detail: "production waits for approval", hint: "" });
  expect(renderSimulation({ simulated: "p1 fails", runs: [], board, boardExit: 1 }, PLAIN)).toContain(
    "faults in later stages were not tried",
  );
});

it("rollout promote suggests role:web when it is given just web", async () => {
  const world = new World([]);
  const plans = currentPlan(fleet("one"), world.observedState, world.clock.now()).units;
  const { document } = await promoteStage({ plans }, { unit: "web", reason: null }, world.clock.now());
  expect(JSON.stringify(document)).toContain("did you mean role:web?");
});

it("a stage approval no longer counts after the approved values change", async () => {
  const { run, approve, status } = await settled();
  const [two, three] = ["two", "three"].map((text) => fleet(text, { approval: "manual" }));
  expect([await approve(two), await run(two), status(two).hint]).toEqual([2, "s", "rollcall rollout promote role:web"]);
  expect([await approve(two), await run(three), await run(three)]).toEqual([0, "s", ""]);
  expect([await approve(three), await run(three)]).toEqual([0, "p1 p2"]);
});

it("promoting a stage during the soak needs a reason, and is recorded as an override", async () => {
  const { world, run, approve } = await settled();
  const state = fleet("two", { soak: "30m" });
  expect([await run(state), await approve(state), await approve(state, "urgent"), await run(state)]).toEqual([
    "s",
    2,
    0,
    "p1 p2",
  ]);
  expect(world.rollout("role:web").escapes).toMatchObject([{ gate: "stage production", reason: "urgent" }]);
});

it("drift in a later stage is repaired without waiting for soak or approval", async () => {
  const { world, run } = await settled();
  world.losesProof("p1", "role:web", "/etc/app");
  expect(await run(fleet("one", { soak: "30m", approval: "manual" }), 1, { options: { heal: true } })).toBe("p1");
});

it("the plan shows the changes for a later stage, and what that stage waits for", async () => {
  const { document, comment, terminal } = await reviewed({
    "roster/fleet.yaml": `${NEXT}stages: [{ name: staging, match: [web-02], soak: 30m }, { name: production, approval: manual }]\n`,
    "host-roles/web.yaml": SETTLED["host-roles/web.yaml"]
      .replace("version: 1", "version: 2\ndrain: { out: take out, in: put back }")
      .replace("welcome", "hello"),
  });
  expect(document.units[0]).toMatchObject({
    waves: [{ nodes: ["web-02"] }],
    groups: [{ nodes: ["web-01", "web-02"] }],
  });
  expect(comment).toContain("2. **After 30 min and `/rollcall promote`:** production, `web-01`.");
  expect(terminal).toContain("After 30 min and rollcall rollout promote UNIT: production, web-01");
  for (const text of [comment, terminal]) expect(text).toContain("take out");
});

const PRODUCTION_ONLY = {
  "roster/fleet.yaml": `${NEXT}stages: [{ name: staging, match: [web-02] }, { name: production, approval: manual }]\n`,
  "roster/groups/cached.yaml": "nodes: [web-01]\nroles: [cache]\n",
  "host-roles/cache.yaml":
    "role: cache\nversion: 1\ndescription: Test.\nresources: [{ type: directory, path: /srv/a }]\n",
};

it("the plan counts a change that affects only a stage awaiting approval", async () => {
  const { document, comment, terminal } = await reviewed(PRODUCTION_ONLY);
  expect(document).toMatchObject({ counts: { units: 1, nodes: 1 }, worst_risk: "risky" });
  for (const text of [comment, terminal]) expect(text).not.toMatch(/nothing to do|changes no node/i);
  for (const text of [comment, terminal])
    for (const part of ["stage staging is skipped", "the node is rolled back"]) expect(text).toContain(part);
});

it("a merge escalates when it adds a node in a later stage that the reviewed plan did not show", async () => {
  const staging = await reviewed({
    ...PRODUCTION_ONLY,
    "roster/groups/cached.yaml": "nodes: [web-02]\nroles: [cache]\n",
  });
  const all = await reviewed({ ...PRODUCTION_ONLY, "roster/groups/cached.yaml": "match: [all]\nroles: [cache]\n" });
  expect(findEscalations(staging.document, all.document)).toMatchObject([{ code: "node", nodes: ["web-01"] }]);
});

it("validation rejects a stage that matches no node", () => {
  const stages = [{ name: "staging", match: ["label:env=stagign"] }, { name: "production" }];
  expect(() => desiredFleet({ fleet: { stages }, nodes: { a: {} }, roles: {} })).toThrow(
    "the stage staging has no node",
  );
});

it("a run does not read a node that is marked down to compare its secrets", async () => {
  const world = new World(["p1", "s"], { "env:PW": "first-value" });
  const withSecret = (more = {}) =>
    desiredFleet({
      fleet: { secrets: { env: ["PW"] } },
      nodes: { p1: { roles: ["web"] }, s: { roles: ["web"], address: "192.0.2.3", ...more } },
      roles: { web: { resources: [{ type: "env", path: "/etc/pw", vars: { PW: { secret_ref: "env:PW" } } }] } },
    });
  await world.reconcile(withSecret());
  world.nowMs += 120 * MINUTE;
  const unread = (state) => currentPlan(state, world.observedState, world.clock.now()).units[0].unread;
  const down = { reason: "disk", by: "octocat", since: "2026-12-01T11:00:00Z" };
  expect([unread(withSecret()), unread(withSecret({ down }))]).toEqual([["p1", "s"], ["p1"]]);
});
