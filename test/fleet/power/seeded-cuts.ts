import * as fc from "fast-check";
import { it } from "vitest";
import { isDeep } from "../../tiers.ts";
import type { Change, PowerCuts } from "./power-cuts.ts";

const SEED = Number(process.env.POWER_SEED ?? 1);
const ROUNDS = Number(process.env.POWER_ROUNDS ?? (isDeep ? 3 : 1));

/** Declares the tests that take a node through a cycle of changes: first with a cut after each, then with one within each. */
export function testPowerCuts(cuts: () => PowerCuts, cycle: () => readonly Change[]): void {
  it("a change is whole after a cut directly after it was applied, and stays", async () => {
    for (const change of cycle()) await cuts().cutAfter(change);
  });

  it.each(Array.from({ length: ROUNDS }, (_, round) => SEED + round))(
    "after a cut within a visit, the next run ends with the old or the new state and says which (seed %i)",
    async (seed) => {
      const point = fc.noBias(fc.tuple(fc.integer({ min: 1, max: 100 }), fc.boolean()));
      const points = await fc.sample(point, { seed, numRuns: cycle().length });
      for (const [index, change] of cycle().entries()) {
        const [percent, afterCommit] = points[index];
        await cuts().cutWithin(change, percent / 100, afterCommit);
      }
    },
  );
}
