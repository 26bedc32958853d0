import { fileURLToPath } from "node:url";
import { defineConfig } from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";

/** These files start first. Vitest knows durations only from earlier runs, and a long file that starts last leaves the other workers idle. */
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
  // These start thousands of programs, which takes twice as long once a worker has grown.
  "shell-analysis/real-shells",
  "ci/merge/review",
  "ci/plan/pull-request",
  "adapters/observed/record",
  "engine/node/interruption",
  "embedded/demo",
].map((name) => `${name}.test.ts`);

/** These files run last. They load so much code that their worker starts every later program three times as slowly. */
const HEAVY = ["repository/doctor-repo", "queries/hostile-answers", "integration/workflows/"];

class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const others = await super.sort(files);
    const long = LONG.flatMap((name) => others.filter(({ moduleId }) => moduleId.endsWith(name)));
    const heavy = HEAVY.flatMap((part) => others.filter(({ moduleId }) => moduleId.includes(part)));
    return [...new Set([...long, ...others.filter((file) => !heavy.includes(file)), ...heavy])];
  }
}

// Every git that a test or the product starts reads this instead of the machine's configuration.
process.env.GIT_CONFIG_SYSTEM = fileURLToPath(new URL("test/support/git-remote/machine.gitconfig", import.meta.url));

const CPU = "test/support/cpu.ts";
const SEED = [CPU, "test/support/property-seed.ts"];

/** Tests run most code only a few times, so V8's default eagerness to optimise costs about a quarter of their time. */
const V8 = ["--single-threaded-gc", ...(process.versions.node.startsWith("20.") ? ["--interrupt-budget=1000000"] : [])];
/** A larger young generation means fewer collections. Workers that start programs must stay small, and do not get it. */
const ROOMY = ["--min-semi-space-size=32", "--max-semi-space-size=64"];

/** Node loads the tests through test/support/loader, which saves the fifth of their CPU time that Vite's module runner takes. */
const NATIVE = {
  experimental: { viteModuleRunner: false, nodeLoader: false },
  execArgv: [...V8, ...importing("test/support/loader/register.mjs")],
};

function importing(...files: string[]): string[] {
  return files.flatMap((file) => ["--import", new URL(file, import.meta.url).href]);
}

/** A suite runs the tests in the directory of its name. Suites with different numbers of workers need different groups. */
function suite(name: string, maxWorkers: number, options: object) {
  const defaults = { setupFiles: SEED, testTimeout: 300_000, isolate: false, sequence: { groupOrder: maxWorkers } };
  return {
    // GitHub's packages come without the sources that their source maps name, which Vite would warn about.
    logLevel: "error" as const,
    test: { ...NATIVE, ...defaults, name, maxWorkers, include: [`test/${name}/**/*.test.ts`], ...options },
  };
}

export default defineConfig({
  test: {
    sequence: { sequencer: LongestFirst },
    projects: [
      suite("unit", 2, { execArgv: [...ROOMY, ...NATIVE.execArgv], hookTimeout: 60_000 }),
      suite("integration", 3, { hookTimeout: 120_000 }),
      suite("invariants", 1, {
        execArgv: [...ROOMY, ...NATIVE.execArgv, ...importing("test/invariants/laws/remembering/register.mjs")],
        setupFiles: [...SEED, "test/invariants/stories/with-notes.ts"],
        testTimeout: 3_600_000,
      }),
      suite("browser", 1, { setupFiles: [CPU], testTimeout: 60_000, hookTimeout: 60_000, isolate: true }),
      // Each file has its own nodes, network and cgroup, and waits more than it computes.
      suite("fleet", 4, { setupFiles: [CPU], hookTimeout: 300_000 }),
      // A first run downloads packages and builds node images.
      suite("slow", 3, { testTimeout: 600_000, hookTimeout: 1_200_000 }),
      { test: { ...NATIVE, name: "bench", include: ["test/bench/**/*.bench.ts"], maxWorkers: 1 } },
    ],
  },
});
