import { describe, expect, it } from "vitest";
import { randomDay } from "./days.ts";
import { toldStep } from "./play.ts";
import { findingText, Judge, kindOf, searched } from "./search.ts";
import { DAYS, SEARCHES } from "./stage.ts";
import { fleetOf } from "./world/declared.ts";

// What is told here and how to play one sequence, or a whole night: README.md.
const { LAWS_PLAY: play, LAWS_MINUTES: minutes } = process.env;

if (play !== undefined) {
  it("plays one sequence", async () => {
    const [fleet = "", path = ""] = play.split(":");
    const findings = await toldStep(fleetOf(fleet), path.trim().split(", "), (text) => process.stdout.write(text));
    expect(findings.map(findingText)).toEqual([]);
  });
} else if (minutes !== undefined) {
  // The last day may end later.
  it("goes through new days for a whole night", { timeout: (Number(minutes) + 10) * 60_000 }, async () => {
    const end = Date.now() + Number(minutes) * 60_000;
    const found = new Set<string>();
    let days = 0;
    for (let seed = Date.now() % 2 ** 31; Date.now() < end; seed++)
      for (const { fleet, length, kind } of DAYS) {
        days += 1;
        for (const finding of await randomDay({ fleet: fleetOf(fleet, kind), seed, length: length * 2 }, new Judge())) {
          if (!found.has(kindOf(finding))) process.stdout.write(`${fleet}, seed ${seed}\n${findingText(finding)}\n`);
          found.add(kindOf(finding));
        }
      }
    process.stdout.write(`${days} days\n`);
    expect([...found]).toEqual([]);
  });
} else {
  describe("every sequence of operations keeps the laws", () => {
    it.each(SEARCHES)("$name", async (search) => {
      const { states, findings } = await searched(search);
      expect(findings.map(findingText)).toEqual([]);
      expect(states).toBeGreaterThan(search.states);
    });
  });

  describe("random days keep the laws", () => {
    it.each(DAYS)("$fleet", async ({ fleet, length, seeds, ...more }) => {
      const judge = new Judge();
      for (let seed = 1; seed <= seeds; seed++) {
        const findings = await randomDay({ fleet: fleetOf(fleet, more.kind), seed, length }, judge);
        expect(findings.map(findingText), `seed ${seed}`).toEqual([]);
      }
    });
  });
}
