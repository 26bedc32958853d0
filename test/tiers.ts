import { readdirSync } from "node:fs";

/** `npm test` runs the quick tier, `npm run test:ci` the next, and `npm run test:deep` every file with all of its cases. */
export const TIERS = ["quick", "ci", "deep"] as const;
export type Tier = (typeof TIERS)[number];

/** The directories of test/ that hold tests. Each is a project in vitest.config.ts. */
export const SUITES = ["unit", "integration", "invariants", "browser", "fleet", "slow"] as const;

/** Whether this run wants every case. A test under `if (isDeep)` does not exist in other runs, so it is not counted as skipped. */
export const isDeep = process.env.ROLLCALL_TEST_TIER === "deep";

/** Where the longest searches start. In the deep tier, that moves every day, so that their runs add up. */
export const SEARCH_SEED = Number(process.env.ROLLCALL_TEST_SEED ?? (isDeep ? dailySeed() : 1));

export function dailySeed(): number {
  return Math.floor(Date.now() / 86_400_000) * 1000;
}

/** Returns all cases in the deep tier, and otherwise those that `isKept` accepts. */
export function sampled<Case>(cases: readonly Case[], isKept: (one: Case, index: number) => boolean): readonly Case[] {
  const kept = cases.filter(isKept);
  if (kept.length === 0) throw new Error("the sample is empty; CI must keep at least one case");
  return isDeep ? cases : kept;
}

/** The tiers of the files and directories below test/. The longest path that matches decides, and any other file is in `ci`. */
export const PATHS: Readonly<Record<Tier, readonly string[]>> = {
  quick: [
    // Reading the fleet's files, the planner, the output and the architecture.
    "unit/",
    "unit/resources/compose/project/",
    "unit/features/backups/snapshots/",
    "unit/features/github/status/",
    "unit/features/github/workflows/",
    // The judge of which release may start on which data.
    "unit/features/rollback/below-data",
    "unit/features/rollback/record-rules",
    "integration/embedded/short-demo",
  ],
  ci: [
    // Whole runs on nodes in memory.
    "unit/engine/",
    "unit/features/audit/audit-fleet",
    "unit/features/backups/",
    "unit/features/github/",
    "unit/features/plans/predict/",
    "unit/features/restarts/",
    "unit/features/rollback/",
    "unit/output/week/",
    "unit/plan/rounds/",
    "unit/resources/compose/",
    "unit/units/",
    // What the loop does not need: the imports, the rehearsal, the manual, the library and the published schemas.
    "unit/features/ansible-import/",
    "unit/features/machine-import/",
    "unit/features/rehearsal/",
    "unit/features/manual/manual",
    "unit/cli/",
    "unit/desired/library",
    "unit/desired/json-schemas",
    // Inputs at the limits of size.
    "unit/desired/limits",
    "unit/features/plans/comment/plan-comment-large",
    // The sample of other systems.
    "slow/systems/dnf-only-tested",
  ],
  deep: [
    "fleet/agents/many-agents",
    "fleet/commands/hostile-node",
    "fleet/commands/large-secret",
    "fleet/commands/loop-cost",
    "fleet/commands/odd-nodes",
    "fleet/parcels/containers",
    "fleet/parcels/old-code",
    "fleet/parcels/only-tested",
    "fleet/parcels/patch-obstacles",
    "fleet/parcels/patch-side-effects",
    "fleet/parcels/portable",
    "fleet/parcels/rounds",
    "fleet/parcels/upgrade-obstacles",
    "fleet/random/convergence",
    "fleet/random/fleet-changes",
    "fleet/random/memory-parity",
    "fleet/resources/ansible-role",
    "fleet/resources/ansible-role-runs",
    "fleet/resources/ansible-role-tasks",
    "fleet/resources/batched-reads",
    "fleet/resources/drop-ins",
    "fleet/resources/exotic-files",
    "fleet/resources/reloads",
    "fleet/resources/resources-cases",
    "fleet/rollout/earlier-releases",
    // CI keeps the newest release.
    "fleet/rollout/full-fleet-releases/0.2.0",
    "fleet/rollout/full-fleet-releases/0.3.0",
    "fleet/rollout/full-fleet-releases/0.4.0",
    "fleet/rollout/full-fleet-releases/0.5.0",
    "fleet/rollout/full-fleet-releases/0.6.0",
    "fleet/rollout/full-fleet-releases/0.7.0",
    "fleet/rollout/full-fleet-releases/0.8.0",
    "fleet/rollout/full-fleet-releases/0.9.0",
    "fleet/rollout/github-loop",
    "fleet/rollout/late-validations",
    "fleet/rollout/shards",
    "fleet/rollout/two-fleets",
    "fleet/ssh/large-files",
    "fleet/ssh/slow-login",
    "fleet/ssh/transport-cost",
    "slow/ansible/bridge",
    "slow/ansible/modules",
    "slow/ansible/playbook",
    "slow/compose/engines",
    "slow/reference-fleet/newest-docker",
    "slow/compose/live-restore",
    "slow/compose/pairs",
    "slow/compose/running-proxies",
    "slow/compose/sessions",
    "slow/compose/plain-containers",
    "slow/compose/power-cuts",
    "slow/data/changed-services",
    "slow/data/checkout",
    "slow/data/classic-server",
    "slow/data/dump-storage",
    "slow/data/every-storage",
    "slow/data/failed-restores",
    "slow/data/gaps",
    "slow/data/interrupted",
    "slow/data/interrupted-release",
    "slow/data/major-version",
    "slow/data/new-repository",
    "slow/data/proof",
    "slow/data/real-application",
    "slow/data/recipes",
    "slow/data/release-edges",
    "slow/data/release-features",
    "slow/data/repositories",
    "slow/data/services",
    "slow/data/swap/limits",
    "slow/data/true-backups",
    "slow/data/twenty-restores",
    "slow/docker-host/addresses",
    "slow/docker-host/field-reports",
    "slow/docker-host/guide",
    "slow/docker-host/rebuild",
    "slow/docs/renovate",
    "slow/failures/containers",
    "slow/github/install",
    "slow/jinja-differential",
    "slow/rollback/stack",
    "slow/server-in-use/import-projects",
    "slow/server-in-use/isolation",
    "slow/stack/etcd",
    "slow/systems/",
  ],
};

/** Returns the tier of a test file, given its path below test/. */
export function tierOf(file: string): Tier {
  const matches = TIERS.flatMap((tier) => PATHS[tier].map((path) => ({ tier, path })))
    .filter(({ path }) => isBelow(file, path))
    .sort((a, b) => b.path.length - a.path.length);
  return matches[0]?.tier ?? "ci";
}

/** Returns the paths of all test files below test/. */
export function listTestFiles(): string[] {
  const paths = readdirSync(new URL(".", import.meta.url), { recursive: true, encoding: "utf8" });
  return paths.filter((path) => path.endsWith(".test.ts")).sort();
}

/** A directory ends with a slash, and a file is named without `.test.ts`. */
export function isBelow(file: string, path: string): boolean {
  return path.endsWith("/") ? file.startsWith(path) : file === `${path}.test.ts`;
}
