import { fileURLToPath } from "node:url";
import { defineConfig } from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";

/** Files whose tests start shells, git or servers again and again, so that they take their time. */
const SHELL = [
  "test/compatibility/releases/*.test.ts",
  "test/shell/**/*.test.ts",
  "test/adapters/ssh/{connection-pool,hostile-server,odd-ends,openssh,signer,transport}.test.ts",
  "test/adapters/system/recheck.test.ts",
  "test/adapters/files/**/*.test.ts",
  "test/adapters/git/**/*.test.ts",
  "test/adapters/signatures/**/*.test.ts",
  "test/commands/ci/plan/**/*.test.ts",
  "test/commands/repository/validate-base.test.ts",
  "test/commands/roster/revert.test.ts",
  "test/commands/parcels/register.test.ts",
  "test/commands/ci/audit.test.ts",
  "test/commands/ci/merge/**/*.test.ts",
  "test/cli/{broken-streams,compiled-code,credentials,new-fleet,way-out}.test.ts",
  "test/commands/repository/doctor-repo.test.ts",
  "test/commands/ci/comment/**/*.test.ts",
  "test/github/**/*.test.ts",
  "test/adapters/observed/**/*.test.ts",
  "test/commands/rollout/observed.test.ts",
  "test/workflows/**/*.test.ts",
  "test/shell-analysis/real-shells.test.ts",
];

/** Thousands of worlds in memory, each with the real verbs. */
const LAWS = ["test/{laws,stories}/**/*.test.ts", "test/units/parcel-days.test.ts"];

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
  "test/shell/script",
  "shell-analysis/real-shells",
  "ci/merge/review",
  "ci/plan/pull-request",
  "adapters/observed/record",
  "engine/node/interruption",
  "embedded/demo",
].map((name) => `${name}.test.ts`);

/** They load so much that every program which their worker starts afterwards takes three times as long. */
const HEAVY = ["repository/doctor-repo", "queries/hostile-answers", "test/workflows/"];

class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const others = await super.sort(files);
    const long = LONG.flatMap((name) => others.filter(({ moduleId }) => moduleId.endsWith(name)));
    const heavy = HEAVY.flatMap((part) => others.filter(({ moduleId }) => moduleId.includes(part)));
    return [...new Set([...long, ...others.filter((file) => !heavy.includes(file)), ...heavy])];
  }
}

// For every git that a test or the product starts.
process.env.GIT_CONFIG_SYSTEM = fileURLToPath(new URL("test/git-remote/machine.gitconfig", import.meta.url));

const CPU = "test/cpu.ts";
const SEED = [CPU, "test/property-seed.ts"];

/** Tests run much code a few times each: V8 took a quarter of their time to optimise what had nearly ended. */
const V8 = ["--single-threaded-gc", ...(process.versions.node.startsWith("20.") ? ["--interrupt-budget=1000000"] : [])];
/** For tests that start no programs: what is young is looked through less often. Other workers must stay small. */
const ROOMY = ["--min-semi-space-size=32", "--max-semi-space-size=64"];

/** Node itself loads the tests, and reads TypeScript as test/loader has it: Vite's way of doing it took a fifth of what they compute. */
const NATIVE = {
  experimental: { viteModuleRunner: false, nodeLoader: false },
  execArgv: [...V8, ...importing("test/loader/register.mjs")],
};

function importing(...files: string[]): string[] {
  return files.flatMap((file) => ["--import", new URL(file, import.meta.url).href]);
}

// Three rungs (src/README.md): `unit` and `shell` run anywhere, `browser` where there is a Chromium, `embedded` speaks SSH to simulated nodes in this process,
// `fleet` boots real Debian nodes and needs root. test/run.mjs decides which of them a machine can carry.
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
          include: ["test/**/*.test.ts"],
          exclude: ["test/fleet/**", "test/slow/**", "test/browser/**", "test/embedded/**", ...LAWS, ...SHELL],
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
          name: "laws",
          include: LAWS,
          execArgv: [...ROOMY, ...NATIVE.execArgv, ...importing("test/laws/remembering/register.mjs")],
          setupFiles: [...SEED, "test/stories/with-notes.ts"],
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
          name: "shell",
          setupFiles: SEED,
          include: SHELL,
          testTimeout: 300_000,
          isolate: false,
          // Vitest's own choice is one fewer than there are cores.
          maxWorkers: 2,
        },
      },
      {
        test: {
          ...NATIVE,
          name: "embedded",
          setupFiles: [CPU],
          include: ["test/embedded/**/*.test.ts"],
          testTimeout: 300_000,
          isolate: false,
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
