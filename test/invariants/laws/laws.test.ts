import { describe, expect, it } from "vitest";
import { readFaults } from "../../conformance/mutations/mutations.ts";
import { isDeep } from "../../tiers.ts";
import { randomDay } from "./days.ts";
import { toldStep } from "./play.ts";
import { findingText, Judge, kindOf, searched } from "./search.ts";
import { DAYS, SEARCHES } from "./stage.ts";
import { fleetOf } from "./world/declared.ts";

// README.md explains these tests, and how to replay one sequence or run a long random search.
const { LAWS_PLAY: play, LAWS_MINUTES: minutes } = process.env;

/** The searches that must find a recorded fault. Outside the deep tier, the others stop one operation earlier. */
const FINDS_FAULT = new Set(readFaults().flatMap((fault) => ("search" in fault ? [fault.search] : [])));

if (play !== undefined) {
  it("the sequence of operations in LAWS_PLAY breaks no invariant", async () => {
    const [fleet = "", path = ""] = play.split(":");
    const findings = await toldStep(fleetOf(fleet), path.trim().split(", "), (text) => process.stdout.write(text));
    expect(findings.map(findingText)).toEqual([]);
  });
} else if (minutes !== undefined) {
  // The timeout allows for the last sequence, which may end after the time limit.
  it("new random sequences of operations break no invariant for LAWS_MINUTES minutes", {
    timeout: (Number(minutes) + 10) * 60_000,
  }, async () => {
    const end = Date.now() + Number(minutes) * 60_000;
    const found = new Set<string>();
    let days = 0;
    for (let seed = Date.now() % 2 ** 31; Date.now() < end; seed++)
      for (const { fleet, length, kind, without } of DAYS) {
        days += 1;
        for (const finding of await randomDay(
          { fleet: fleetOf(fleet, kind), seed, length: length * 2, without },
          new Judge(),
        )) {
          if (!found.has(kindOf(finding))) process.stdout.write(`${fleet}, seed ${seed}\n${findingText(finding)}\n`);
          found.add(kindOf(finding));
        }
      }
    process.stdout.write(`${days} days\n`);
    expect([...found]).toEqual([]);
  });
} else {
  describe("exhaustive search of operations on a simulated fleet", () => {
    it.each(SEARCHES)("no sequence breaks an invariant: $name", async (search) => {
      const isWhole = isDeep || search.depth === 1 || FINDS_FAULT.has(search.name);
      const { states, findings } = await searched(isWhole ? search : { ...search, depth: search.depth - 1 });
      expect(findings.map(findingText)).toEqual([]);
      expect(states).toBeGreaterThan(isWhole ? search.states : 1);
    });
  });
}
