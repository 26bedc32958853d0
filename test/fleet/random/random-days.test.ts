import { afterAll, beforeAll, expect, test } from "vitest";
import { sampled } from "../../tiers.ts";
import { realDay } from "./real-days.ts";
import { RealWorld } from "./real-world.ts";

/**
 * Checks the invariants of test/invariants/laws on real nodes under random events. `FLEET_MINUTES=15` tries new seeds
 * for 15 minutes.
 */
const { FLEET_MINUTES: minutes, FLEET_SEED: seed } = process.env;
const SEEDS = seed === undefined ? sampled([1, 2], (one) => one === 1) : [Number(seed)];
const LENGTH = 8;

let world: RealWorld;

beforeAll(async () => {
  world = await RealWorld.start("days", "n1 n2 d1 | a b | remove");
});
afterAll(() => world?.stop());

if (minutes === undefined)
  test.each(SEEDS)("random edits and faults on real nodes violate no rollout invariant (seed %i)", async (seed) => {
    const { path, broken } = await realDay(world, seed, LENGTH);
    expect(broken, `seed ${seed}: ${path.join(", ")}`).toEqual([]);
  });
else
  test("random edits and faults on real nodes violate no rollout invariant with new seeds", {
    timeout: 86_400_000,
  }, async () => {
    const end = Date.now() + Number(minutes) * 60_000;
    for (let next = Date.now() % 2 ** 31; Date.now() < end; next++) {
      const { path, broken } = await realDay(world, next, LENGTH);
      process.stdout.write(`seed ${next}: ${path.join(", ")}\n`);
      expect(broken, `seed ${next}: ${path.join(", ")}`).toEqual([]);
    }
  });
