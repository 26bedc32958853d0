import { expect, it } from "vitest";
import { lies } from "../../../invariants/laws/honesty.ts";
import { settled } from "../../../invariants/laws/search.ts";
import { fleetOf } from "../../../invariants/laws/world/declared.ts";
import { editRole, revertRole } from "../../../invariants/laws/world/merges.ts";

// An old record is signed as well as a new one: whoever may push can put it back (SECURITY.md, the fourth promise).
it("an old record that was put back is found out by the next audit, and a run mends what it hid", async () => {
  const world = await settled(fleetOf("n1 n2 | a"));
  const old = world.refs.observed;
  editRole(world, "a", "good");
  await world.reconcile();
  // Main asks for what the old record calls applied, and the nodes have the version in between.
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
