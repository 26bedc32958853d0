// What isolation costs the first apply of the comparison. test/bench/README.md has the method.

import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { startFleet } from "../fleet/fleet.ts";
import { serviceResources } from "../fleet/resources/two-services.ts";
import { buildEdited } from "./edited-build.ts";
import { BENCH_TIMEOUT_MS, median, RUNS } from "./measured-fleet.ts";
import { rollcallWithoutWaits } from "./tools/rollcall.ts";

const NODES = Number(process.env.BENCH_NODES ?? 10);
const SERVICES = ["app1", "app2"];
const WORKLOAD = Object.fromEntries(SERVICES.map((name) => [name, serviceResources(name)]));
const PATHS = SERVICES.flatMap(serviceResources).flatMap(({ path }) => path ?? []);

const RESET = `systemctl disable --now ${SERVICES.join(" ")}
rm -rf ${PATHS.join(" ")} /var/lib/rollcall; systemctl daemon-reload`;
/** Each request is one call of sudo. */
const COUNT_REQUESTS = "journalctl --sync; journalctl -t sudo | grep -c COMMAND=";
const NODE_MICROSECONDS = "sed -n 's/^usage_usec //p' /sys/fs/cgroup/cpu.stat";

/** With these edits, a visit guards no role, and neither reads nor stores a baseline. */
const WITHOUT_ISOLATION = [
  ["src/engine/isolation/isolation.ts", "const own = ", "return new Isolation(before, [], visit, run);\nconst own = "],
  ["src/engine/isolation/isolation.ts", 'work.node.os === "linux" ?', "false ?"],
  ["src/engine/visit/check-cache.ts", "STORED_ATTEMPTS, STORED_BASELINES", "STORED_ATTEMPTS"],
] as const;

/** proc(5): the 16th and 17th field are the hundredths that finished children took. */
function secondsOfChildren(): number {
  const fields = readFileSync("/proc/self/stat", "utf8").split(") ")[1].split(" ");
  return (Number(fields[13]) + Number(fields[14])) / 100;
}

test("cost of a first apply with and without isolation", { timeout: BENCH_TIMEOUT_MS }, async () => {
  const builds = [buildEdited(WITHOUT_ISOLATION), buildEdited([])];
  const fleet = await startFleet({ id: "isolation-bench", nodes: NODES });
  const rows = builds.map((main, index) => ({
    isIsolated: index === 1,
    tool: rollcallWithoutWaits(fleet, main),
    runs: [],
  }));
  const sum = async (command: string): Promise<number> =>
    (await Promise.all(fleet.nodes.map((node) => node.exec(command)))).reduce((all, one) => all + +one.stdout, 0);
  try {
    // The builds take turns in alternating order, so that a machine that gets slower affects both alike.
    for (let run = 0; run < RUNS; run++)
      for (const { isIsolated, tool, runs } of run % 2 === 0 ? rows : rows.toReversed()) {
        await sum(RESET);
        const apply = tool.prepare(WORKLOAD);
        const [requests, nodes] = [await sum(COUNT_REQUESTS), await sum(NODE_MICROSECONDS)];
        const [start, controller] = [performance.now(), secondsOfChildren()];
        await apply();
        runs.push([
          (performance.now() - start) / 1000,
          secondsOfChildren() - controller,
          ((await sum(NODE_MICROSECONDS)) - nodes) / 1e6,
          (await sum(COUNT_REQUESTS)) - requests,
        ]);
        expect(await sum("ls /var/lib/rollcall | grep -c -m 1 ^baseline-")).toBe(isIsolated ? NODES : 0);
      }
    console.log("| First apply | Wall time | Controller's CPU | Nodes' CPU | Requests |");
    for (const { isIsolated, runs } of rows) {
      const medians = runs[0].map((_, column) => median(runs.map((one) => one[column])).toFixed(2));
      console.log(`| ${isIsolated ? "With" : "Without"} isolation | ${medians.join(" | ")} |`);
    }
  } finally {
    for (const { tool } of rows) tool.remove();
    await fleet.stop();
  }
});
