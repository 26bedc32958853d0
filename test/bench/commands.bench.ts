// Measures the everyday commands on a usual fleet, and at ten times each of its sizes. test/bench/README.md has the method.
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, test } from "vitest";
import { type Build, filesVersionOf, listBuilds } from "./builds.ts";
import { BENCH_TIMEOUT_MS, BenchRepository, medianUsage, RUNS, type Usage, usageOf } from "./measured-fleet.ts";
import { addHistory, type FleetSizes, secretNames, USUAL_SIZES, usualFleet } from "./usual-fleet.ts";

const SELECTED = new RegExp(process.env.BENCH_FLEETS ?? "");
const FLEETS = [
  { name: "usual", sizes: USUAL_SIZES },
  ...Object.entries(USUAL_SIZES).map(([name, size]) => ({ name, sizes: { ...USUAL_SIZES, [name]: size * 10 } })),
].filter(({ name }) => SELECTED.test(name));

/** These start from the applied fleet. What they write to the working tree is discarded. */
const COMMANDS = [
  "validate",
  "board",
  "board --html .git/board.html",
  "plan",
  "node list",
  "node set node-0 labels.rack=a",
  "secret set k_s0",
  "secret list",
  "render node-0",
  "vars node-0",
  "history",
  "rollout status role:r0",
  "metrics",
  "revert role:r0",
  "rollback role:r0 --dry-run",
  "check",
  "ps",
  "audit",
  "reconcile",
];
const ACTION_COMMANDS = ["audit", "reconcile"];

const directory = mkdtempSync(join(tmpdir(), "rollcall-commands-"));
let builds: readonly Build[];

beforeAll(() => {
  const env = { ...process.env, BENCH_TRANSPORT: "test/bench/growth/stored-nodes.ts" };
  builds = listBuilds(directory).map(({ name, main }) => {
    const simulated = join(directory, `simulated-${name}`);
    execFileSync(process.execPath, ["build.mjs", simulated], { env, cwd: dirname(dirname(main)) });
    return { name, main: join(simulated, "main.js") };
  });
}, BENCH_TIMEOUT_MS);
afterAll(() => rmSync(directory, { recursive: true, force: true }), BENCH_TIMEOUT_MS);

type Measure = (command: string, usage: Usage) => void;

/** Applies a new fleet with its history and one more release, and returns a function that runs each command once. */
async function createFleet({ name, main }: Build, sizes: FleetSizes, measure: Measure): Promise<() => Promise<void>> {
  const repository = new BenchRepository(usualFleet(sizes, filesVersionOf(name)));
  const keyFile = join(mkdtempSync(join(directory, "key-")), "age.key");
  const environment = { ROLLCALL_AGE_KEY_FILE: keyFile, GITHUB_REPOSITORY: "", GITHUB_TOKEN: "" };
  const run = (command: string, input = "a-new-value-of-the-secret") =>
    usageOf(main, repository.directory, command.split(" "), { environment, input });
  const runAction = (command: string) =>
    usageOf(join(dirname(main), "action.mjs"), repository.directory, [], {
      environment: { ...environment, INPUT_COMMAND: command, RUNNER_TEMP: directory },
    });

  await run(`secret keygen --output ${keyFile}`);
  const values = secretNames(sizes).map(
    (secret, index) => `${secret.replace("k_", "")}=value-of-the-secret-${index}\n`,
  );
  await run("secret import --prefix k", values.join(""));
  repository.commit();
  measure("first reconcile", await run("reconcile"));

  addHistory(repository, sizes.commits);
  await run("reconcile");
  repository.edit("host-roles/r0.yaml", "VALUE", "OTHER");
  repository.commit();
  measure("reconcile of a change", await run("reconcile"));

  return async () => {
    for (const command of COMMANDS) {
      measure(command, await run(command));
      repository.git("checkout", "-q", ".");
    }
    for (const command of ACTION_COMMANDS) measure(`action: ${command}`, await runAction(command));

    repository.edit("host-roles/r0.yaml", "OTHER", "THIRD");
    measure("plan of a change", await run("plan"));
    repository.git("checkout", "-q", ".");
  };
}

test.each(FLEETS)("commands on the fleet $name", { timeout: BENCH_TIMEOUT_MS }, async ({ name, sizes }) => {
  const measured: { command: string; build: Build; usage: Usage }[] = [];
  const rounds = [];
  for (const build of builds)
    rounds.push(await createFleet(build, sizes, (command, usage) => measured.push({ command, build, usage })));
  // The builds take turns, so that other work on the machine slows them alike.
  for (let run = 0; run < RUNS; run++) for (const round of rounds) await round();

  const rows = [...Map.groupBy(measured, ({ command }) => command)].map(([command, all]) => {
    const cells = builds.map((build) => {
      const usages = all.filter((one) => one.build === build).map(({ usage }) => usage);
      const { seconds, cpu } = medianUsage(usages);
      return `${seconds.toFixed(2)} (${cpu.toFixed(2)})`;
    });
    return `| ${command} | ${cells.join(" | ")} |`;
  });
  console.log([`| ${name}: wall s (CPU s) | ${builds.map((build) => build.name).join(" | ")} |`, ...rows].join("\n"));
});
