// Measures `history` and `rollback --dry-run` for a role with many releases. test/bench/README.md has the method.
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, test } from "vitest";
import { DIMENSIONS } from "./growth/dimensions.ts";
import { addEarlierReleases } from "./growth/history.ts";
import { BENCH_TIMEOUT_MS, BenchRepository, medianUsage, RUNS, usageOf } from "./measured-fleet.ts";

const ROLE = "host-roles/app.yaml";
const build = mkdtempSync(join(tmpdir(), "rollcall-releases-"));

beforeAll(() => {
  const env = { ...process.env, BENCH_TRANSPORT: "test/bench/growth/stored-nodes.ts" };
  execFileSync(process.execPath, ["build.mjs", build], { env });
}, BENCH_TIMEOUT_MS);
afterAll(() => rmSync(build, { recursive: true, force: true }));

test.each([100, 1000])("a role with %i releases", { timeout: BENCH_TIMEOUT_MS }, async (count) => {
  const repository = new BenchRepository(Object.entries(DIMENSIONS.find(({ isHistory }) => isHistory).fleet(count)));
  const run = (...words: string[]) => usageOf(join(build, "main.js"), repository.directory, words);
  await run("reconcile");
  addEarlierReleases(repository, ROLE, count);
  for (const value of ["good", "bad"]) {
    repository.edit(ROLE, /size = \w+/, `size = ${value}`);
    repository.commit();
    await run("reconcile");
  }
  for (const words of ["history role:app", "rollback role:app --dry-run"]) {
    const usages = [];
    for (let index = 0; index < RUNS; index++) usages.push(await run(...words.split(" ")));
    console.log(`| ${count} releases | ${words} | ${medianUsage(usages).cpu.toFixed(1)} s |`);
  }
});
