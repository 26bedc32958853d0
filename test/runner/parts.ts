import { isBelow, tierOf } from "../tiers.ts";
import { COSTS, costliestFirst, costOf } from "./costs.ts";

/** Every run of CI has these files. Each other file of the `ci` tier is in one of the parts. */
export const CORE = [
  // The journeys on real nodes.
  "slow/docs/tutorial",
  "slow/reference-fleet/journey",
  "slow/server-in-use/import",
  "slow/rollback/services",
  "slow/data/lost-server",
  "slow/data/swap/callers",
  "slow/github/act",
  "fleet/power/write-order",
  // What earlier releases stored and offered.
  "integration/compatibility/releases/deprecated",
  "integration/compatibility/releases/newer-state",
  "integration/compatibility/releases/output",
  "integration/compatibility/releases/stored-state",
  // The decisions about rollbacks and data, on nodes in memory.
  "unit/features/rollback/",
  "unit/features/backups/",
  "unit/resources/compose/data/",
  "invariants/data-days/",
  "invariants/record-days/",
  // The rules by which a node replaces and deletes data.
  "integration/shell/backup-files",
  "integration/shell/retention",
  // Checks that an edit of any script or message can fail.
  "unit/output/week/",
  "invariants/team/",
  "invariants/plan-days/",
  "integration/shell/names",
];

/** The matrix in .github/workflows/ci.yml lists each part. */
export const PART_COUNT = 10;

export interface Division {
  readonly core: readonly string[];
  readonly parts: readonly (readonly string[])[];
}

/** Divides the files of the `ci` tier into the core and the parts. */
export function divideFiles(files: readonly string[]): Division {
  const inTier = files.filter((file) => tierOf(file) === "ci");
  const core = inTier.filter((file) => CORE.some((path) => isBelow(file, path)));
  const others = inTier.filter((file) => !core.includes(file));
  return { core, parts: splitByCost(others, PART_COUNT) };
}

/** Splits files into parts of about equal cost. */
export function splitByCost(files: readonly string[], count: number, costs = COSTS): string[][] {
  const parts = Array.from({ length: count }, () => ({ cost: 0, files: [] as string[] }));

  for (const file of costliestFirst(files, costs)) {
    const [cheapest] = parts.toSorted((a, b) => a.cost - b.cost || a.files.length - b.files.length);
    cheapest.files.push(file);
    cheapest.cost += costOf(file, costs);
  }
  return parts.map((part) => part.files);
}

/** Returns the number of a commit's part, counted from 1. */
export function partOfCommit(commit: string): number {
  return (Number.parseInt(commit.slice(0, 8), 16) % PART_COUNT) + 1;
}
