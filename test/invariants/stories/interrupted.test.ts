import { describe, expect, it } from "vitest";
import type { Step } from "../../../src/model/node/node-operation.ts";
import { faultBoundariesOf, type OrphanedRunFate } from "../../../src/simulation/adapters/faults.ts";
import type { StoreCall } from "../../../src/simulation/adapters/observed/store-faults.ts";
import { portrait } from "../../support/simulation/fixture.ts";
import { settled } from "../laws/search.ts";
import { keyOf } from "../laws/state-key.ts";
import type { Death } from "../laws/world/controller.ts";
import { fleetOf } from "../laws/world/declared.ts";
import { KINDS, kindNamed } from "../laws/world/kind.ts";
import { editRole } from "../laws/world/merges.ts";
import type { World } from "../laws/world/world.ts";

const ORPHANS: readonly OrphanedRunFate[] = ["finishes", "dies", { boundaries: 0 }, { boundaries: 2 }];
const CALLS: readonly StoreCall[] = ["read", "record", "publish", "lock", "keep", "release"];
const RESTARTS = ["start-unit", "restart-unit"];

/** Returns four nodes with a new version due. If the kind supports it, a service reads the unit's file. */
async function due(kind: string): Promise<World> {
  const { says, ...rest } = kindNamed(kind);
  const world = await settled(fleetOf(`n1 n2 n3 d1 | a | ${"shared" in says ? "shared" : ""}`, { says, ...rest }));
  editRole(world, "a", "good");
  return world;
}

/** Returns a copy whose nodes log every operation. */
function copyOf(world: World): World {
  const copy = world.clone();
  copy.onMachines([...copy.nodes.keys()], (machine) => {
    machine.journal = [];
  });
  copy.ownsMachines = true;
  return copy;
}

/** Returns the final state, with the number of writes and service starts on each node. */
function endOf(world: World) {
  const done = (kinds: readonly string[]) =>
    [...world.nodes.values()].map(
      ({ journal }) => journal?.filter(({ operation }) => kinds.includes(operation.do)).length ?? 0,
    );
  const written = done(["write-file"]);
  return { key: keyOf(world), nodes: [...world.nodes.values()].map(portrait), written, restarts: done(RESTARTS) };
}

function isRestart(steps: readonly Step[], at: Death["at"]): boolean {
  if (typeof at !== "object") return false;
  return steps[at.step]?.operations.some((operation) => RESTARTS.includes(operation.do)) ?? false;
}

describe.each([...KINDS.keys()])("a three-wave rollout (unit kind: %s) that is killed and run again", (kind) => {
  it("ends like an uninterrupted one, at whichever node operation or store call it is killed", async () => {
    const begin = await due(kind);
    const straight = copyOf(begin);
    await straight.reconcile();
    const expected = endOf(straight);
    const { changes = [], calls } = straight.told ?? {};
    expect(changes).toHaveLength(4);
    const onNodes = changes.flatMap(({ node, nth, steps }, index) =>
      faultBoundariesOf(steps).flatMap((at, turn) =>
        ORPHANS.filter((_, one) => index === 0 || one === turn % ORPHANS.length).flatMap((orphan, first) =>
          [false, ...(first === 0 ? [true] : [])].map((isCut) => ({
            death: { node, nth, at, orphan, isCut },
            mayRestartAgain: isRestart(steps, at),
          })),
        ),
      ),
    );
    const atStore = CALLS.flatMap((store) =>
      Array.from({ length: calls?.(store) ?? 0 }, (_, nth) => nth).flatMap((nth) =>
        (["before", "after"] as const).map((at) => ({ death: { store, nth, at }, mayRestartAgain: false })),
      ),
    );
    expect(onNodes.length).toBeGreaterThan(20);
    expect(atStore.length).toBeGreaterThan(30);
    for (const { death, mayRestartAgain } of [...onNodes, ...atStore]) {
      const world = copyOf(begin);
      const result = await world.reconcile(death);
      expect(result === null, JSON.stringify(death)).toBe(!("isCut" in death && death.isCut));
      await world.reconcile();
      const { restarts, ...end } = endOf(world);
      expect({ ...end, restarts: expected.restarts }, JSON.stringify(death)).toEqual(expected);
      const again = restarts.reduce((sum, count, index) => sum + count - (expected.restarts[index] ?? 0), 0);
      // After a kill between a restart and its bookkeeping, the next run cannot know that the restart happened.
      expect([0, ...(mayRestartAgain ? [1] : [])], JSON.stringify(death)).toContain(again);
    }
  });
});
