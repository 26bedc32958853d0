import { readdirSync, realpathSync } from "node:fs";
import { tmpdir } from "node:os";
import { fileURLToPath } from "node:url";
import { defineConfig } from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";
import { ProgressReporter } from "./test/support/progress-reporter.ts";
import { V8_FLAGS } from "./test/support/v8-flags.ts";
import { isDeep, type SUITES, tierOf } from "./test/tiers.ts";

/** These files start first. Vitest knows durations only from earlier runs, and a long file that starts last leaves the other workers idle. */
const LONGEST = [
  "laws/laws",
  "laws/days",
  "slow/stack/stack",
  "slow/github/act",
  "full-fleet-releases/0.6.0",
  "full-fleet-releases/0.5.0",
].map((name) => `${name}.test.ts`);

/** The other files start suite by suite, because a worker that changes its suite is replaced and must compile everything again. */
const SUITE_ORDER = ["invariants", "slow", "fleet"];

/** These files start first in their suite. */
const LONG = [
  "full-fleet-releases/0.4.0",
  "full-fleet-releases/0.3.0",
  "full-fleet-releases/0.2.0",
  "fleet/pairs/pairs",
  "slow/rehearsal/rehearsal",
  "slow/ansible/modules",
  "slow/library/new-fleet",
  "slow/library/roles/together",
  "slow/systems/uutils",
  "slow/ansible/bridge",
  "slow/systems/rpm-packages",
  "slow/systems/dnf",
  "slow/compose/everyday-events",
  "slow/ansible/differential/differential",
  "slow/docs/guides",
  "slow/data/failed-migration",
  "slow/data/guide",
  "slow/data/lost-server",
  "slow/compose/start-first",
  "slow/compose/engines",
  "slow/docker-host/releases",
  "slow/docker-host/reloads",
  "slow/docker-host/builds",
  "fleet/resources/ansible-role-runs",
  "fleet/resources/ansible-role",
  "fleet/resources/contract",
  "fleet/commands/secrecy",
  "slow/compose/contract",
  "fleet/parcels/parcels",
  "fleet/parcels/upgrades",
  "fleet/resources/resources-cases",
  "fleet/parcels/containers",
  "fleet/rollout/shards",
  "slow/github/ways-out",
  "fleet/agents/agents",
  "fleet/rollout/rollback",
  "bad-days/bad-days",
  "fleet/parcels/patch-side-effects",
  "fleet/resources/certificate",
  "slow/ansible/playbook",
  "slow/parcels/releases",
  "fleet/parcels/old-code",
  "fleet/rollout/github-loop",
  "slow/github/install",
  "slow/compose/pairs",
  "slow/compose/lost-data",
  "slow/docs/tutorial",
  "fleet/rollout/earlier-releases",
  "fleet/rollout/rollout",
  "fleet/rollout/waiting-change",
  "fleet/sessions/sessions",
  "fleet/rollout/deploy-key",
  "fleet/rollout/honest-rollback",
  "fleet/power/write-order",
  "fleet/resources/access",
  "fleet/resources/in-force",
  "fleet/resources/refusals-and-triggers",
  "fleet/resources/false-greens",
  "fleet/parcels/upgrade-safety",
  "fleet/rollout/restarts",
  "fleet/power/resources",
  "fleet/resources/package-transactions",
  "fleet/ssh/cut-off",
  "fleet/random/fleet-changes",
  "fleet/commands/command-line",
  "fleet/random/random-days",
  "slow/shellcheck",
  // These start thousands of programs, which takes twice as long once a worker has grown.
  "parcel-checks/real-shells",
  "every-command/every-command",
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
    const named = (name: string) => others.filter(({ moduleId }) => moduleId.endsWith(name));
    const rank = ({ project }: TestSpecification) => SUITE_ORDER.indexOf(project.name);
    const heavy = HEAVY.flatMap((part) => others.filter(({ moduleId }) => moduleId.includes(part)));
    const sorted = [...LONG.flatMap(named), ...others.filter((file) => !heavy.includes(file)), ...heavy];
    return [...new Set([...LONGEST.flatMap(named), ...sorted.sort((a, b) => rank(a) - rank(b))])];
  }
}

// Every git that a test or the product starts reads this instead of the machine's configuration.
process.env.GIT_CONFIG_SYSTEM = fileURLToPath(new URL("test/support/git-remote/machine.gitconfig", import.meta.url));
// On macOS the temporary directory is behind a link, which git resolves in the paths that it prints.
process.env.TMPDIR &&= realpathSync(tmpdir());

/** The workers of `invariants`, `fleet` and `slow` together. Files on real nodes mostly wait, so it takes this many to keep two cores busy. */
const SHARED_WORKERS = 6;

const CPU = "test/support/cpu.ts";
const SEED = [CPU, "test/support/property-seed.ts"];
const QUOTE = "test/fleet/quote-last-command.ts";
const LINUX_ONLY = "test/support/linux-only.ts";

/** A larger young generation means fewer collections. Workers that start programs must stay small, and do not get it. */
const ROOMY = ["--min-semi-space-size=32", "--max-semi-space-size=64"];

/** Node loads the tests through test/support/loader, which saves the fifth of their CPU time that Vite's module runner takes. */
const NATIVE = {
  experimental: { viteModuleRunner: false, nodeLoader: false },
  execArgv: [...V8_FLAGS, ...importing("test/support/loader/register.mjs")],
};

function importing(...files: string[]): string[] {
  return files.flatMap((file) => ["--import", new URL(file, import.meta.url).href]);
}

/** Lists a suite's files in the tier of this run. Without a tier, as in `npx vitest run PATH`, any file can be run. */
function filesOf(suite: string): string[] {
  const tier = process.env.ROLLCALL_TEST_TIER;
  if (tier === undefined || isDeep) return [`test/${suite}/**/*.test.ts`];
  return readdirSync(new URL(`test/${suite}`, import.meta.url), { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".test.ts") && tierOf(`${suite}/${name}`) === tier)
    .map((name) => `test/${suite}/${name}`);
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

/** test/run.mjs sets this to the directory from which it reads the results of a stage. */
const results = process.env.ROLLCALL_TEST_CPU;

export default defineConfig({
  test: {
    ...(results !== undefined && { reporters: ["minimal", "json", new ProgressReporter(results)] }),
    sequence: { sequencer: LongestFirst },
    projects: [
      suite("unit", 2, { execArgv: [...ROOMY, ...NATIVE.execArgv], hookTimeout: 60_000 }),
      suite("integration", 3, { setupFiles: [...SEED, LINUX_ONLY], hookTimeout: 120_000 }),
      suite("invariants", SHARED_WORKERS, {
        execArgv: [...ROOMY, ...NATIVE.execArgv, ...importing("test/invariants/laws/remembering/register.mjs")],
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
