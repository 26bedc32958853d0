// Updates costs.json from the last results on this machine. A file that has failed or has not run keeps its cost.
import { writeFileSync } from "node:fs";
import { listTestFiles, tierOf } from "../tiers.ts";
import { COSTS, COSTS_FILE } from "./costs.ts";
import { readLastResult } from "./last-results.ts";

const files = listTestFiles().filter((file) => tierOf(file) !== "deep");
const costs: Record<string, number> = {};

for (const file of files) {
  const result = readLastResult(file);
  const measured = result?.hasPassed ? result.cost : undefined;
  const cost = measured ?? COSTS[file];
  if (cost !== undefined) costs[file] = Math.round(cost * 10) / 10;
}

writeFileSync(COSTS_FILE, `${JSON.stringify(costs, null, 2)}\n`);
process.stdout.write(`${Object.keys(costs).length} of ${files.length} files have a cost\n`);
