// Updates both files of costs from the last results on this machine. A file that has failed or has not run keeps its cost.
import { writeFileSync } from "node:fs";
import { basename } from "node:path";
import { listTestFiles, tierOf } from "../tiers.ts";
import { COSTS, COSTS_FILE, type Costs, DEEP_COSTS, DEEP_COSTS_FILE } from "./costs.ts";
import { deepNameOf, readLastResult } from "./last-results.ts";

function writeCosts(target: URL, earlier: Costs, files: readonly string[], nameOf = (file: string) => file): void {
  const costs: Record<string, number> = {};
  for (const file of files) {
    const result = readLastResult(nameOf(file));
    const measured = result?.hasPassed ? result.cost : undefined;
    const cost = measured ?? earlier[file];
    if (cost !== undefined) costs[file] = Math.round(cost * 10) / 10;
  }
  writeFileSync(target, `${JSON.stringify(costs, null, 2)}\n`);

  const known = Object.values(costs);
  const total = Math.round(known.reduce((sum, cost) => sum + cost, 0));
  process.stdout.write(
    `${basename(target.pathname)}: ${total} CPU seconds for ${known.length} of ${files.length} files\n`,
  );
}

const all = listTestFiles();
const inCi = all.filter((file) => tierOf(file) !== "deep");
writeCosts(COSTS_FILE, COSTS, inCi);
writeCosts(DEEP_COSTS_FILE, DEEP_COSTS, all, deepNameOf);
