import { expect, it } from "vitest";
import { lies } from "../../../invariants/laws/honesty.ts";
import { settled } from "../../../invariants/laws/search.ts";
import { fleetOf } from "../../../invariants/laws/world/declared.ts";
import { editRole, revertRole } from "../../../invariants/laws/world/merges.ts";

// Old observed state has a valid signature too, so anyone who may push can restore it. SECURITY.md describes this
// limit.
it("after old observed state is restored, audit detects the false status and apply repairs the nodes", async () => {
  const world = await settled(fleetOf("n1 n2 | a"));
  const old = world.refs.observed;
  editRole(world, "a", "good");
  await world.reconcile();
  // Main now declares what the old observed state calls applied, but the nodes have the version in between.
  revertRole(world, "a");
  world.refs.observed = old;
  await world.audit();
  expect(lies(world)).toEqual([]);
  expect(world.board.units.map(({ applied }) => applied)).toEqual([[]]);
  for (let run = 0; run < 3; run++) await world.reconcile();
  await world.apply(["n1", "n2"]);
  expect([world.text("n1", "a"), world.text("n2", "a")]).toEqual(Array(2).fill(world.declared.roles.a?.text));
  expect([lies(world), world.board.units.map(({ applied }) => applied)]).toEqual([[], [["n1", "n2"]]]);
});
