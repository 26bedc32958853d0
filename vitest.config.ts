import { readFileSync, realpathSync } from "node:fs";
import { tmpdir } from "node:os";
import { fileURLToPath } from "node:url";
import { defineConfig } from "vitest/config";
import { CostSequencer } from "./test/runner/cost-sequencer.ts";
import { suiteOf } from "./test/runner/costs.ts";
import { ResultReporter } from "./test/runner/result-reporter.ts";
import { ProgressReporter } from "./test/support/progress-reporter.ts";
import { V8_FLAGS } from "./test/support/v8-flags.ts";
import type { SUITES } from "./test/tiers.ts";

// Every git that a test or the product starts reads this instead of the machine's configuration.
process.env.GIT_CONFIG_SYSTEM = fileURLToPath(new URL("test/support/git-remote/machine.gitconfig", import.meta.url));
// On macOS the temporary directory is behind a link, which git resolves in the paths that it prints.
process.env.TMPDIR &&= realpathSync(tmpdir());

/** The workers of `invariants`, `fleet` and `slow` together. Files on real nodes mostly wait, so it takes this many to keep two cores busy. */
const SHARED_WORKERS = 6;

const CPU = "test/support/cpu.ts";
const SEED = [CPU, "test/support/property-seed.ts", "test/support/embedded-library.ts"];
const QUOTE = "test/fleet/quote-last-command.ts";
const LINUX_ONLY = "test/support/linux-only.ts";

/** A larger young generation means fewer collections. Workers that start programs must stay small, and do not get it. */
const ROOMY = ["--min-semi-space-size=32", "--max-semi-space-size=64"];

/** test/run.mjs sets this to the directory in which it lists the files of a stage, and from which it reads the results. */
const results = process.env.ROLLCALL_TEST_CPU;
const stage: { files: string[]; tree?: string; loaders?: Record<string, string> } | undefined =
  results === undefined ? undefined : JSON.parse(readFileSync(`${results}/stage.json`, "utf8"));

const LOADER = "test/support/loader/register.mjs";
/** A stage has the source bundled. Without one, a stack trace names the files of src/. */
const LOADING = importing(stage?.loaders?.plain ?? LOADER);
const REMEMBERING = stage?.loaders
  ? importing(stage.loaders.remembering)
  : importing(LOADER, "test/invariants/laws/remembering/register.mjs");

/** Node loads the tests through test/support/loader, which saves the fifth of their CPU time that Vite's module runner takes. */
const NATIVE = {
  experimental: { viteModuleRunner: false, nodeLoader: false },
  execArgv: [...V8_FLAGS, ...LOADING],
};

function importing(...files: string[]): string[] {
  return files.flatMap((file) => ["--import", new URL(file, import.meta.url).href]);
}

/** Without a stage, as in `npx vitest run PATH`, any file can be run. */
function filesOf(suite: string): string[] {
  if (stage === undefined) return [`test/${suite}/**/*.test.ts`];
  return stage.files.filter((file) => suiteOf(file) === suite).map((file) => `test/${file}`);
}

/** A suite runs the tests in the directory of its name. Suites with different numbers of workers need different groups. */
function suite(name: (typeof SUITES)[number], maxWorkers: number, options: object) {
  const defaults = { setupFiles: SEED, testTimeout: 300_000, isolate: false, sequence: { groupOrder: maxWorkers } };
  return {
    // GitHub's packages come without the sources that their source maps name, which Vite would warn about.
    logLevel: "error" as const,
    test: { ...NATIVE, ...defaults, name, maxWorkers, include: filesOf(name), ...options },
  };
}

const resultReporters = stage?.tree === undefined ? [] : [new ResultReporter(results, stage.tree)];

export default defineConfig({
  test: {
    ...(results !== undefined && { reporters: ["minimal", "json", new ProgressReporter(results), ...resultReporters] }),
    sequence: { sequencer: CostSequencer },
    projects: [
      suite("unit", 2, { execArgv: [...ROOMY, ...NATIVE.execArgv], hookTimeout: 300_000 }),
      suite("integration", 3, { setupFiles: [...SEED, LINUX_ONLY], testTimeout: 900_000, hookTimeout: 900_000 }),
      suite("invariants", SHARED_WORKERS, {
        execArgv: [...ROOMY, ...V8_FLAGS, ...REMEMBERING],
        setupFiles: [...SEED, LINUX_ONLY, "test/invariants/stories/with-notes.ts"],
        testTimeout: 3_600_000,
      }),
      suite("browser", 1, { setupFiles: [CPU], testTimeout: 60_000, hookTimeout: 60_000, isolate: true }),
      // Each file has its own nodes, network and cgroup, and waits more than it computes.
      suite("fleet", SHARED_WORKERS, { setupFiles: [CPU, QUOTE], testTimeout: 900_000, hookTimeout: 900_000 }),
      // A first run downloads packages and builds node images.
      suite("slow", SHARED_WORKERS, { setupFiles: [...SEED, QUOTE], testTimeout: 1_200_000, hookTimeout: 1_800_000 }),
      { test: { ...NATIVE, name: "bench", include: ["test/bench/**/*.bench.ts"], maxWorkers: 1 } },
    ],
  },
});
