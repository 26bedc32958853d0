import { expect, it } from "vitest";
import { PLAIN } from "../../../../src/output/text/colour.ts";
import { faultBoundariesOf, type OrphanedRunFate } from "../../../../src/simulation/adapters/faults.ts";
import { settled } from "../../../invariants/laws/search.ts";
import { fleetOf } from "../../../invariants/laws/world/declared.ts";
import { editRole } from "../../../invariants/laws/world/merges.ts";
import type { World } from "../../../invariants/laws/world/world.ts";
import { portrait } from "../../../support/simulation/fixture.ts";

/** Counts the rollback snapshots on a node while the next node is changed, and after the run. */
async function leftOf(fleet: string): Promise<readonly (number | undefined)[]> {
  const world = await settled(fleetOf(fleet));
  const count = () => world.nodes.get("n1")?.undo.size;
  let meanwhile: number | undefined;
  editRole(world, "a", "good");
  world.meanwhile.set("n2", () => {
    meanwhile = count();
  });
  await world.reconcile();
  return [meanwhile, count()];
}

it("rollback snapshots are deleted at the end of the run, also if they contain secrets", async () => {
  expect(await leftOf("n1 n2 | a")).toEqual([1, 0]);
  expect(await leftOf("n1 n2 | a | secret")).toEqual([1, 0]);
});

it("reconcile warns when it applies a change that could lock it out to a node without systemd", async () => {
  const world = await settled(fleetOf("n1 | a | guarded"));
  world.onMachines(["n1"], (machine) => Object.assign(machine, { has: new Set(["dpkg"]) }));
  editRole(world, "a", "good");
  expect((await world.reconcile())?.text(PLAIN)).toContain("it has no systemd");
});

/** These apply only during the rollback. Earlier steps that continued alone would check the service before it dies. */
const IN_THE_UNDO: readonly OrphanedRunFate[] = ["dies", "finishes", { boundaries: 1 }, { boundaries: 3 }];

it("a failing version is rolled back fully wherever the run is killed, even during the rollback", async () => {
  const begin = await settled(fleetOf("n1 | a"));
  editRole(begin, "a", "dies");
  const standing = ({ nodes }: World) => [...nodes.values()].map(portrait);
  const straight = begin.clone();
  await straight.reconcile();
  expect(standing(straight)).toEqual(standing(begin));
  const deaths = (straight.told?.changes ?? []).flatMap(({ nth, steps }) => [
    ...faultBoundariesOf(steps).map((at) => ({ node: "n1", nth, at, orphan: "dies" as const })),
    ...IN_THE_UNDO.map((orphan) => ({ node: "n1", nth, at: "undo" as const, orphan })),
  ]);
  expect(deaths.length).toBeGreaterThan(15);
  for (const death of deaths) {
    const world = begin.clone();
    // The killed run's steps keep running during the next run.
    world.onMachines([...world.nodes.keys()], () => {});
    world.ownsMachines = true;
    await world.reconcile(death);
    await world.reconcile();
    expect(standing(world), JSON.stringify(death)).toEqual(standing(begin));
    expect(world.board.units[0]?.next.detail, JSON.stringify(death)).toContain("rolled-back");
  }
});

it("a rollback that never reaches the node is made by the next run, before another node is changed", async () => {
  const world = await settled(fleetOf("n1 n2 | a"));
  const standing = () => [...world.nodes.values()].map(portrait);
  const before = standing();
  editRole(world, "a", "dies");
  const cut = await world.reconcile({ node: "n1", nth: [1, 2], at: "begin", orphan: "dies", isCut: true });
  expect(cut?.text(PLAIN).replace(/\s+/g, " ")).toContain("its rollback was not reported");
  expect(standing()[1]).toEqual(before[1]);
  await world.reconcile();
  expect(standing()).toEqual(before);
  expect(world.board.units[0]?.next.detail).toContain("rolled-back");
});
