// Runs a tier of tests (tiers.ts), and prints a summary with the CPU time of each stage.
//   node test/run.mjs TIER [STAGE...] [--shard=1/2] [test/PATH...]
//   node test/run.mjs ci [--core | --part=N | --all | --changed[=REF]] [STAGE...]
//   node test/run.mjs deep [--resume | --failed] [STAGE...]
// Every stage runs even if an earlier one failed. With ROLLCALL_TEST_STRICT=1, a test that was skipped or could not run is a failure.
import { spawn } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { stripVTControlCharacters } from "node:util";
import { SUBSTITUTES } from "./invariants/laws/remembering/hooks.mjs";
import { bundleSource } from "./support/loader/bundle-source.mjs";
import "./support/loader/register.mjs";

// TypeScript can be imported only after the loader is registered.
const { dailySeed, listTestFiles, SUITES, tierOf } = await import("./tiers.ts");
const { readCheckout } = await import("./runner/checkout.ts");
const { suiteOf } = await import("./runner/costs.ts");
const { selectDeepFiles, selectFiles } = await import("./runner/select-files.ts");

process.chdir(fileURLToPath(new URL("..", import.meta.url)));
const isStrict = process.env.ROLLCALL_TEST_STRICT === "1";
const TSC = "node_modules/typescript/bin/tsc";
const STAGES = { quick: ["types", "unit", "integration"], ci: ["types", "lint", ...SUITES], deep: SUITES };
const [tier, ...words] = process.argv.slice(2);
const shard = words.filter((word) => word.startsWith("--shard="));
const options = words.filter((word) => word.startsWith("--") && !shard.includes(word));
const paths = words.filter((word) => word.startsWith("test/"));
const named = words.filter((word) => !word.startsWith("--") && !paths.includes(word));
refuseUnknown("tier", [tier], Object.keys(STAGES));
refuseUnknown("stage", named, STAGES[tier]);
if (options.length > (tier === "quick" ? 0 : 1)) refuse(`${tier} cannot run with ${options.join(" and ")}`);

// Results are stored for a checkout.
const checkout = tier !== "quick" || existsSync(".git") ? readCheckout(".") : undefined;
const selection = select();
const selected = paths.length === 0 ? selection.files : paths.flatMap(filesBelow);
const wanted = (named.length > 0 ? named : STAGES[tier]).filter(hasWork);

process.env.ROLLCALL_TEST_TIER = tier;
if (tier === "deep") {
  process.env.ROLLCALL_TEST_SEED ??= String(dailySeed());
  const seed = `To repeat these searches, set ROLLCALL_TEST_SEED=${process.env.ROLLCALL_TEST_SEED}.`;
  selection.description = [selection.description ?? [], seed].flat().join("\n");
}
const listedFiles = Number(process.env.ROLLCALL_TEST_FILES ?? (tier === "quick" ? 0 : 10));
// Node takes 0.1 s to read a bundle of certificates at each start. Only `slow` needs one, for npm's registry.
if (!wanted.includes("slow")) delete process.env.NODE_EXTRA_CA_CERTS;
const reports = mkdtempSync(join(tmpdir(), "rollcall-test-"));
const minutes = 60_000;

/** @type {{ name: string, seconds: number, cpu: number, passed: number, failed: number, skipped: number }[]} */
const results = [];
/** @type {{ path: string, seconds: number, cpu: number }[]} */
const files = [];
/** The failed tests with their full names and reasons, repeated at the end of the output. */
const failures = [];
const missing = [];
/** @type {{ path: string, note: string }[]} */
const skips = [];
let countedCpu = 0;

if (selection.description) console.log(selection.description);
await guard("build", "node", ["build.mjs"]);
if (tier !== "quick") await buildAction();
const loaders = await bundleForWorkers();
// Stages that mostly wait run beside stages that mostly compute, so that no core is idle.
await Promise.all([stage("types", types), stage("lint", lint), ...shortSuites()]);
await Promise.all([stage("browser", browser), longSuites()]);
rmSync(reports, { recursive: true });
summarise();

function refuse(message) {
  console.error(message);
  process.exit(64);
}

function refuseUnknown(kind, names, known) {
  for (const name of names) {
    if (!known.includes(name)) refuse(`there is no ${kind} ${name}; choose from ${known.join(", ")}`);
  }
}

/** Stages and paths that are named without an option get all of their files in the tier. */
function select() {
  const all = listTestFiles();
  const isWholeTier = options.length === 0 && (tier !== "ci" || words.length > 0);
  if (isWholeTier) return { files: all.filter((file) => tier === "deep" || tierOf(file) === tier) };

  try {
    return (tier === "deep" ? selectDeepFiles : selectFiles)(options[0], all, checkout);
  } catch (error) {
    return refuse(error.message);
  }
}

function filesBelow(path) {
  const found = selection.files.filter((file) => `test/${file}`.startsWith(path));
  if (found.length === 0) refuse(`${path} has no file in this run; try npx vitest run ${path}`);
  return found;
}

function hasWork(name) {
  return !SUITES.includes(name) || selected.some((file) => suiteOf(file) === name);
}

/** If the source cannot be bundled, its build has failed too, and the workers load the files. */
async function bundleForWorkers() {
  if (failures.length > 0 || !wanted.some((name) => SUITES.includes(name))) return undefined;

  const plain = await bundleSource();
  return { plain, remembering: wanted.includes("invariants") ? await bundleSource(SUBSTITUTES) : plain };
}

/** Builds the action once for all test files. Otherwise test/support/workflows/built-action.ts builds it. */
async function buildAction() {
  const action = join(reports, "action");
  await guard("build of the action", "node", ["build.mjs", "--action", action]);
  if (existsSync(action)) process.env.ROLLCALL_TEST_ACTION = action;
}

/** @param {string} name @param {() => Promise<unknown>} run */
async function stage(name, run) {
  if (wanted.includes(name)) await run();
}

function shortSuites() {
  return ["unit", "integration"].map((project) => stage(project, () => vitest([project])));
}

/** @param {string} name of an installed tool */
function bin(name) {
  return join("node_modules", ".bin", name);
}

async function types() {
  // With one thread and less garbage collection, the compiler needs about half the CPU time.
  const options = (...more) => [[TSC, "--noEmit", "--singleThreaded", ...more], { GOGC: "off" }];
  await guard("tsc", "node", ...options());
  await guard("tsc (pure part)", "node", ...options("-p", "tsconfig.pure.json"));
}

async function lint() {
  await guard("biome", bin("biome"), ["check", "--error-on-warnings", "."]);
  await guard("knip", bin("knip"), ["--no-progress"]);
}

/** Runs a check that passes or fails as a whole. Its output is shown only if it fails. */
async function guard(name, command, args, env = {}) {
  const begun = performance.now();
  const { code, output, cpu } = await execute(command, args, { capture: true, timeout: 10 * minutes, env });
  if (code !== 0) {
    process.stdout.write(`\n${output.trimEnd()}\n`);
    failures.push(`${name}${reasonOf([output.trim()])}`);
  }
  record({ name, begun, cpu, passed: 0, failed: code === 0 ? 0 : 1, skipped: 0 });
}

/** Runs some projects of vitest.config.ts on one set of workers, and counts their tests from the JSON report. */
async function vitest(projects) {
  const begun = performance.now();
  const folder = join(reports, projects.join("-"));
  mkdirSync(folder);
  writeFileSync(join(folder, "stage.json"), JSON.stringify({ files: selected, tree: checkout?.tree, loaders }));
  const report = join(folder, "report.json");
  const args = ["run", ...projects.flatMap((name) => ["--project", name]), ...shard];
  const { code, cpu } = await execute(bin("vitest"), [...args, `--outputFile.json=${report}`], {
    timeout: (tier === "deep" ? 720 : 120) * minutes,
    env: { ROLLCALL_TEST_CPU: folder },
  });
  skips.push(...entriesOf(join(folder, "skipped")));
  for (const { name, reason } of entriesOf(join(folder, "unhandled"))) failures.push(`${name}${reasonOf([reason])}`);
  // test/support/cpu.ts counts real nodes separately, as they are not child processes.
  const costs = new Map(entriesOf(join(folder, "files")).map(({ path, ...cost }) => [path, cost]));
  const ofFleets = [...costs.values()].reduce((sum, cost) => sum + cost.ofFleets, 0);
  record({ name: projects.join(", "), begun, cpu: cpu + ofFleets, ...count(report, code, costs) });
}

/** Reads a log that has one JSON object on each line. */
function entriesOf(log) {
  const lines = existsSync(log) ? readFileSync(log, "utf8").trim().split("\n") : [];
  return lines.map((line) => JSON.parse(line));
}

function count(report, code, costs) {
  const nothing = { passed: 0, failed: 1, skipped: 0 };
  if (!existsSync(report)) return nothing;
  const {
    numPassedTests: passed,
    numPendingTests,
    numTodoTests,
    testResults,
  } = JSON.parse(readFileSync(report, "utf8"));
  for (const { name, startTime, endTime } of testResults) {
    const path = relative(".", name);
    const { cpu, ofFleets } = costs.get(path) ?? { cpu: 0, ofFleets: 0 };
    files.push({ path, seconds: (endTime - startTime) / 1000, cpu: cpu + ofFleets });
  }
  const failed = testResults.flatMap(failedTests);
  failures.push(...failed);
  const skipped = numPendingTests + numTodoTests;
  if (passed + failed.length === 0) return nothing;
  // An unhandled error also fails the stage, as does a skipped test in strict mode.
  const unsaid = failed.length === 0 && (code !== 0 || (isStrict && skipped > 0)) ? 1 : 0;
  return { passed, failed: failed.length + unsaid, skipped };
}

function failedTests({ name, status, assertionResults }) {
  const file = relative(".", name);
  const tests = assertionResults
    .filter((test) => test.status === "failed")
    .map(({ fullName, failureMessages }) => `${file}: ${fullName}${reasonOf(failureMessages)}`);
  // A file that could not be loaded counts as a failure, although it has no failed test.
  return tests.length === 0 && status === "failed" ? [file] : tests;
}

/** These suites share their workers, so that none leaves a core idle while its last long file runs. */
async function longSuites() {
  const projects = [...(wanted.includes("invariants") ? ["invariants"] : []), ...(await prepareRealNodes())];
  if (projects.length > 0) await vitest(projects);
}

/** Returns the wanted suites on real nodes, or none if this machine cannot run them. */
async function prepareRealNodes() {
  const projects = ["fleet", "slow"].filter((name) => wanted.includes(name));
  if (projects.length === 0) return [];
  const obstacle = await fleetObstacle();
  if (obstacle !== null) {
    notRun(projects.join(", "), `testing on real nodes (test/fleet and test/slow) ${obstacle}`);
    return [];
  }
  await guard("fleet image", "bash", ["test/fleet/fleet.sh", "image"]);
  return projects;
}

/** Keeps only the first lines of a failure, because the stage has already printed all of it. */
function reasonOf(messages) {
  const lines = stripVTControlCharacters(messages.join("\n")).split("\n");
  const ours = lines.filter((line) => !line.includes("node_modules/")).slice(0, 20);
  return ours.map((line) => `\n    ${line.slice(0, 300)}`).join("");
}

/** Tests the HTML board in a browser. */
async function browser() {
  const found = await execute("bash", ["test/browser/chromium.sh"], { capture: true, timeout: 10 * minutes });
  if (found.code === 0) return vitest(["browser"]);
  notRun("browser", `the page in a real browser (test/browser) ${found.output.trim().split("\n").at(-1)}`);
}

/** Notes a stage that could not run, for the summary. In strict mode it is a failure. */
function notRun(name, what) {
  missing.push(`${what}; CI runs it`);
  if (isStrict) record({ name, begun: performance.now(), cpu: 0, passed: 0, failed: 1, skipped: 0 });
}

/** Returns why this machine cannot boot real nodes, or null if it can. */
async function fleetObstacle() {
  if (process.platform !== "linux") return `needs Linux, this is ${process.platform}`;
  if (!existsSync("/etc/debian_version")) return "needs Debian or a relative of it, for apt-get and dpkg";
  if (process.getuid?.() !== 0) return "needs root";
  const { code } = await execute("unshare", ["--mount", "--pid", "--net", "--fork", "true"], { capture: true });
  return code === 0 ? null : "needs leave to make namespaces, which this container does not give";
}

function record({ begun, ...rest }) {
  const result = { ...rest, seconds: (performance.now() - begun) / 1000 };
  results.push(result);
  const { name, seconds, cpu, failed } = result;
  console.log(`${failed === 0 ? "✔" : "✘"} ${name} (${seconds.toFixed(1)} s, ${cpu.toFixed(1)} CPU s)`);
}

function summarise() {
  const sum = (key) => results.reduce((total, result) => total + result[key], 0);
  console.log("");
  for (const { name, seconds, cpu, passed, failed, skipped } of results) {
    const tests =
      passed + skipped === 0
        ? failed === 0
          ? "ok"
          : "failed"
        : `${passed} passed, ${failed} failed, ${skipped} skipped`;
    console.log(`${failed === 0 ? "✔" : "✘"} ${name.padEnd(23)} ${times({ seconds, cpu })}  ${tests}`);
  }
  listFiles("slowest files", "seconds");
  listFiles("files with the most CPU time", "cpu");
  listSkips();
  if (failures.length > 0) console.log("\nfailed");
  for (const name of failures) console.log(`  ${name}`);
  for (const what of missing) console.log(`\n!!! NOT RUN: ${what}`);
  if (selection.description) console.log(`\n${selection.description}`);
  const [passed, failed, skipped] = [sum("passed"), sum("failed"), sum("skipped")];
  console.log(`\n${passed} passed, ${failed} failed${skipped > 0 ? `, ${skipped} skipped` : ""}`);
  process.exitCode = failed > 0 || (passed === 0 && words.length === 0) ? 1 : 0;
}

function listFiles(heading, key) {
  const listed = files.toSorted((a, b) => b[key] - a[key]).slice(0, listedFiles);
  if (listed.length > 0) console.log(`\n${heading}`);
  for (const { path, ...cost } of listed) console.log(`  ${times(cost)}  ${path}`);
}

function listSkips() {
  if (skips.length > 0) console.log(`\nskipped${isStrict ? ", which counts as a failure here" : ""}`);
  for (const note of new Set(skips.map((skip) => skip.note))) {
    const paths = new Set(skips.filter((skip) => skip.note === note).map(({ path }) => path));
    console.log(`  ${note}: ${[...paths].join(", ")}`);
  }
}

function times({ seconds, cpu }) {
  return `${seconds.toFixed(1).padStart(7)} s ${cpu.toFixed(1).padStart(7)} CPU s`;
}

/** Runs a program to its end; never throws. Captured output is both streams, in the order of arrival. */
function execute(command, args, { capture = false, timeout = minutes, env = {} }) {
  return new Promise((resolve) => {
    const child = spawn(command, args, {
      stdio: ["ignore", capture ? "pipe" : "inherit", capture ? "pipe" : "inherit"],
      timeout,
      env: { ...process.env, ...env },
    });
    let output = "";
    for (const stream of [child.stdout, child.stderr]) stream?.on("data", (chunk) => (output += chunk));
    let cpu = 0;
    child.on("error", (error) => resolve({ code: 127, cpu, output: `${command}: ${error.message}` }));
    child.on("exit", () => (cpu = newCpu()));
    child.on("close", (code, signal) =>
      resolve({ code: code ?? 1, cpu, output: signal === null ? output : `${output}\n${command}: ended by ${signal}` }),
    );
  });
}

/** Returns the CPU seconds of all descendants that ended since the last call. It returns 0 except on Linux. */
function newCpu() {
  if (!existsSync("/proc/self/stat")) return 0;
  // proc(5): cutime and cstime, the 14th and 15th after the name, in hundredths.
  const fields = readFileSync("/proc/self/stat", "utf8")
    .replace(/^.*\) /s, "")
    .split(" ");
  const total = (Number(fields[13]) + Number(fields[14])) / 100;
  const cpu = total - countedCpu;
  countedCpu = total;
  return cpu;
}
