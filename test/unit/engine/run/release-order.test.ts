import { expect, it } from "vitest";
import { operationsOf } from "../../../invariants/laws/operations.ts";
import { settled } from "../../../invariants/laws/search.ts";
import { fleetOf } from "../../../invariants/laws/world/declared.ts";
import { AGENT } from "../../../invariants/laws/world/kind.ts";
import type { World } from "../../../invariants/laws/world/world.ts";

const act = (world: World, name: string) =>
  operationsOf(world.declared)
    .find((one) => one.name === name)
    ?.run(world);
const order = ({ told }: World) => [...new Set(told?.waves.map(({ unit }) => unit.replace(/@.*/, "")))];

it.each([
  ["one node, and others keep theirs", ["move a on n1", "move z on n1"]],
  ["all nodes", ["delete or restore a", "delete or restore z"]],
])("agents removed from %s are released before the tmux server that they require", async (_which, done) => {
  const world = await settled(fleetOf("n1 n2 | a z", AGENT));
  for (const name of done) expect(await act(world, name)).toBe(true);
  expect((await world.reconcile())?.exitCode).toBe(0);
  expect(order(world)).toEqual(["agent:z", "agent:a", "agent:rollcall-holder"]);
  await world.reconcile();
  expect(world.told?.changed).toEqual(new Set());
});

it("a removed role is released before the role that it requires", async () => {
  const world = await settled(fleetOf("n1 | a b | chain remove"));
  for (const name of ["move a on n1", "move b on n1"]) expect(await act(world, name)).toBe(true);
  expect((await world.reconcile())?.exitCode).toBe(0);
  expect(order(world)).toEqual(["role:b", "role:a"]);
});
