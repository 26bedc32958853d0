import { expect, test } from "vitest";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { readObservedState } from "../../../../src/observed/read-observed-state.ts";
import { planFleet } from "../../../../src/plan/fleet/planner.ts";
import { NO_FILES } from "../../../../src/ports/no-files.ts";
import { largeFleet } from "../../../bench/large-fleet.ts";
import { textFiles } from "../../../support/desired/text-files.ts";
import { provedRecord } from "../../../support/features/plans/proved-record.ts";

const NOW = new Date("2026-11-30T10:00:00Z");

/** Returns an upper bound on the array elements that `includes` scans during `work`. */
function searchedIn(work: () => void): number {
  const { includes } = Array.prototype;
  let searched = 0;
  Array.prototype.includes = function (...words) {
    searched += this.length;
    return includes.apply(this, words);
  };
  try {
    work();
  } finally {
    Array.prototype.includes = includes;
  }
  return searched;
}

test("the planner's array searches grow linearly with the number of nodes", () => {
  const [some = 0, twice = 0] = [400, 800].map((nodes) => {
    const { state } = loadDesired(textFiles(Object.fromEntries(largeFleet(nodes, 4))));
    if (state === null) throw new Error("no state");
    return searchedIn(() => planFleet(state, readObservedState(NO_FILES, NO_FILES), NOW));
  });
  expect(some).toBeGreaterThan(0);
  expect(twice).toBeLessThan(2.2 * some);
});

test("the planner looks up a node's observed state at most twice, however many units it has", () => {
  const nodes = 100;
  const { state } = loadDesired(textFiles(Object.fromEntries(largeFleet(nodes, 4))));
  if (state === null) throw new Error("no state");
  const observedState = provedRecord(state);
  let asked = 0;
  class Counted<Value> extends Map<string, Value> {
    override get(name: string): Value | undefined {
      asked++;
      return super.get(name);
    }
  }
  const { units } = planFleet(state, { ...observedState, states: new Counted(observedState.states) }, NOW);
  expect(units.flatMap(({ cells }) => cells.filter((cell) => cell.state === "applied"))).toHaveLength(4 * nodes);
  expect(asked).toBeLessThanOrEqual(2 * nodes);
});
