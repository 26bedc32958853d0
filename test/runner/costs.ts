import { readFileSync } from "node:fs";

/** The CPU seconds of each test file, with its programs and nodes and without its deep cases, by its path below test/. */
export type Costs = Readonly<Record<string, number>>;

export const COSTS_FILE = new URL("costs.json", import.meta.url);
export const COSTS: Costs = JSON.parse(readFileSync(COSTS_FILE, "utf8"));

/** The same with all cases. They only order the files of the deep tier. */
export const DEEP_COSTS_FILE = new URL("deep-costs.json", import.meta.url);
export const DEEP_COSTS: Costs = JSON.parse(readFileSync(DEEP_COSTS_FILE, "utf8"));

export function suiteOf(file: string): string {
  return file.split("/")[0];
}

/** A file that has not been measured gets the rough guess for its suite. */
const ASSUMED_COSTS: Costs = { unit: 0.3, integration: 6, invariants: 60, browser: 10, fleet: 35, slow: 90 };

export function costOf(file: string, costs = COSTS): number {
  return costs[file] ?? ASSUMED_COSTS[suiteOf(file)];
}

export function costliestFirst(files: readonly string[], costs = COSTS): string[] {
  const priced = files.toSorted().map((file) => ({ file, cost: costOf(file, costs) }));
  return priced.sort((a, b) => b.cost - a.cost).map(({ file }) => file);
}
