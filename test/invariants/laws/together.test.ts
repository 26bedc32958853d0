import { describe, expect, it } from "vitest";
import { faultBoundariesOf } from "../../../src/simulation/adapters/faults.ts";
import { sampled } from "../../tiers.ts";
import { findingText, Judge } from "./search.ts";
import { fleetOf } from "./world/declared.ts";
import { AGENT, PORTLESS_COMPOSE } from "./world/kind.ts";
import { deleteOrRestore, editRole } from "./world/merges.ts";
import { World } from "./world/world.ts";

it("reconcile installs a node's new agents in one visit and one commit, and keeps their waves", async () => {
  const done: (readonly [visits: number | undefined, commits: number | undefined])[] = [];
  for (const names of ["a", "a b c d e f"]) {
    const world = new World(fleetOf(`n1 n2 d1 | ${names}`, AGENT));
    expect((await world.reconcile())?.exitCode).toBe(0);
    expect(world.told?.waves.filter(({ unit }) => unit.startsWith("agent:a@")).map(({ nodes }) => nodes)).toEqual([
      ["n1"],
      ["d1"],
      ["n2"],
    ]);
    done.push([world.told?.changes.length, world.told?.commits]);
  }
  // Each of the three nodes gets one visit for the shared prerequisites and one for the agents.
  expect(done[0]?.[0]).toBe(6);
  expect(done[1]).toEqual(done[0]);
});

describe("several new roles on one node", () => {
  it.each([
    ["are made in one visit and recorded together", "n1 n2 | a b c d | safe", 2, 2],
    ["take a visit each where one requires another", "n1 n2 | a b | safe chain", 4, 3],
    ["take a visit each where one restarts the service of another", "n1 | a | shared", 2, 2],
    ["take a visit each where they may cut the way in", "n1 | a b | guarded", 2, 2],
    ["share the visit of their canary too", "n1 n2 | a b", 2, 3],
  ])("when reconciled, %s", async (_what, fleet, visits, commits) => {
    const world = new World(fleetOf(fleet));
    expect((await world.reconcile())?.exitCode).toBe(0);
    expect([world.told?.changes.length, world.told?.commits]).toEqual([visits, commits]);
  });

  it("are applied in separate visits when one of them runs a command", async () => {
    const world = new World(fleetOf("n1 | a b"));
    editRole(world, "b", "picky");
    expect((await world.reconcile())?.exitCode).toBe(0);
    expect(world.told?.changes).toHaveLength(2);
  });

  it("fail independently: the failed role is rolled back and the others are applied", async () => {
    const world = new World(fleetOf("n1 | a b c"));
    editRole(world, "b", "dies");
    expect((await world.reconcile())?.exitCode).toBe(1);
    // One change applies the roles, and one rolls back.
    expect(world.told?.changes).toHaveLength(2);
    expect(["a", "b", "c"].map((role) => world.text("n1", role))).toEqual(["good-1", null, "good-3"]);
    const units = world.board.units.map(({ unit, applied, next }) => [unit, applied, next.kind]);
    expect(units).toEqual([
      ["role:a", ["n1"], "nothing"],
      ["role:b", [], "stopped"],
      ["role:c", ["n1"], "nothing"],
    ]);
  });

  it.each(["n1 | b | remove", "n1 | a b c | remove"])(
    "a failed role whose rollback never arrived is not applied and can be removed later: %s",
    async (fleet) => {
      const world = new World(fleetOf(fleet));
      editRole(world, "b", "dies");
      await world.reconcile({ node: "n1", nth: [1, 2], at: "begin", orphan: "dies", isCut: true });
      const missing = world.board.units.flatMap(({ unit, applied }) => (applied.length === 0 ? unit : []));
      expect([missing, world.text("n1", "b")]).toEqual([["role:b"], "dies-11"]);
      deleteOrRestore(world, "b");
      await world.reconcile();
      expect(world.text("n1", "b")).toBeNull();
    },
  );

  it.each(["begin", "undo", "end"] as const)(
    "failed roles are still rolled back when the link drops during the first attempt: %s",
    async (at) => {
      const world = new World(fleetOf("n1 | a b c"));
      for (const role of ["a", "b"]) editRole(world, role, "dies");
      await world.reconcile({ node: "n1", nth: 1, at, orphan: "dies", isCut: true });
      expect(["a", "b", "c"].map((role) => world.text("n1", role))).toEqual([null, null, "good-3"]);
      const details = world.board.units.flatMap(({ pending }) => pending.map(({ detail }) => detail.split(":")[0]));
      expect(details).toEqual(["rolled-back", "rolled-back"]);
    },
  );

  it("wait while other runs keep changing the node, and are applied by the next run", async () => {
    const world = new World(fleetOf("n1 | a b"));
    let others = 0;
    const again = () => {
      const lastRun = { epoch: 1, runId: `other-${others++}`, ended: true, steps: [] };
      world.onMachines(["n1"], (machine) => Object.assign(machine, { lastRun }));
      world.meanwhile.set("n1", again);
    };
    world.meanwhile.set("n1", again);
    await world.reconcile();
    expect(world.board.units.map(({ applied }) => applied)).toEqual([[], []]);
    await world.reconcile();
    expect(world.board.units.map(({ applied }) => applied)).toEqual([["n1"], ["n1"]]);
  });

  it("pausing one role during the run stops it, and the other reaches every node", async () => {
    const world = new World(fleetOf("n1 n2 n3 n4 n5 n6 n7 n8 | a b | safe"));
    world.meanwhile.set("n4", async () => {
      world.nowMs += 120_000;
      await world.signal("pause", "a");
    });
    await world.reconcile();
    const applied = world.board.units.map((unit) => unit.applied.length);
    expect(applied[0]).toBeLessThan(8);
    expect(applied[1]).toBe(8);
  });

  it("break no invariant if they are stacks, one of which dies in a run that is killed", async () => {
    const judge = new Judge();
    const begin = new World(fleetOf("n1 | a b c | healthy", PORTLESS_COMPOSE));
    editRole(begin, "b", "dies");
    const straight = begin.clone();
    await straight.reconcile();
    const [{ steps }] = straight.told.changes;
    expect(new Set(steps.map(({ role }) => role)).size).toBe(3);

    for (const at of sampled(["end", ...faultBoundariesOf(steps)], (_at, index) => index % 12 === 0)) {
      const world = begin.clone();
      await world.reconcile({ node: "n1", nth: 0, at, orphan: "dies" });
      expect((await judge.findings(world, [JSON.stringify(at)])).map(findingText)).toEqual([]);
    }
  });

  it("break no invariant, however one role fails and wherever the run is killed", async () => {
    const judge = new Judge();
    for (const operation of ["good", "dies", "cuts", "fails"] as const) {
      const begin = new World(fleetOf("n1 n2 | a b | safe"));
      editRole(begin, "b", operation);
      const straight = begin.clone();
      await straight.reconcile();
      const steps = straight.told?.changes[0]?.steps ?? [];
      const moments = ["begin", ...faultBoundariesOf(steps), "undo", "end"] as const;
      const deaths = moments.map((at) => ({ node: "n1", nth: 0, at, orphan: "dies" as const }));
      for (const death of [null, ...deaths]) {
        const world = begin.clone();
        await world.reconcile(death);
        const findings = await judge.findings(world, [`${operation} b`, JSON.stringify(death)]);
        expect(findings.map(findingText)).toEqual([]);
      }
    }
  });
});
