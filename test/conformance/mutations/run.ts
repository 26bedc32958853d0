// npm run test:mutations [-- PATTERN]
// Breaks each rule of the rollout model in a copy of the repository and runs only the tests that name its row.
// Then brings back each fault of faults.yaml, and runs the generated search or the unit test that must find it.
// A mutation is caught when one of those tests passes without it and fails with it.
// Review the test named in each result: a timeout on a busy machine can look like a catch.
import { spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { type NamedRow, namedRows } from "../named-rows.ts";
import { type Fault, isCoreFault, type Mutation, readFaults, readRuleMutations } from "./mutations.ts";
import { type MutationResult, saveResult } from "./results.ts";

type Test = Pick<NamedRow, "file" | "title"> & { readonly isCore?: boolean };

interface TestResult {
  readonly fullName: string;
  readonly status: string;
  readonly failureMessages: readonly string[];
}

/** The test file that runs each directory of data cases. */
const CASE_RUNNERS = {
  "test/fixtures/cases/status/": "test/unit/plan/status/status.test.ts",
  "test/fixtures/cases/parcels/": "test/unit/features/parcels/gate-cases.test.ts",
  "test/fixtures/cases/desired/": "test/unit/desired/rule-cases.test.ts",
  "test/invariants/stories/": "test/invariants/stories/stories.test.ts",
};
const NEEDS_NODES = /^test\/(fleet|slow|(integration|support)\/embedded|fixtures\/cases\/command)\//;
/** Such a failure shows that the mutation is faulty, not that the test checks the rule. */
const CRASH = /\b(Reference|Type|Syntax)Error\b|timed out/;

const copy = mkdtempSync(join(tmpdir(), "rollcall-mutations-"));
const named = namedRows().filter(({ file }) => !NEEDS_NODES.test(file));
const wanted = new RegExp(process.argv[2] ?? "");
const faults = readFaults().filter(({ name }) => wanted.test(`faults/${name}`));
const baselines = new Map<string, readonly TestResult[]>();

/** A title may begin in its suite. Vitest reports a space between the two, but matches a pattern against ` > `. */
function titlePattern(title: string): string {
  return title.replace(/%\w|\$\w+|[^\w ]/g, ".*").replaceAll(" ", " (?:> )?");
}

function runTests({ file, title, isCore }: Test, titles = [title]): readonly TestResult[] {
  const runner = Object.entries(CASE_RUNNERS).find(([directory]) => file.startsWith(directory))?.[1] ?? file;
  // Vitest shortens the names of data cases.
  const names = runner === file ? titles : titles.map((text) => text.slice(0, 34));
  const pattern = names.map(titlePattern).join("|");

  const report = join(copy, "report.json");
  writeFileSync(report, '{"testResults":[]}');
  const options = [`--testNamePattern=${pattern}`, "--reporter=json", `--outputFile=${report}`];
  const vitest = [process.execPath, "node_modules/vitest/vitest.mjs", "run", runner, ...options];
  const env = { ...process.env, ROLLCALL_TEST_TIER: isCore ? "ci" : "deep" };
  // A mutation can loop forever, and `timeout` also ends Vitest's workers.
  spawnSync("timeout", ["-s", "KILL", "600", ...vitest], { cwd: copy, env, stdio: "ignore" });

  const files: { assertionResults: TestResult[] }[] = JSON.parse(readFileSync(report, "utf8")).testResults;
  return files.flatMap(({ assertionResults }) => assertionResults);
}

function passesUnmutated(test: Test, name: string): boolean {
  // Loading the source costs more than a case of the core, so those of one file share a run.
  const coreTests = faults.map(testOf).filter(({ file, isCore }) => isCore && file === test.file);
  const titles = test.isCore ? coreTests.map(({ title }) => title) : [test.title];

  const key = JSON.stringify([test.file, test.isCore, titles]);
  const results = baselines.get(key) ?? runTests(test, titles);
  baselines.set(key, results);
  return results.some(({ fullName, status }) => fullName === name && status === "passed");
}

/** Tests on real nodes run the built program. */
function writeSource(path: string, text: string, { file }: Test): void {
  writeFileSync(path, text);
  if (/^test\/(fleet|slow)\//.test(file)) spawnSync(process.execPath, ["build.mjs"], { cwd: copy, stdio: "ignore" });
}

function check(tests: readonly Test[], { file, find, replace }: Mutation): MutationResult {
  const path = join(copy, file);
  const original = readFileSync(path, "utf8");
  const parts = original.split(find);
  if (parts.length !== 2) return { outcome: "not run", detail: `the text is not in ${file} exactly once` };
  let passed = 0;
  for (const test of tests) {
    writeSource(path, parts.join(replace), test);
    const results = runTests(test);
    writeSource(path, original, test);
    const failed = results.filter((one) => one.status === "failed" && !CRASH.test(one.failureMessages.join()));
    const caught = failed.find(({ fullName }) => passesUnmutated(test, fullName));
    if (caught !== undefined) return { outcome: "caught", detail: caught.fullName };
    passed += results.filter(({ status }) => status === "passed").length;
  }
  if (passed === 0) return { outcome: "not run", detail: "no test gave a usable result" };
  return { outcome: "survived", detail: `tests that still pass: ${passed}` };
}

function testOf(fault: Fault): Test {
  return "search" in fault
    ? { file: "test/invariants/laws/laws.test.ts", title: `no sequence breaks an invariant: '${fault.search}'` }
    : { file: fault.test, title: fault.title, isCore: isCoreFault(fault) };
}

function report(id: string, result: MutationResult): void {
  saveResult(id, result);
  process.stdout.write(`${id}: ${result.outcome}: ${result.detail}\n`);
  if (result.outcome !== "caught") process.exitCode = 1;
}

try {
  for (const name of readdirSync(".")) {
    if (name === "node_modules") symlinkSync(resolve(name), join(copy, name));
    else if (name !== ".git") cpSync(name, join(copy, name), { recursive: true });
  }

  for (const mutation of readRuleMutations()) {
    for (const row of mutation.rows.filter((one) => wanted.test(one))) {
      const id = `rollout-model/${row}`;
      report(
        id,
        check(
          named.filter((one) => one.id === id),
          mutation,
        ),
      );
    }
  }
  for (const fault of faults) report(`faults/${fault.name}`, check([testOf(fault)], fault));
} finally {
  rmSync(copy, { recursive: true });
}
