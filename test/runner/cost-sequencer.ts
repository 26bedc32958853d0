import { relative } from "node:path";
import { BaseSequencer, type TestSpecification } from "vitest/node";
import { isDeep } from "../tiers.ts";
import { COSTS, costliestFirst, costOf, DEEP_COSTS, suiteOf } from "./costs.ts";

const TIER_COSTS = isDeep ? { ...COSTS, ...DEEP_COSTS } : COSTS;

/** Files with this many CPU seconds start before all others, because one that starts late leaves the other workers idle. */
const LONG_SECONDS = 100;

/** The others start suite by suite, because a worker that changes its suite is replaced and must compile everything again. */
const SUITE_ORDER = ["invariants", "slow", "fleet", "unit", "integration", "browser"];

/** These files run last. They load so much code that their worker starts every later program three times as slowly. */
const BULKY = ["doctor/doctor-repo", "queries/hostile-answers", "integration/features/github/workflows/"];

function rankOf(file: string): number {
  if (BULKY.some((name) => file.includes(name))) return SUITE_ORDER.length;
  return costOf(file, TIER_COSTS) >= LONG_SECONDS ? -1 : SUITE_ORDER.indexOf(suiteOf(file));
}

/** Orders the files by their recorded costs. Vitest itself knows durations only from earlier runs in the same checkout. */
export class CostSequencer extends BaseSequencer {
  override async sort(specifications: TestSpecification[]): Promise<TestSpecification[]> {
    const byFile = new Map(specifications.map((spec) => [relative("test", spec.moduleId), spec]));
    const ordered = costliestFirst([...byFile.keys()], TIER_COSTS).sort((a, b) => rankOf(a) - rankOf(b));
    return ordered.map((file) => byFile.get(file));
  }
}
