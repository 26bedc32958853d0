import { describe, expect, it } from "vitest";
import { isDeep } from "../../tiers.ts";
import { randomDay } from "./days.ts";
import { findingText, Judge } from "./search.ts";
import { DAYS } from "./stage.ts";
import { fleetOf } from "./world/declared.ts";

describe("seeded random sequences of operations", () => {
  it.each(DAYS)("break no invariant on the simulated fleet $fleet", async ({ fleet, length, seeds, ...more }) => {
    const judge = new Judge();
    for (let seed = 1; seed <= (isDeep ? seeds : Math.ceil(seeds / 10)); seed++) {
      const findings = await randomDay(
        { fleet: fleetOf(fleet, more.kind), seed, length, without: more.without },
        judge,
      );
      expect(findings.map(findingText), `seed ${seed}`).toEqual([]);
    }
  });
});
