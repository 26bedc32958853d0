/** `npm test` runs the quick tier, `npm run test:ci` the next, and `npm run test:deep` every file with all of its cases. */
export const TIERS = ["quick", "ci", "deep"] as const;
export type Tier = (typeof TIERS)[number];

/** The directories of test/ that hold tests. Each is a project in vitest.config.ts. */
export const SUITES = ["unit", "integration", "invariants", "browser", "fleet", "slow"] as const;

/** Whether this run wants every case. A test under `if (isDeep)` does not exist in other runs, so it is not counted as skipped. */
export const isDeep = process.env.ROLLCALL_TEST_TIER === "deep";

/** Returns all cases in the deep tier, and otherwise those that `isKept` accepts. */
export function sampled<Case>(cases: readonly Case[], isKept: (one: Case, index: number) => boolean): readonly Case[] {
  const kept = cases.filter(isKept);
  if (kept.length === 0) throw new Error("the sample is empty; CI must keep at least one case");
  return isDeep ? cases : kept;
}

/** The tiers of files and directories below test/. The longest path that matches decides. Anything else is in `ci`. */
export const PATHS: Readonly<Record<Tier, readonly string[]>> = {
  quick: ["unit/", "integration/embedded/short-demo"],
  ci: [],
  deep: [],
};

/** Returns the tier of a test file, given its path below test/. */
export function tierOf(file: string): Tier {
  const matches = TIERS.flatMap((tier) => PATHS[tier].map((path) => ({ tier, path })))
    .filter(({ path }) => isBelow(file, path))
    .sort((a, b) => b.path.length - a.path.length);
  return matches[0]?.tier ?? "ci";
}

/** A directory ends with a slash, and a file is named without `.test.ts`. */
export function isBelow(file: string, path: string): boolean {
  return path.endsWith("/") ? file.startsWith(path) : file === `${path}.test.ts`;
}
