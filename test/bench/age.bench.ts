// Measures the plan of one update among 30 stacks, after many earlier ones. test/bench/README.md has the method.
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, test } from "vitest";
import { MAIN } from "../fleet/command-line.ts";
import { manyStacks, stackFile, stackNames } from "../support/desired/many-stacks.ts";
import { node } from "../support/desired/text-files.ts";
import { addEarlierUpdates } from "./growth/earlier-updates.ts";
import { BENCH_TIMEOUT_MS, BenchRepository, medianUsage, RUNS, usageOf } from "./measured-fleet.ts";

const UPDATES = (process.env.BENCH_UPDATES ?? "0,1000,10000").split(",").map(Number);
const NAMES = stackNames(30);
const directory = mkdtempSync(join(tmpdir(), "rollcall-age-"));

beforeAll(() => {
  const env = { ...process.env, BENCH_TRANSPORT: "test/bench/growth/stored-nodes.ts" };
  execFileSync(process.execPath, ["build.mjs", directory], { env });
}, BENCH_TIMEOUT_MS);
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/** The first and the last rollout of each stack are real ones, on a simulated node. */
async function createFleet(updates: number): Promise<BenchRepository> {
  const repository = new BenchRepository(
    Object.entries({
      "roster/fleet.yaml": "version: 3\ncounters: derived\ngeneration: 1\n",
      "roster/nodes/a.yaml": node("a", `roles: [${NAMES.join()}]\n`),
      ...manyStacks(NAMES),
    }),
  );
  const reconcile = () => usageOf(join(directory, "main.js"), repository.directory, ["reconcile"]);
  await reconcile();
  if (updates === 0) return repository;

  addEarlierUpdates(repository, NAMES, updates);
  await reconcile();
  return repository;
}

test.each(UPDATES)("a plan after %i updates", { timeout: BENCH_TIMEOUT_MS }, async (updates) => {
  const repository = await createFleet(updates);
  repository.git("checkout", "-qb", "update");
  repository.write(Object.entries(stackFile(NAMES[0], 3)));
  repository.commit();
  repository.git("gc", "-q");

  for (const clone of ["fresh", "used"]) {
    const usages = [];
    for (let run = 0; run < RUNS; run++) {
      if (clone === "fresh") rmSync(join(repository.directory, ".git/rollcall"), { recursive: true, force: true });
      usages.push(await usageOf(MAIN, repository.directory, ["plan"]));
    }
    const { cpu, memory } = medianUsage(usages);
    console.log(`| ${updates} updates | ${clone} clone | ${cpu.toFixed(2)} s | ${memory.toFixed(0)} MB |`);
  }
});
