import { fileURLToPath } from "node:url";
import { defineConfig } from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";

/** The longest first: vitest knows that only of files which it has run before, and one that begins last works alone. */
const LONG = [
  "fleet/parcels/upgrades",
  "fleet/parcels/containers",
  "fleet/resources/resources-cases",
  "fleet/parcels/parcels",
  "fleet/rollout/rollback",
  "fleet/agents/agents",
  "fleet/rollout/rollout",
  "fleet/random/fleet-changes",
  "fleet/commands/hostile-node",
  "fleet/rollout/github-loop",
  "fleet/commands/command-line",
  "fleet/random/random-days",
  "fleet/commands/odd-nodes",
  // A worker that has grown takes twice as long to start a program, and these start thousands.
  "integration/shell/script",
  "shell-analysis/real-shells",
  "ci/merge/review",
  "ci/plan/pull-request",
  "adapters/observed/record",
  "engine/node/interruption",
  "embedded/demo",
].map((name) => `${name}.test.ts`);

/** They load so much that every program which their worker starts afterwards takes three times as long. */
const HEAVY = ["repository/doctor-repo", "queries/hostile-answers", "integration/workflows/"];

class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const others = await super.sort(files);
    const long = LONG.flatMap((name) => others.filter(({ moduleId }) => moduleId.endsWith(name)));
    const heavy = HEAVY.flatMap((part) => others.filter(({ moduleId }) => moduleId.includes(part)));
    return [...new Set([...long, ...others.filter((file) => !heavy.includes(file)), ...heavy])];
  }
}

// For every git that a test or the product starts.
process.env.GIT_CONFIG_SYSTEM = fileURLToPath(new URL("test/support/git-remote/machine.gitconfig", import.meta.url));

const CPU = "test/support/cpu.ts";
const SEED = [CPU, "test/support/property-seed.ts"];

/** Tests run much code a few times each: V8 took a quarter of their time to optimise what had nearly ended. */
const V8 = ["--single-threaded-gc", ...(process.versions.node.startsWith("20.") ? ["--interrupt-budget=1000000"] : [])];
/** For tests that start no programs: what is young is looked through less often. Other workers must stay small. */
const ROOMY = ["--min-semi-space-size=32", "--max-semi-space-size=64"];

/** Node itself loads the tests, and reads TypeScript as test/support/loader has it: Vite's way of doing it took a fifth of what they compute. */
const NATIVE = {
  experimental: { viteModuleRunner: false, nodeLoader: false },
  execArgv: [...V8, ...importing("test/support/loader/register.mjs")],
};

function importing(...files: string[]): string[] {
  return files.flatMap((file) => ["--import", new URL(file, import.meta.url).href]);
}

// Each project is the directory of the same name in test/.
export default defineConfig({
  test: {
    sequence: { sequencer: LongestFirst },
    projects: [
      {
        test: {
          ...NATIVE,
          name: "unit",
          execArgv: [...ROOMY, ...NATIVE.execArgv],
          setupFiles: SEED,
          include: ["test/unit/**/*.test.ts"],
          // Some are interrupted at every boundary, or have ten thousand nodes.
          testTimeout: 300_000,
          hookTimeout: 60_000,
          // Nothing here changes what a second file would see, and loading zod and yaml anew for each costs most of the time.
          isolate: false,
          maxWorkers: 2,
        },
      },
      {
        test: {
          ...NATIVE,
          name: "invariants",
          include: ["test/invariants/**/*.test.ts"],
          execArgv: [...ROOMY, ...NATIVE.execArgv, ...importing("test/invariants/laws/remembering/register.mjs")],
          setupFiles: [...SEED, "test/invariants/stories/with-notes.ts"],
          testTimeout: 3_600_000,
          // What is compiled for one file serves the next.
          isolate: false,
          maxWorkers: 1,
        },
      },
      {
        // GitHub's packages come without the sources that their source maps name.
        logLevel: "error",
        test: {
          ...NATIVE,
          name: "integration",
          setupFiles: SEED,
          include: ["test/integration/**/*.test.ts"],
          testTimeout: 300_000,
          isolate: false,
          // Vitest's own choice is one fewer than there are cores.
          maxWorkers: 2,
        },
      },
      {
        test: {
          ...NATIVE,
          name: "browser",
          setupFiles: [CPU],
          include: ["test/browser/**/*.test.ts"],
          testTimeout: 60_000,
          hookTimeout: 60_000,
        },
      },
      {
        test: {
          ...NATIVE,
          name: "slow",
          setupFiles: SEED,
          include: ["test/slow/**/*.test.ts"],
          testTimeout: 600_000,
          // A first run downloads packages and builds node images.
          hookTimeout: 1_200_000,
          isolate: false,
          maxWorkers: 3,
        },
      },
      // No part of `npm test`: `npm run bench`.
      { test: { ...NATIVE, name: "bench", include: ["test/bench/**/*.bench.ts"], maxWorkers: 1 } },
      {
        test: {
          ...NATIVE,
          name: "fleet",
          setupFiles: [CPU],
          include: ["test/fleet/**/*.test.ts"],
          testTimeout: 300_000,
          hookTimeout: 300_000,
          isolate: false,
          // Each file has a fleet, a network and a cgroup of its own, and waits more than it computes.
          maxWorkers: 4,
        },
      },
    ],
  },
});
