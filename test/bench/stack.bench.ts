// Measures the wall time of the example fleet with real haproxy, nginx and PostgreSQL, and default waits.
import { expect, test } from "vitest";
import { ExampleStack } from "../slow/stack/example-stack.ts";
import { BENCH_TIMEOUT_MS, median, RUNS } from "./measured-fleet.ts";

/** Returns the seconds of each run on new nodes. */
async function measure() {
  const stack = await ExampleStack.start("bench-stack");
  const { repository } = stack;
  const edit = async (path, from, to) => {
    repository.write({ [path]: repository.read(path).replace(from, to) });
    await stack.succeed("generation", "bump");
    repository.commit();
  };
  const seconds = async (command) => {
    const start = performance.now();
    const { code, stdout, stderr } = await repository.start("/dev/null", command).ended;
    expect(code, stdout + stderr).toBe(0);
    return (performance.now() - start) / 1000;
  };
  try {
    await edit("roster/fleet.yaml", /^rollout: .*\n/m, "");
    const first = await seconds("reconcile");
    await edit("host-roles/web/files/shop.service", "User=", "Nice=1\nUser=");
    const change = await seconds("reconcile");
    expect(await stack.output("web-02", "ps -o ni= $(systemctl show -P MainPID shop)")).toBe("1");
    return { "First apply": first, "Change with restart": change, "No change": await seconds("check") };
  } finally {
    await stack.stop();
  }
}

test("time of a first apply, a change and a check on the example stack", { timeout: BENCH_TIMEOUT_MS }, async () => {
  const runs = [];
  for (let run = 0; run < RUNS; run++) runs.push(await measure());
  for (const name of Object.keys(runs[0]))
    console.log(`| ${name} | ${median(runs.map((one) => one[name])).toFixed(1)} s |`);
});
